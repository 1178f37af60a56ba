/** A site with 200 Services, and rules of nftables on its nodes that break some of them, or limit the connections. */
import { eventually } from '@clarion/lab/machine/eventually'
import { run } from '@clarion/lab/machine/run'
import { advertisement, endpoints, pool, service } from './row.ts'
import type { Site } from './site.ts'

const ANNOUNCED_WITHIN_MS = 180_000
const RANGE = '198.18.0.0/24'
const EVERY_FIFTH = `ip daddr { ${Array.from({ length: 40 }, (_, i) => `198.18.0.${5 * i + 1}`)} }`
const NEW = `ip daddr ${RANGE} tcp flags == syn`
export const FIREWALLS: readonly (readonly [name: string, rules: string, doctorSays: RegExp])[] = [
  ['all work', '', /No problem was found\. Announced Services: 200 reachable/],
  ['40 refuse', `${EVERY_FIFTH} reject with tcp reset`, /40 problems were found.* 160 reachable, 40 failed/],
  ['40 are silent', `${EVERY_FIFTH} drop; tcp dport 30000-32767 tcp flags == syn drop`, /40 problems were found/],
  ['40 never reply', `${EVERY_FIFTH} tcp flags psh drop`, /160 reachable, 40 inconclusive/],
  ['a firewall bans', `${NEW} limit rate over 1/hour burst 20 packets drop`, /^(?!.*\d\d problems).*rate limit/s],
  ['a firewall throttles', `${NEW} limit rate over 5/second burst 40 packets drop`, /^(?!.*\d\d problems).*rate limit/s],
]

/** Adds 199 Services to the site's own, and resolves when all are announced. */
export async function addManyServices({ apply, lan, awaitReady, probePods, clarion }: Site): Promise<void> {
  await awaitReady()
  await apply(pool('many', { addresses: [RANGE], autoAssign: false }))
  await apply(advertisement('many', { ipAddressPools: ['many'] }))
  for (let i = 1; i < 200; i++)
    await Promise.all([endpoints(`app-${i}`), service(`app-${i}`, { loadBalancerIP: `198.18.0.${i}` })].map(apply))
  run('ip', ['-n', lan.watcher.ns, 'route', 'add', RANGE, 'dev', 'eth0'])
  for (const { ns } of lan.nodes) run('ip', ['-n', ns, 'route', 'add', 'local', RANGE, 'dev', 'lo'])
  const isWell = async (): Promise<boolean> => (await probePods()) && (await clarion('lan', 'doctor', '--no-connect')).code === 0
  await eventually('doctor to find all Services announced', isWell, ANNOUNCED_WITHIN_MS)
}

/** Returns what `doctor` prints on the LAN while the nodes have these rules. */
export async function runDoctorBehind(rules: string, { lan, clarion }: Site): Promise<string> {
  const load = (script: string) => lan.nodes.map(({ ns }) => run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], script))
  load(`table ip many {\n chain in {\n type filter hook prerouting priority raw\n ${rules}\n }\n}\n`)
  try {
    return (await clarion('lan', 'doctor')).printed
  } finally {
    load('delete table ip many\n')
  }
}
