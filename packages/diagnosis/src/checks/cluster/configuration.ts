/**
 * Checks the pools, advertisements and BGP objects. `allocation.isBlind` means that a kind which the controller's rules need
 * could not be listed, so their results are not reported.
 */
import type { ConfigFault } from '@clarion/core'
import { faultWithoutObject, splitHold } from '@clarion/core'
import { findForbidden, listUnread } from '../../cluster/connection.ts'
import { whyUnchecked } from '../../cluster/decide.ts'
import type { Evidence } from '../../evidence/evidence.ts'
import { hasOtherAnnouncer } from '../../evidence/survey.ts'
import { describeHeldRelease } from '../../reports/address-words.ts'
import { KEEP_DELAYED_IP, remedyFor } from '../../reports/remedies.ts'
import { type Finding, note, problem, skipped, warning } from '../finding.ts'

const FAULTS_PAGE = 'docs/reference/configuration-faults.md'

/** Finds the Services that an edit would strip of their IPs. The controller holds that until an operator confirms each part. */
export function findHeldRelease({ connection, allocation: { isBlind, releaseHold, config } }: Evidence): readonly Finding[] {
  if (isBlind || releaseHold === undefined || config === undefined) return []
  return splitHold(releaseHold).flatMap((part) => {
    const words = describeHeldRelease(part, connection.namespace)
    return Array.from(part.lost.keys(), (name) => ({ level: 'problem', name, is: 'service', state: 'release held', ...words }))
  })
}

/** Finds the Services that lose an IP when the release delay ends. Only the controller knows when that is, so its condition is quoted. */
export function findDelayedRelease({ allocation: { isBlind, delayed } }: Evidence): readonly Finding[] {
  return Array.from(isBlind ? [] : delayed, ([name, message]) => ({
    ...problem(message, KEEP_DELAYED_IP),
    name,
    is: 'service',
    state: 'release delayed',
    why: 'PoolJustGone',
  }))
}

/** Finds the objects that fail validation, or cannot be parsed. */
export function findConfigurationFaults({ connection: { facts, unread }, allocation }: Evidence): readonly Finding[] {
  const invalidObjects = allocation.isBlind ? [] : [...allocation.faults, ...allocation.bgpFaults]
  const whyBgpUnchecked = whyUnchecked(unread, facts.config)
  const remedy = 'correct the field that the message names'
  return [
    ...invalidObjects.map((fault) => describeFault('refused', fault)),
    ...facts.faults.map(({ where, message }) => ({ ...problem(message, remedy), name: where, state: 'unreadable' })),
    ...(whyBgpUnchecked === null ? [] : [skipped(whyBgpUnchecked)]),
  ]
}

/** Reports that no pool exists. While there is no Service either, as in a new installation, that is only a note. */
export function findNoPools({ connection, allocation: { isBlind, config, services } }: Evidence): readonly Finding[] {
  if (isBlind || config?.pools.length !== 0) return []
  const remedy = remedyFor({ why: 'NoPools' }, connection.namespace)
  const finding =
    services.length === 0
      ? note('there is no pool yet', remedy)
      : problem('there is no IPAddressPool, so no Service can get an address', remedy)
  return [{ ...finding, name: 'Address pools', state: 'none', line: finding.message }]
}

/** Reports the warnings of the validation, such as a pool without an advertisement. The objects are accepted all the same. */
export function findMistakes({ connection, allocation, services }: Evidence): readonly Finding[] {
  if (allocation.isBlind) return []
  // A pool without an advertisement is not reported if its Services are: `findUnannounced` gives them a more exact fix. It is
  // also fine if another program announces the IPs.
  const unannouncedPools = new Set(services.unanswered.map(({ allocatedFromPool }) => `IPAddressPool/${allocatedFromPool}`))
  const isSuppressed = ({ fault, object }: ConfigFault) =>
    (fault === 'PoolNotAdvertised' || fault === 'PoolOnlyBGPAdvertised') &&
    (unannouncedPools.has(object) || hasOtherAnnouncer(connection))
  return allocation.warnings
    .filter((warning) => !isSuppressed(warning))
    .map((fault) => describeFault('probably a mistake', fault))
}

/** Finds the objects that match no pool. That is only a warning: the pool may come later, or belong to another installation. */
export function findWithoutPool({ allocation: { isBlind, unmatched } }: Evidence): readonly Finding[] {
  const remedy = 'adapt it to the present pools, or delete it if no other installation or later pool needs it'
  return isBlind
    ? []
    : unmatched.map(({ object, message }) => ({ ...warning(message, remedy), name: object, state: 'missing pool' }))
}

function describeFault(state: string, fault: ConfigFault): Finding {
  const { object: name, fault: why, field, entry } = fault
  if (why !== 'PoolUnknown' && why !== 'PeerUnknown')
    return {
      level: 'problem',
      name,
      state,
      why,
      message: faultWithoutObject(fault),
      remedy: `${FAULTS_PAGE} has the fix for ${why}`,
    }
  const message = `${field} names ${JSON.stringify(entry)}, which does not exist`
  const remedy = `correct the name, or create the ${why === 'PoolUnknown' ? 'IPAddressPool' : 'BGPPeer'}`
  return { level: 'problem', name, state: 'unknown name', why, message, remedy }
}

/** Reports the kinds that the user's account could not list, as skipped checks. */
export function describeAccount({ connection }: Evidence): readonly Finding[] {
  const kind = findForbidden(connection)?.unread
  if (kind === undefined) return listUnread(connection).map(skipped)
  return [skipped(`this account may not list ${kind} objects. Run clarion doctor with your own kubeconfig`)]
}
