/** Random edits of a crowded cluster: `clarion plan` predicts each, then the real controller gets it. */
import { dice } from '@clarion/lab/sim/dice'
import { idOf, type Manifest, namespace, openStage, pool, quota, reservation, service } from './stage.ts'

const EDITS_PER_SEED = 5
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']

function randomManifests(random: () => number) {
  const below = (n: number) => Math.floor(random() * n)
  const maybe = <T>(chance: number, value: T) => (random() < chance ? value : undefined)
  const address = () => `192.0.2.${1 + below(8)}`
  const anyName = () => NAMES[below(NAMES.length)] ?? ''
  const anyService = (name = anyName()) => {
    const spec = {
      type: maybe(0.07, 'ClusterIP') ?? 'LoadBalancer',
      ports: [{ port: 80 + below(3) }],
      selector: { app: 'web' },
      externalIPs: maybe(0.1, [address()]),
      externalTrafficPolicy: maybe(0.2, 'Local'),
      ipFamilyPolicy: maybe(0.1, 'RequireDualStack') ?? 'SingleStack',
    }
    const annotations = {
      'metallb.io/loadBalancerIPs': maybe(0.45, address()),
      'metallb.io/address-pool': maybe(0.15, `p${below(2)}`),
      'metallb.io/allow-shared-ip': maybe(0.35, 'key'),
    }
    return service(name, spec, { annotations })
  }
  const anyPool = (n = below(2)) => {
    const spec = {
      addresses: [`192.0.2.${4 * n + 1 + below(2)}-192.0.2.${4 * n + 3 + below(2)}`, `2001:db8:${n + 1}::2/127`],
      autoAssign: maybe(0.15, false),
      serviceAllocation: maybe(0.2, { namespaceSelectors: [{ matchLabels: { tier: 'public' } }] }),
    }
    return pool(`p${n}`, spec, { annotations: { 'clarion.dev/rest-released': maybe(0.2, maybe(0.5, '1h') ?? '1h,strict') } })
  }
  const anyNamespace = () => namespace('shop', {}, { labels: { tier: maybe(0.7, 'public') } })
  const autoBind = () => [{ namespace: 'shop', name: anyName() }]
  const others = [
    anyPool,
    anyPool,
    anyNamespace,
    () => quota('few', { ipv4: 3 + below(5) }),
    () => reservation('named', { addresses: [address()], autoBind: autoBind() }),
    () => reservation('team', { addresses: [address(), address()], autoBindNamespaces: ['shop'] }),
    () => reservation('chosen', { fromPool: { pool: 'p0', ipv4: 1 }, autoBind: autoBind() }),
  ]
  return {
    cluster: () => [anyNamespace(), anyPool(0), anyPool(1), ...NAMES.slice(0, 5).map((name) => anyService(name))],
    edit(): readonly Manifest[] {
      const manifests = Array.from({ length: 1 + below(4) }, () => maybe(0.3, others[below(others.length)])?.() ?? anyService())
      return [...new Map(manifests.map((one) => [idOf(one), one])).values()]
    },
  }
}

export interface Tally {
  /** Results of the controller that the plan gave neither as its prediction nor as that of another order. */
  readonly wrong: string[]
  /** Services whose addresses changed, and those of them for which the plan gave a single result. */
  changed: number
  certain: number
}

/** Half of the edits arrive together, the others object by object. */
export async function tryRandomEdits(firstSeed: number, edits: number): Promise<Tally> {
  const tally: Tally = { wrong: [], changed: 0, certain: 0 }
  for (let seed = firstSeed; seed < firstSeed + edits / EDITS_PER_SEED; seed++) {
    const random = dice(seed)
    const manifests = randomManifests(random)
    const stage = openStage()
    await stage.apply(manifests.cluster())
    for (let step = 0; step < EDITS_PER_SEED; step++) {
      const edit = manifests.edit()
      const before = new Map(stage.facts.services)
      const { changes, dependsOnOrder } = stage.plan(edit)
      const together = random() < 0.5
      for (const group of together ? [edit] : edit.map((one) => [one])) await stage.apply(group, random() < 0.5 ? 20 : 1_000)
      await stage.apply([])
      for (const [key, { ips }] of stage.facts.services) {
        const had = before.get(key)?.ips ?? []
        const otherwise = dependsOnOrder.find(({ service }) => service === key)?.otherwise ?? []
        const results = [changes.find(({ service }) => service === key)?.to ?? had, ...otherwise].map(textOf)
        if (!results.includes(textOf(ips)))
          tally.wrong.push(
            `seed ${seed}, edit ${step} (${edit.map(idOf)}): ${key} has ${textOf(ips)}, not ${results.join(' or ')}`,
          )
        if (textOf(had) === textOf(ips)) continue
        tally.changed++
        if (otherwise.length === 0) tally.certain++
      }
    }
  }
  return tally
}

const textOf = (ips: readonly string[]): string => `[${ips.toSorted()}]`
