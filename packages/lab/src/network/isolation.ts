/**
 * Network namespaces without a way out. An API server calls the addresses that its objects name: webhooks, kubelets, Services. On the
 * machine's own network these calls would follow the default route.
 */

import { ensure, LAB_NEEDS } from '../machine/requirements.ts'
import { run } from '../machine/run.ts'
import { findPrivileges, inOwnNamespaces, runAgain } from './privileges.ts'

/** An entry of `ip -details -json link`. */
interface Link {
  readonly ifname: string
  readonly flags: readonly string[]
  readonly link_type: string
  /** The namespace of the other end, if it is not this one. */
  readonly link_netnsid?: number
  readonly linkinfo?: { readonly info_kind?: string }
}

const LOCAL_KINDS: readonly (string | undefined)[] = ['veth', 'bridge', 'dummy']

const staysInside = ({ link_type, link_netnsid, linkinfo }: Link): boolean =>
  link_type === 'loopback' || (LOCAL_KINDS.includes(linkinfo?.info_kind) && link_netnsid === undefined)

/** Throws if a packet could leave the network namespace of this process. It only reads the links, and sends nothing. */
export function assertIsolated(): void {
  const links: readonly Link[] = JSON.parse(run('ip', ['-details', '-json', 'link']))
  const waysOut = links.filter((link) => link.flags.includes('UP') && !staysInside(link)).map(({ ifname }) => ifname)
  if (waysOut.length === 0) return
  throw new Error(
    `This network namespace has a way out (${waysOut.join(', ')}): use \`npm run test:apiserver -- NAME\`, or call continueIsolated first.`,
  )
}

/** Returns why this user cannot make a network namespace, or undefined if they can. */
export function whyNoIsolation(): string | undefined {
  const missing = ensure(LAB_NEEDS, console.error)
  if (missing !== undefined) return missing
  const { kind, why } = findPrivileges()
  return kind === 'none' ? `No network namespaces: ${why}.` : undefined
}

const ISOLATED = 'CLARION_ISOLATED'

/**
 * Starts this program again in a namespace without a way out, and returns only there. The first process calls `download` while it has the
 * network, and ends with the exit code of the second.
 */
export async function continueIsolated(download: () => Promise<unknown>): Promise<void> {
  if (process.env[ISOLATED] !== undefined) return
  const reason = whyNoIsolation()
  if (reason !== undefined) {
    console.log(`skipped: ${reason}`)
    process.exit(0)
  }
  await download()
  const { words, env } = inOwnNamespaces(findPrivileges())
  process.exit(await runAgain({ words, env: { ...env, [ISOLATED]: '1' } }))
}
