/** Says what an edit does to the BGP sessions, to the routes that each router gets, and to the configuration that each router needs. */
import type { ClusterFacts } from '@clarion/cluster'
import { findIdlePeers, readConfig } from '@clarion/core'
import { checkableConfig, describeIdlePeers, IDLE_PEER_REMEDY, nameSome } from '@clarion/diagnosis'
import type { ComparisonOptions } from '../comparison-options.ts'
import { withAssumedEndpoints } from '../overlay.ts'
import type { BgpChanges } from '../report.ts'
import { checkPasswords } from './passwords.ts'
import { compareRouters } from './routers.ts'
import { compareRoutes } from './routes.ts'
import { compareSessions } from './sessions.ts'
import { findEditedRouters, namesOf, type Passwords, type Side, withRouters } from './side.ts'

export interface BgpComparison {
  readonly bgp?: BgpChanges
  readonly warnings: readonly string[]
  readonly unchecked: readonly string[]
}

const NO_CHANGES: BgpComparison = { warnings: [], unchecked: [] }
const ALL_UNCHECKED = 'whether the BGP sessions come up, and whether the routers accept the routes'

/** `after` has the predicted addresses. The Services in `held` keep their routes whatever the edit says, and are left out. */
export function compareBgp(
  before: ClusterFacts | undefined,
  after: ClusterFacts,
  held: ReadonlySet<string>,
  options: ComparisonOptions,
): BgpComparison {
  if ([before, after].every((facts) => !facts?.config.bgp?.peers.length) || options.isBgpOff) return NO_CHANGES
  const toSide = (facts: ClusterFacts, passwords: Passwords | undefined): Side | undefined => {
    const result = readConfig(checkableConfig(facts.config, options.unread), { nodes: facts.nodes })
    if ('faults' in result || result.bgpFaults.length > 0 || result.config.bgp === undefined) return undefined
    const services = new Map([...facts.services].filter(([key]) => !held.has(key)))
    const { lbClass, ignoreExcludeLB } = options
    return {
      services,
      endpoints: withAssumedEndpoints(facts),
      nodes: facts.nodes,
      config: result.config,
      lbClass,
      ignoreExcludeLB,
      passwords,
    }
  }
  const isEdit = before !== undefined && options.folder !== null
  const will = toSide(after, options.passwords?.after)
  if (will === undefined) return { warnings: [], unchecked: [ALL_UNCHECKED] }
  return compareSides(isEdit ? toSide(before, options.passwords?.before) : undefined, will)
}

/** `before` is undefined if there is nothing to compare with: offline, in a migration, or if the present objects have a fault. */
function compareSides(before: Side | undefined, after: Side): BgpComparison {
  const passwords = checkPasswords(after)
  const idlePeers = namesOf(findIdlePeers(after.config, after.nodes))
  const warnings = [
    ...passwords.warnings,
    ...(idlePeers.length === 0 ? [] : [`${describeIdlePeers(idlePeers)}: ${IDLE_PEER_REMEDY}`]),
  ]
  if (before === undefined || after.nodes.size === 0) return { warnings, unchecked: [ALL_UNCHECKED, ...passwords.unchecked] }

  const edited = findEditedRouters(before, after)
  const bgp = {
    sessions: compareSessions(withRouters(before, edited), withRouters(after, edited)),
    routes: compareRoutes(before, after),
    routers: compareRouters(before, after, edited),
  }
  return { bgp, warnings, unchecked: [...listUnchecked(bgp), ...passwords.unchecked] }
}

function listUnchecked({ sessions, routes }: BgpChanges): readonly string[] {
  const connecting = new Set(sessions.flatMap(({ peer, change }) => (change === 'Ends' ? [] : peer)))
  const gaining = routes.flatMap(({ peers, added }) => (added.length === 0 ? [] : peers))
  return [
    ...(connecting.size === 0 ? [] : [`whether the new sessions of BGPPeer ${nameSome([...connecting])} come up`]),
    ...(gaining.length === 0 ? [] : [`whether the filters behind BGPPeer ${nameSome(gaining)} accept the new routes`]),
  ]
}
