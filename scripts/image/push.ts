/** Pushes images and charts with skopeo, which needs neither root nor a daemon and uses the logins of docker and podman. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { OciLayout } from './oci.ts'

const REMEDIES: readonly (readonly [complaint: RegExp, remedy: string])[] = [
  [/unauthorized|authentication required|access .*denied/i, 'Log in with `skopeo login REGISTRY`, as a user who may push.'],
  [/HTTP response to HTTPS client/, 'The registry has no TLS: add --insecure-registry.'],
  [/x509/, 'Put the certificate of its authority into ~/.config/containers/certs.d/REGISTRY/ca.crt.'],
]

export function requireSkopeo(): void {
  if (spawnSync('skopeo', ['--version']).status !== 0) throw new Error('a push needs skopeo (Debian: apt-get install skopeo)')
}

/** Returns the digest that the name has afterwards. Throws with skopeo's complaint. */
export function pushLayout({ digest, files }: OciLayout, name: string, options: { readonly insecureRegistry: boolean }): string {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-push-'))
  try {
    for (const [path, bytes] of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true })
      writeFileSync(join(folder, path), bytes)
    }
    const flags = ['--all', '--preserve-digests', '--quiet', ...(options.insecureRegistry ? ['--dest-tls-verify=false'] : [])]
    const { status, stderr } = spawnSync('skopeo', ['copy', ...flags, `oci:${folder}`, `docker://${name}`], { encoding: 'utf8' })
    if (status === 0) return digest
    const remedies = REMEDIES.filter(([complaint]) => complaint.test(stderr)).map(([, remedy]) => remedy)
    throw new Error([`skopeo did not push ${name}:`, stderr.trim(), ...remedies].join('\n'))
  } finally {
    rmSync(folder, { recursive: true })
  }
}
