/** Debian's docker-registry, on loopback or on a host of a lab. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import { ensure, type Requirement } from '@clarion/lab/machine/requirements'
import { run } from '@clarion/lab/machine/run'
import type { Host } from '@clarion/lab/network/topology'

const NEEDS: readonly Requirement[] = ['docker-registry', 'skopeo', 'openssl'].map((name) => ({ command: name, apt: name }))
const LISTENING = /listening on ([\d.]+:\d+)/
const STARTED_MS = 30_000

/** The password is `secret`. */
export const HTPASSWD = 'pusher:$2b$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW\n'

export const whyNoRegistry = (): string | undefined => ensure(NEEDS, console.error)

export interface Registry {
  /** `127.0.0.1:5000` */
  readonly address: string
  /** The file of its self-signed certificate. */
  readonly certificate: string
}

interface RegistryOptions {
  readonly host?: Host
  readonly plainHttp?: boolean
  /** Only these users have access. */
  readonly htpasswd?: string
}

export async function startRegistry({ host, plainHttp, htpasswd }: RegistryOptions, lifetime: Lifetime): Promise<Registry> {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-registry-'))
  lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text)
    return join(folder, name)
  }
  const ip = host?.ip ?? '127.0.0.1'
  const tls = makeCertificate(folder, ip)
  const config = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: folder } },
    http: { addr: `${ip}:0`, ...(!plainHttp && { tls }) },
    ...(htpasswd !== undefined && { auth: { htpasswd: { realm: 'test', path: write('htpasswd', htpasswd) } } }),
  }
  const args = ['serve', write('config.yaml', JSON.stringify(config))]
  const { complaints } = start({ name: 'registry', command: 'docker-registry', args, ...(host && { host }) }, lifetime)
  const line = await complaints.waitFor(({ text }) => LISTENING.test(text), { what: 'its address', within: STARTED_MS })
  return { address: LISTENING.exec(line.text)?.[1] ?? ip, certificate: tls.certificate }
}

function makeCertificate(folder: string, ip: string): { readonly certificate: string; readonly key: string } {
  const [certificate, key] = [join(folder, 'tls.crt'), join(folder, 'tls.key')]
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry'.split(' ')
  run('openssl', [...request, '-addext', `subjectAltName=IP:${ip}`, '-out', certificate, '-keyout', key])
  return { certificate, key }
}
