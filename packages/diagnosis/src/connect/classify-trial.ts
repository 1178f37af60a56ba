/**
 * Turns the raw results of the test connections to one Service (a `Trial`) into a verdict, a message and a fix (an `Attempt`).
 *
 * The `place` of a failure is where to look for the fault: the network path, the node or the pod. A `caveat` says why real
 * clients may fare differently, such as "spec.loadBalancerSourceRanges may block this machine". It never turns a failure into a
 * success. The `vantage` says whether this machine is a node, a pod, or outside the cluster.
 */
import { cidrContains, familyOf } from '@clarion/inet'
import { countOf } from '@clarion/ui'
import { nameFamily } from './families.ts'
import {
  describeShare,
  findCause,
  findOwnIpInSubnet,
  isOutsideSubnets,
  OUTSIDE_SUBNETS,
  PLACES,
  whyUnusable,
} from './find-cause.ts'
import { REPLIES } from './read-reply.ts'
import {
  type Attempt,
  type Failure,
  isAccepted,
  isErratic,
  isOpen,
  type KnownFault,
  type PortResult,
  type Share,
  type Trial,
  type Untried,
} from './trial.ts'

const ON_A_CLIENT = 'repeat this command on a machine in the clients’ network that is not a node'
const FROM_AFAR = `${ON_A_CLIENT}. If this machine is a client, it needs a route to the nodes. Docker Desktop provides no such route`
const ALLOW_MACHINE = 'test from a client that it allows, or allow this machine if it is meant to be a client'
const SYMPTOMS = { accepted: 'works', refused: 'is refused', 'timed out': 'times out', unreachable: 'finds no route to the host' }
const OTHER_IP_RESULTS = {
  working: 'accepts connections',
  failing: 'fails too',
  unanswered: 'accepts none',
  untested: 'was not tested',
}
/** The texts for a connection that opens but gets no proper reply, by its `Reply`. `seen` words the symptom. */
const BAD_REPLIES: Readonly<Record<string, { readonly seen: string; readonly caveat: string; readonly remedy: string }>> = {
  'plain HTTP': {
    seen: 'the server answers TLS with plain HTTP',
    caveat: 'Clarion does not terminate TLS, so HTTPS clients fail',
    remedy: 'set targetPort to the pod’s TLS port. If the port is meant for plain HTTP, give it appProtocol: http',
  },
  'wrong protocol': {
    seen: 'the reply is in another protocol than the request',
    caveat: 'the targetPort may be wrong, or the port’s name or number suggests the wrong protocol',
    remedy: 'correct the targetPort, or name the protocol in appProtocol (docs/reference/diagnosis.md#requests)',
  },
  silent: {
    seen: 'nothing comes back',
    caveat:
      'a stateful router may see only one direction, the server may wait for the PROXY protocol, or packets may exceed an MTU',
    remedy: 'if real clients hang too, see docs/troubleshooting.md#connections-open-but-get-no-reply',
  },
  'hung up': {
    seen: 'the server hangs up',
    caveat: 'the server may turn away unknown clients or host names on purpose, or expect the PROXY protocol',
    remedy: 'if real clients fail too, read the pod’s log. Clarion adds no PROXY header, so turn that protocol off in the server',
  },
  unknown: {
    seen: 'the server sends nothing',
    caveat: 'only Linux shows whether the server has acknowledged the end of the connection',
    remedy: 'test it with a real client, or from Linux',
  },
}

const namePorts = (ports: readonly PortResult[]): string =>
  `${ports.length === 1 ? 'port' : 'ports'} ${ports.map(({ port, protocol }) => (protocol === 'UDP' ? `${port}/UDP` : port)).join(', ')}`

function leaveUntried(service: string, caveat: string): Attempt {
  const verdict = { outcome: 'CannotTell', message: `${service} was not tested, because ${caveat}.` } as const
  return { service, result: 'Untried', verdict, caveat, ports: [], place: null, message: caveat, remedy: null }
}

export function classifyTrial(trial: Trial | Untried, knownFault?: KnownFault): Attempt {
  if ('untried' in trial) return leaveUntried(trial.service.key, trial.untried)
  const { service, ports } = trial
  const classified = knownFault ? classifyKnownFault(trial, knownFault) : classifyResults(trial)
  return { service: service.key, result: ports.some(isOpen) ? 'Reached' : 'Failed', ports, ...classified }
}

type Classified = Omit<Attempt, 'service' | 'result' | 'ports'>

function classifyResults(trial: Trial): Classified {
  const { service, failure, whyInconclusive: caveat } = trial
  if (caveat === undefined) return addBadReply(trial, failure ? classifyFailure(trial, failure) : classifySuccess(trial))
  const message = `${describeResults(trial)}, but ${caveat}`
  const remedy = `wait a minute, and test it alone: clarion explain ${service.key} --connect`
  return { verdict: { outcome: 'CannotTell', message: `${service.key}: ${message}.` }, caveat, place: null, message, remedy }
}

function describeSymptom(share: Share): string {
  const { reply = '', replyCount = 0, tried } = share
  const badReply = isAccepted(share) ? BAD_REPLIES[reply] : undefined
  if (badReply) return `opens, but ${badReply.seen}${tried > 1 ? ` (${replyCount} of ${tried} connections)` : ''}`
  const code = share.dnsCode === undefined ? '' : ` with the DNS code ${share.dnsCode}`
  return `${isErratic(share) ? 'sometimes ' : ''}${SYMPTOMS[share.result]}${code}${describeShare(share)}`
}

function describeResults({ address, ports, untriedPorts, other }: Trial): string {
  const results = Array.from(Map.groupBy(ports, describeSymptom), ([symptom, alike]) => `${namePorts(alike)} ${symptom}`)
  const limitNote = untriedPorts === 0 ? '' : ` (${ports.length} of ${ports.length + untriedPorts} ports tried)`
  const otherIpNote = other === undefined ? '' : ` (${other.address} ${OTHER_IP_RESULTS[other.is]})`
  return `the connection to ${address} ${results.join(', and to ')}${limitNote}${otherIpNote}`
}

/** Another check has found a fault of this Service. The verdict begins with it, even if the connections happened to work. */
function classifyKnownFault(trial: Trial, { place, message: fault, remedy }: KnownFault): Classified {
  const results = describeResults(trial)
  const message = `${trial.service.key}: ${fault}. From here, ${results}.`
  if (trial.failure === undefined)
    return { verdict: { outcome: 'CannotTell', message }, caveat: fault, place: null, message: results, remedy }
  return { verdict: { outcome: 'Fails', message }, caveat: null, place, message: results, remedy }
}

/**
 * Adds a missing or wrong reply to the verdict. That turns "Works" into "CannotTell", but not into "Fails", because a server may
 * ignore this machine on purpose.
 */
function addBadReply(trial: Trial, classified: Classified): Classified {
  const worst = REPLIES.find((reply) => trial.ports.some((port) => isAccepted(port) && port.reply === reply))
  const badReply = BAD_REPLIES[worst ?? '']
  if (badReply === undefined) return classified
  const { caveat, remedy } = badReply
  if (trial.failure !== undefined)
    return { ...classified, message: `${classified.message}. Where no proper reply came, ${caveat}` }
  const message = `${describeResults(trial)}: ${caveat}${classified.caveat === null ? '' : `. Besides, ${classified.caveat}`}`
  const verdict = {
    outcome: 'CannotTell',
    message: `${trial.service.key} accepts connections, but ${badReply.seen}: ${caveat}.`,
  } as const
  return { verdict, caveat, place: null, message, remedy }
}

function classifySuccess(trial: Trial): Classified {
  const { key } = trial.service
  const results = describeResults(trial)
  const caveat = whyUnproven(trial)
  const subnetNote = isOutsideSubnets(trial) ? `. Clients need a route, because ${OUTSIDE_SUBNETS}` : ''
  if (caveat === null) {
    const verdict = {
      outcome: 'Works',
      message: `${key} is reachable from this machine: ${results}.`,
      unproven: trial.unproven,
    } as const
    return { verdict, caveat, place: null, message: results + subnetNote, remedy: null }
  }
  const verdict = { outcome: 'CannotTell', message: `${key} accepted a connection, but ${caveat}.` } as const
  const remedy = trial.vantage === 'outside' ? null : ON_A_CLIENT
  return { verdict, caveat, place: null, message: `${results}, but ${caveat}${subnetNote}`, remedy }
}

/** Says why a successful connection does not prove that clients reach the Service, or returns null if it does. */
function whyUnproven({ vantage, node, reachesNode, other }: Trial): string | null {
  if (vantage !== 'outside') return 'a test from inside the cluster proves nothing about clients'
  if (node === undefined) return 'the nodes’ addresses cannot be read, so it is unknown whether a node answered'
  if (other?.is === 'unanswered')
    return `${nameFamily(other.address)} fails, perhaps only because this machine has no way to that IP`
  return reachesNode ? null : 'this machine does not reach the node itself, so another device may have answered'
}

function classifyFailure(trial: Trial, failure: Failure): Classified {
  if (failure.isLimited) return classifyRateLimit(trial, failure)
  if (failure.port.protocol === 'UDP') return classifyDns(trial, failure)
  if (isErratic(failure)) return classifyErratic(trial, failure)
  return classifyClosedPort(trial, failure)
}

/** Classifies a TCP port that accepts no connection. That may be intended if other ports work, or a filter blocks this machine. */
function classifyClosedPort(trial: Trial, failure: Failure): Classified {
  const { service, ports } = trial
  const results = describeResults(trial)
  const closedPorts = namePorts(ports.filter((port) => !isOpen(port)))
  const symptom = `${service.key} accepts no connection to ${closedPorts}${trial.other ? ` at ${trial.address}` : ''}`
  const hasOpenPort = ports.some(isOpen)
  // A port that the endpoints lack is a certain cause only if it has a name. Cilium's Gateway works although its endpoints lack
  // its ports, but those have numbers.
  const isCertain = failure.lacksPort && typeof failure.port.targetPort === 'string'
  const obstacle = isCertain || hasOpenPort ? null : whyCannotLocate(trial, failure)
  if (obstacle !== null) {
    const verdict = { outcome: 'CannotTell', message: `${symptom} from here, but ${obstacle.caveat}.` } as const
    return { verdict, ...obstacle, place: null, message: `${results}, but ${obstacle.caveat}` }
  }
  const { place, because, remedy } = findCause(trial, failure)
  const filter = isCertain || whyUnusable(trial, failure) ? null : findFilter(trial, failure)
  const caveat = filter ?? (hasOpenPort ? 'clients may need only its other ports' : null)
  const look = `at ${PLACES[place]}: ${because}`
  if (caveat === null) {
    const verdict = { outcome: 'Fails', message: `${symptom}: look at ${PLACES[place]}.` } as const
    return { verdict, caveat, place, message: `${results}. Look ${look}`, remedy }
  }
  const verdict = { outcome: hasOpenPort ? 'CannotTell' : 'Fails', message: `${symptom}; ${caveat}.` } as const
  if (filter === null)
    return { verdict, caveat, place, message: `${results}. If clients need ${closedPorts}, look ${look}`, remedy }
  const snatAdvice = adviseOnSourceNat(trial, failure)
  const nextStep = snatAdvice ? `${snatAdvice}. Otherwise ${remedy}` : remedy
  return {
    verdict,
    caveat,
    place,
    message: `${results}; ${filter}. If not, look ${look}`,
    remedy: `${ALLOW_MACHINE}. If that fails too, ${nextStep}`,
  }
}

function classifyRateLimit(trial: Trial, { accepted, port }: Failure): Classified {
  const caveat = 'a rate limit probably blocks this machine'
  const message = `${trial.address} port ${port.port} accepted ${countOf(accepted, 'connection')}, and none after that: ${caveat}`
  const remedy = 'exempt this machine from the limit in the firewall or the server, or use doctor --no-connect'
  return {
    verdict: { outcome: 'CannotTell', message: `${trial.service.key}: ${message}.` },
    caveat,
    place: null,
    message,
    remedy,
  }
}

/** Classifies a failed DNS query. UDP has no handshake, so a server that ignores this machine looks like a broken path. */
function classifyDns(trial: Trial, failure: Failure): Classified {
  const failed = `${trial.service.key} leaves DNS queries by UDP unanswered`
  const obstacle = trial.ports.some(isOpen) ? null : whyCannotLocate(trial, failure)
  const caveat =
    obstacle?.caveat ??
    findFilter(trial, failure) ??
    'the DNS server may serve only certain clients, such as those of its own subnet'
  const verdict = { outcome: 'CannotTell', message: `${failed}; ${caveat}.` } as const
  const results = `${describeResults(trial)}; ${caveat}`
  if (obstacle !== null) return { verdict, ...obstacle, place: null, message: results }
  const { place, because, remedy } = findCause(trial, failure)
  const message = `${results}. If not, look at ${PLACES[place]}: ${because}`
  return { verdict, caveat, place, message, remedy: `check which clients the server accepts. Then ${remedy}` }
}

/** Classifies a port that accepts only some connections. That is a sure failure: an intended filter would block all of them. */
function classifyErratic(trial: Trial, failure: Failure): Classified {
  const { place, because, remedy: test } = findCause(trial, failure)
  const snatAdvice = adviseOnSourceNat(trial, failure)
  const remedy = snatAdvice === undefined ? test : `${snatAdvice}. If that does not help, ${test}`
  const suspect = snatAdvice === undefined ? '' : `${failure.policy?.name}, and then at `
  const share = `${failure.accepted} of ${failure.tried} connections to port ${failure.port.port} work`
  const verdict = {
    outcome: 'Fails',
    message: `${trial.service.key} works only sometimes: ${share}. Look at ${suspect}${PLACES[place]}.`,
  } as const
  return {
    verdict,
    caveat: null,
    place,
    message: `${describeResults(trial)}. Look at ${suspect}${PLACES[place]}: ${because}`,
    remedy,
  }
}

/**
 * With externalTrafficPolicy: Cluster, a node replaces the client's IP with its own. So a NetworkPolicy that admits only the
 * clients drops the connections that one node forwards to another. Returns the fix if that may be the case.
 */
function adviseOnSourceNat({ service }: Trial, failure: Failure): string | undefined {
  const policy = findBlockingPolicy(failure)
  if (policy === undefined || !failure.policy?.selectsPods || service.onlyLocalEndpoints) return undefined
  return `let ${policy} admit the nodes’ addresses, because externalTrafficPolicy: Cluster hides the client’s address. That admits every client, so first list yours in spec.loadBalancerSourceRanges`
}

/** Says why this machine cannot find the place of the failure. */
function whyCannotLocate(
  trial: Trial,
  { result, atNodePort }: Failure,
): { readonly caveat: string; readonly remedy: string } | null {
  const { service, address, node, own, vantage } = trial
  const retryOnClient = (caveat: string) => ({ caveat, remedy: ON_A_CLIENT })
  if (node === undefined) {
    const first = result === 'refused' ? 'that the pods listen on the targetPort' : 'the NetworkPolicies of the namespace'
    const remedy = `check ${first}. Then ask an administrator of the cluster to run this command`
    return { caveat: 'the place of the fault is unknown, because the nodes’ addresses cannot be read', remedy }
  }
  if (!trial.reachesNode && vantage !== 'node')
    return { caveat: 'this machine does not reach the node either', remedy: FROM_AFAR }
  if (!own.some(({ ip }) => familyOf(ip) === familyOf(address)))
    return retryOnClient('this machine has no address of its IP family')
  if (vantage !== 'outside' && service.onlyLocalEndpoints)
    return retryOnClient('with externalTrafficPolicy: Local, some proxies drop connections from inside the cluster')
  const isOnOtherLan =
    trial.inSubnet === true && !findOwnIpInSubnet(own, address) && findOwnIpInSubnet(own, node.ip) !== undefined
  return isOnOtherLan && atNodePort?.result !== 'refused'
    ? retryOnClient('the IP is on another network of the nodes than this machine')
    : null
}

/** Names a setting that may block this machine on purpose. */
function findFilter({ own, address, ports }: Trial, failure: Failure): string | null {
  const { sourceRanges } = failure
  const source = findOwnIpInSubnet(own, address)
  const isAllowed =
    ports.some(isOpen) || sourceRanges.some((range) => range.length === 0 || (source && cidrContains(range, source)))
  if (sourceRanges.length > 0 && !isAllowed) return 'spec.loadBalancerSourceRanges may block this machine'
  const policy = findBlockingPolicy(failure)
  return policy === undefined ? null : `${policy} may block this machine`
}

/** Names a policy that may block this machine and yet admit clients. `findCause` reports a policy that admits nobody. */
function findBlockingPolicy({ policy, result, atNodePort }: Failure): string | undefined {
  if (policy?.admitsNobody || atNodePort?.result === 'accepted') return undefined
  // Most CNIs drop what a policy forbids, so a refusal is not blamed on a policy that may be meant for other pods.
  return policy?.selectsPods || result !== 'refused' ? policy?.name : undefined
}
