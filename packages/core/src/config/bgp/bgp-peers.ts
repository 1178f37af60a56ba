/** Parses and validates BGPPeers (metallb-compatibility.md#refused-configuration). */
import { type Family, type Ip, parseIp } from '@clarion/inet'
import { parseDuration } from '../duration.ts'
import { byText, type ConfigFault, faultAt, namesTwice, type Place, quote } from '../fault.ts'
import type { BGPPeerSpec, ConfigObject } from '../objects.ts'
import { readSelectors } from '../selector.ts'
import { DEFAULT_GATEWAY, RESTART_SECONDS, readAnnotations, TAKE_OVER } from './annotations.ts'
import type { BgpPeerView, PeerTimers } from './bgp-config.ts'
import type { Placement } from './local-pref.ts'
import { findClashes, type PeerIdentity } from './peer-clashes.ts'

type PeerObject = ConfigObject<BGPPeerSpec>

/**
 * Returns the peers in order of name. One that has errors is included, with the parts that could be parsed. The Secrets of passwords are
 * not checked here, because only the speakers read them.
 */
export function readBgpPeers(
  objects: readonly PeerObject[],
  placement: Placement,
): {
  readonly peers: readonly BgpPeerView[]
  readonly faults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
} {
  const read = objects.toSorted((a, b) => byText(a.name, b.name)).map(readPeer)
  const clashes = findClashes(
    read.map(({ identity }) => identity),
    placement,
  )
  return {
    peers: read.map(({ view }) => view),
    faults: [...read.flatMap(({ faults }) => faults), ...clashes.faults, ...namesTwice(objects, 'BGPPeer', 'PeerNameTwice')],
    warnings: [...read.flatMap(({ warnings }) => warnings), ...clashes.warnings],
  }
}

interface Read {
  readonly view: BgpPeerView
  /** What is compared with other peers, to find two sessions with one router. */
  readonly identity: PeerIdentity
  readonly faults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
}

/** The restart time of a graceful restart has 12 bits on the wire (RFC 4724 §3). */
const MAX_RESTART_SECONDS = 4_095

function readPeer(object: PeerObject): Read {
  const { name, spec } = object
  const annotations = readAnnotations('BGPPeer', object)
  const at = (field: string): Place => ({ object: `BGPPeer/${name}`, field })
  const addressFaults: ConfigFault[] = []
  const address = (field: 'peerAddress' | 'sourceAddress' | 'routerID'): Ip | undefined => {
    const written = spec[field]
    if (written === undefined || written === '') return undefined
    const ip = parseIp(written)
    const what = `invalid BGPPeer address ${quote(written)}: not an IP address` // tools match on MetalLB's words
    if (ip === undefined) addressFaults.push(faultAt(at(`spec.${field}`), 'PeerAddressInvalid', written, what))
    return ip
  }
  const { myASN, peerPort: port, vrf = '', interface: link = '', peerAddress = '' } = spec
  const [peerIp, sourceAddress, routerId] = [address('peerAddress'), address('sourceAddress'), address('routerID')]
  const { timers, faults: timerFaults } = readTimers(spec, at)
  const { selectors: nodeSelectors, faults: selectorFaults } = readSelectors(spec.nodeSelectors, at('spec.nodeSelectors'))
  const gateway = annotations.family(DEFAULT_GATEWAY)
  // Where the spec puts the peer. With the annotation for the default gateway, that is only a placeholder.
  const written = peerIp === undefined ? { interface: link } : { address: peerIp }
  const identity = {
    name,
    nodeSelectors,
    at: (peerIp ?? peerAddress) || link,
    gateway,
    vrf,
    port,
    myASN,
    routerId: routerId ?? '',
  }
  const view: BgpPeerView = {
    name,
    myASN,
    localASN: spec.localASN,
    peerASN: spec.dynamicASN === 'internal' || spec.dynamicASN === 'external' ? spec.dynamicASN : (spec.peerASN ?? 0),
    at: gateway === undefined ? written : { gateway },
    port,
    vrf,
    sourceAddress,
    routerId,
    timers,
    nodeSelectors,
    password: spec.password || undefined,
    passwordSecret: spec.passwordSecret?.name || undefined,
    bfdProfile: spec.bfdProfile || undefined,
    gracefulRestart: spec.enableGracefulRestart === true,
    restartSeconds: annotations.integer(RESTART_SECONDS, 1, MAX_RESTART_SECONDS),
    ebgpMultiHop: spec.ebgpMultiHop === true,
    bothFamilies: spec.dualStackAddressFamily,
    takeOver: annotations.flag(TAKE_OVER),
    passwordNotKept: spec.passwordNotKept,
  }
  const deprecated = faultAt(at('spec.disableMP'), 'FieldWithoutEffect', 'true', 'disableMP is deprecated and has no effect')
  return {
    view,
    identity,
    faults: [
      ...checkFieldCombinations(spec, at),
      ...checkPeerLocation(spec, gateway, at),
      ...addressFaults,
      ...timerFaults,
      ...selectorFaults,
    ],
    warnings: [...annotations.warnings, ...(spec.disableMP ? [deprecated] : [])],
  }
}

/**
 * Checks that a peer has exactly one of peerAddress and interface.
 *
 * A peer at the default gateway (the annotation clarion.dev/default-gateway) needs one too, as a placeholder, because MetalLB does not
 * know the annotation, and refuses its whole configuration if a peer has neither. An interface that does not exist is harmless.
 */
function checkPeerLocation(spec: BGPPeerSpec, gateway: Family | undefined, at: (field: string) => Place): readonly ConfigFault[] {
  const { peerAddress = '', interface: link = '' } = spec
  const fault = (field: string, entry: string, what: string) => [faultAt(at(`spec.${field}`), 'PeerAddressUnclear', entry, what)]
  if (peerAddress !== '' && link !== '')
    return fault('interface', link, `both peerAddress ${quote(peerAddress)} and interface ${quote(link)} are given`)
  const isMissing = peerAddress === '' && link === ''
  const isZero = ['0.0.0.0', '::'].includes(parseIp(peerAddress) ?? '')
  if (gateway !== undefined && (isMissing || isZero))
    return fault(
      'interface',
      '',
      `a default gateway needs a placeholder: write interface: gateway-${gateway}, and no peerAddress`,
    )
  return isMissing ? fault('peerAddress', '', 'neither peerAddress nor interface is given') : []
}

/** Checks required fields, and fields that exclude each other. An empty field counts as absent, and so does the AS number 0 (RFC 7607). */
function checkFieldCombinations(spec: BGPPeerSpec, at: (field: string) => Place): readonly ConfigFault[] {
  const faults: ConfigFault[] = []
  const fault = (field: string, ...[word, entry, what]: [ConfigFault['fault'], string, string]) =>
    faults.push(faultAt(at(`spec.${field}`), word, entry, what))
  const { myASN, peerASN = 0, dynamicASN = '', ebgpMultiHop } = spec
  if (myASN === 0) fault('myASN', 'OwnASNMissing', '0', 'the AS number of this end is missing')
  if (peerASN === 0 && dynamicASN === '') fault('peerASN', 'PeerASNUnclear', '', 'neither peerASN nor dynamicASN is given')
  if (peerASN !== 0 && dynamicASN !== '') {
    fault('dynamicASN', 'PeerASNUnclear', dynamicASN, `both peerASN ${peerASN} and dynamicASN ${quote(dynamicASN)} are given`)
  }
  if (!['', 'internal', 'external'].includes(dynamicASN)) {
    fault('dynamicASN', 'DynamicASNInvalid', dynamicASN, `invalid dynamicASN ${quote(dynamicASN)}: neither internal nor external`)
  }
  if (ebgpMultiHop === true && peerASN === myASN && peerASN !== 0) {
    fault(
      'ebgpMultiHop',
      'MultiHopWithinAS',
      'true',
      `ebgpMultiHop needs a peer in another AS, and this peer is in the same,  ${myASN}`,
    )
  }
  if (spec.localASN === peerASN && peerASN !== myASN) {
    fault(
      'localASN',
      'LocalASNOfPeer',
      String(peerASN),
      `localASN ${peerASN} is the AS of the peer, which would drop all routes as loops`,
    )
  }
  if (spec.password && spec.passwordSecret?.name) {
    const secret = spec.passwordSecret.name
    fault('passwordSecret', 'PasswordTwice', secret, `both a password and passwordSecret ${quote(secret)} are given`)
  }
  return faults
}

const SECOND = 1_000 // ms
/** A hold time is zero or at least three seconds (RFC 4271 §4.2). */
const MIN_HOLD = 3 * SECOND
const LONGEST_CONNECT = 65_535 * SECOND

/** Parses the timers of a peer. If only one of holdTime and keepaliveTime is given, the other follows from the ratio of three to one. */
function readTimers(spec: BGPPeerSpec, at: (field: string) => Place): { timers: PeerTimers; faults: readonly ConfigFault[] } {
  const faults: ConfigFault[] = []
  const read = (field: 'holdTime' | 'keepaliveTime' | 'connectTime', why: (ms: number) => string | undefined) => {
    const written = spec[field]
    if (written === undefined) return undefined
    const ms = parseDuration(written)
    const wrong = ms === undefined ? 'expected a duration such as 90s' : why(ms)
    if (wrong !== undefined)
      faults.push(faultAt(at(`spec.${field}`), 'TimerInvalid', written, `invalid ${field} ${quote(written)}: ${wrong}`))
    return wrong === undefined ? ms : undefined
  }
  const hold = read('holdTime', (ms) => {
    const whole = Math.trunc(ms / SECOND) * SECOND
    return ms === 0 || whole >= MIN_HOLD ? undefined : 'must be 0 or at least 3s'
  })
  const keepalive = read('keepaliveTime', (ms) => (ms < 0 ? 'must not be negative' : undefined))
  const connect = read('connectTime', (ms) =>
    ms >= SECOND && ms <= LONGEST_CONNECT && ms % SECOND === 0 ? undefined : 'must be from 1s to 65535s, in whole seconds',
  )
  if (hold !== undefined && keepalive !== undefined && keepalive > hold) {
    const what = `the keepalive time ${quote(spec.keepaliveTime ?? '')} is longer than the hold time ${quote(spec.holdTime ?? '')}`
    faults.push(faultAt(at('spec.keepaliveTime'), 'KeepaliveLongerThanHold', spec.keepaliveTime ?? '', what))
  }
  const timers = {
    hold: hold ?? (keepalive === undefined ? undefined : keepalive * 3),
    keepalive: keepalive ?? (hold === undefined ? undefined : hold / 3),
    connect,
  }
  return { timers, faults }
}
