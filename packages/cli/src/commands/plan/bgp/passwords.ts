/** Reads and checks the Secrets that BGPPeers name. A running speaker keeps its last password, so a bad one shows only at the next update. */
import { type ClusterConnection, mapInBatches, nameSome } from '@clarion/diagnosis'
import { at, type PasswordRead, pathOf, readPassword, textAt } from '@clarion/kinds'
import type { Passwords, Side } from './side.ts'

const NOT_READ: PasswordRead = { fault: 'SecretNotRead' }

/** Returns the cluster's Secrets that its peers or those of the manifests name. Secrets that do not exist are left out. */
export async function readPasswords(
  { client, namespace, facts }: ClusterConnection,
  manifests: readonly unknown[],
): Promise<Passwords> {
  if (client === undefined) return facts.passwords ?? new Map()
  const peers = [...(facts.config.bgp?.peers ?? []), ...manifests.filter((object) => textAt(object, 'kind') === 'BGPPeer')]
  const names = new Set(peers.flatMap((peer) => textAt(peer, 'spec', 'passwordSecret', 'name') || []))
  const read = async (name: string): Promise<readonly (readonly [string, PasswordRead])[]> => {
    const answer = await client.request({ method: 'GET', path: `${pathOf('Secret', namespace)}/${encodeURIComponent(name)}` })
    if (answer.ok) return [[name, readPassword(answer.body)]]
    return answer.status === 404 ? [] : [[name, NOT_READ]]
  }
  return new Map((await mapInBatches([...names], read)).flat())
}

/**
 * Returns the Secrets before and after the edit. `written` are those among the `manifests`. A Secret that could not be read in the cluster,
 * or that the manifests have only in encrypted form, is unknown on both sides, or each plan would take it for changed.
 */
export function applyPasswords(
  cluster: Passwords,
  written: Passwords | undefined,
  manifests: readonly unknown[],
): { readonly before: Passwords; readonly after: Passwords } {
  const encrypted = new Set(manifests.flatMap((object) => nameEncryptedSecret(object) ?? []))
  const before = new Map([...cluster, ...Array.from(encrypted, (name) => [name, NOT_READ] as const)])
  const isUnread = (read: PasswordRead | undefined): boolean =>
    read !== undefined && 'fault' in read && read.fault === 'SecretNotRead'
  const applied = [...(written ?? [])].filter(
    ([name, read]) => !encrypted.has(name) && ('fault' in read || !isUnread(cluster.get(name))),
  )
  return { before, after: new Map([...before, ...applied]) }
}

/** Returns the name of the Secret that Sealed Secrets, External Secrets or SOPS will make of a manifest. */
function nameEncryptedSecret(object: unknown): string | undefined {
  const [kind, name] = [textAt(object, 'kind'), textAt(object, 'metadata', 'name')]
  if (kind === 'ExternalSecret') return textAt(object, 'spec', 'target', 'name') ?? name
  return kind === 'SealedSecret' || (kind === 'Secret' && at(object, 'sops') !== undefined) ? name : undefined
}

const LACKS = { type: 'is not of the type kubernetes.io/basic-auth', password: 'has no key password' } as const

export function checkPasswords({ config, passwords }: Side): {
  readonly warnings: readonly string[]
  readonly unchecked: readonly string[]
} {
  const warnings: string[] = []
  const unread = new Set<string>()
  for (const { name, passwordSecret } of config.bgp?.peers ?? []) {
    if (passwordSecret === undefined) continue
    const read = passwords === undefined ? NOT_READ : passwords.get(passwordSecret)
    if (read !== undefined && 'password' in read) continue
    if (read !== undefined && !('lacks' in read)) unread.add(passwordSecret)
    else {
      const fault = read === undefined ? 'does not exist' : LACKS[read.lacks]
      warnings.push(`BGPPeer/${name}: its Secret ${passwordSecret} ${fault}, so a new speaker gets no session`)
    }
  }
  return {
    warnings,
    unchecked: unread.size === 0 ? [] : [`the BGP passwords in the Secret ${nameSome([...unread])}, which was not read`],
  }
}
