/** Rules of nftables on the nodes play kube-proxy, the CNI and the firewalls for the Service `shop`. */
import { HTTP_PORT } from '@clarion/lab/cluster/manifests'
import { run } from '@clarion/lab/machine/run'
import type { Host } from '@clarion/lab/network/topology'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { addShop, endpoints, type Heal } from './row.ts'
import type { Site } from './site.ts'

export const IP = '192.0.2.131'
export const NODE_PORT = 30_080
/** Its replies get lost. A packet that the node itself drops would leave no conntrack entry, and its repetition would draw another pod. */
const MUTE_PORT = 8081
export const BOTH_WAYS = [`ip daddr ${IP} tcp dport ${HTTP_PORT}`, `tcp dport ${NODE_PORT}`]

/** Replaces the rules of these nodes. */
export function setRules({ lan }: Site, rules: readonly string[], type = 'nat', nodes = lan.nodes): Heal {
  const load = (script: string) => nodes.map(({ ns }) => run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], script))
  const mute = `chain out {\n type filter hook output priority raw\n tcp sport ${MUTE_PORT} drop\n }`
  const clear = 'add table ip proxy\ndelete table ip proxy\n'
  load(
    `${clear}table ip proxy {\n ${mute}\n chain in {\n type ${type} hook prerouting priority dstnat\n ${rules.join('\n')}\n }\n}\n`,
  )
  return () => load(clear)
}

export const shopTo = (targetPort: number | string): PlainObject => ({
  loadBalancerIP: IP,
  ports: [{ port: HTTP_PORT, nodePort: NODE_PORT, targetPort }],
})

/** The nodes treat the external IP and the node port alike. A NAT chain runs only if something tracks connections. */
export async function addShopBehind(site: Site, verdict: string, spec: PlainObject = {}): Promise<Heal> {
  await addShop(site, { ...shopTo(HTTP_PORT), ...spec })
  return setRules(
    site,
    BOTH_WAYS.map((way) => `ct state new ${way} ${verdict}`),
  )
}

export const policy = (name: string, spec: PlainObject): PlainObject => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name, namespace: 'default' },
  spec,
})

/** Plays the EndpointSlice controller and kube-proxy for pods whose only port is HTTP_PORT, and has no name. */
export async function addShopTo(site: Site, targetPort: number | string, spec: PlainObject = {}): Promise<Heal> {
  const isName = typeof targetPort === 'string'
  const heal = await addShopBehind(site, isName ? 'reject' : `redirect to ${targetPort}`, { ...shopTo(targetPort), ...spec })
  await site.apply({ ...endpoints('shop'), ports: isName ? null : [{ name: '', port: targetPort }] })
  return heal
}

export const toCidr = ({ ip }: Host): string => `${ip}/32`

export function policyFor(name: string, admitted: readonly Host[]): PlainObject {
  const from = admitted.map((host) => ({ ipBlock: { cidr: toCidr(host) } }))
  return policy(name, { podSelector: {}, ingress: from.length === 0 ? [] : [{ from }] })
}

/** Applies a policy, and plays the CNI. A connection that is passed on to another node arrives with the address of the first node. */
export async function admit(site: Site, name: string, admitted: readonly Host[]): Promise<Heal> {
  await site.apply(policyFor(name, admitted))
  const admits = (host: Host) => admitted.includes(host)
  if (!admits(site.lan.client))
    return setRules(
      site,
      BOTH_WAYS.map((way) => `ct state new ${way} drop`),
    )
  if (!site.lan.nodes.every(admits)) return loseOneOfThree(site)
  return setRules(site, [`tcp dport ${NODE_PORT} redirect to ${HTTP_PORT}`])
}

export function loseOneOfThree(site: Site): Heal {
  const lose = [`ip saddr ${site.lan.client.ip}`, 'numgen inc mod 3 0'] // The client is always unlucky, so that its result is certain.
  const losing = BOTH_WAYS.flatMap((way) => lose.map((which) => `${way} ${which} redirect to ${MUTE_PORT}`))
  return setRules(site, [...losing, `tcp dport ${NODE_PORT} redirect to ${HTTP_PORT}`])
}
