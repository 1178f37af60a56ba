/** Turns what was seen into a verdict. A failure stays a failure, and a caveat only says why clients may fare differently. */
import { cidrContains, familyOf } from '@clarion/inet'
import { countOf } from '@clarion/ui'
import { nameFamily } from './families.ts'
import { describeShare, findCause, findNeighbour, isOutsideSubnets, OUTSIDE_SUBNETS, PLACES, whyUnusable } from './find-cause.ts'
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
const OF_OTHER_IP = {
  working: 'accepts connections',
  failing: 'fails too',
  unanswered: 'accepts none',
  untested: 'was not tested',
}
const SILENCES: Readonly<Record<string, { readonly seen: string; readonly caveat: string; readonly remedy: string }>> = {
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

export function classifyTrial(trial: Trial | Untried, known?: KnownFault): Attempt {
  if ('untried' in trial) return leaveUntried(trial.service.key, trial.untried)
  const { service, ports } = trial
  const classified = known ? classifyKnown(trial, known) : classifySeen(trial)
  return { service: service.key, result: ports.some(isOpen) ? 'Reached' : 'Failed', ports, ...classified }
}

type Classified = Omit<Attempt, 'service' | 'result' | 'ports'>

function classifySeen(trial: Trial): Classified {
  const { service, failure, doubt: caveat } = trial
  if (caveat === undefined) return addSilence(trial, failure ? classifyFailure(trial, failure) : classifySuccess(trial))
  const message = `${describeResults(trial)}, but ${caveat}`
  const remedy = `wait a minute, and test it alone: clarion explain ${service.key} --connect`
  return { verdict: { outcome: 'CannotTell', message: `${service.key}: ${message}.` }, caveat, place: null, message, remedy }
}

function describeSymptom(share: Share): string {
  const { reply = '', replyCount = 0, tried } = share
  const silence = isAccepted(share) ? SILENCES[reply] : undefined
  if (silence) return `opens, but ${silence.seen}${tried > 1 ? ` (${replyCount} of ${tried} connections)` : ''}`
  const code = share.dnsCode === undefined ? '' : ` with the DNS code ${share.dnsCode}`
  return `${isErratic(share) ? 'sometimes ' : ''}${SYMPTOMS[share.result]}${code}${describeShare(share)}`
}

function describeResults({ address, ports, untriedPorts, other }: Trial): string {
  const results = Array.from(Map.groupBy(ports, describeSymptom), ([symptom, alike]) => `${namePorts(alike)} ${symptom}`)
  const bound = untriedPorts === 0 ? '' : ` (${ports.length} of ${ports.length + untriedPorts} ports tried)`
  const ofOther = other === undefined ? '' : ` (${other.address} ${OF_OTHER_IP[other.is]})`
  return `the connection to ${address} ${results.join(', and to ')}${bound}${ofOther}`
}

/** The known fault stands first, also if the connections happened to work. */
function classifyKnown(trial: Trial, { place, message: fault, remedy }: KnownFault): Classified {
  const seen = describeResults(trial)
  const message = `${trial.service.key}: ${fault}. From here, ${seen}.`
  if (trial.failure === undefined)
    return { verdict: { outcome: 'CannotTell', message }, caveat: fault, place: null, message: seen, remedy }
  return { verdict: { outcome: 'Fails', message }, caveat: null, place, message: seen, remedy }
}

/** A missing reply is never a problem, because a server may owe none to this machine. It keeps the Service from counting as working. */
function addSilence(trial: Trial, classified: Classified): Classified {
  const worst = REPLIES.find((reply) => trial.ports.some((port) => isAccepted(port) && port.reply === reply))
  const silence = SILENCES[worst ?? '']
  if (silence === undefined) return classified
  const { caveat, remedy } = silence
  if (trial.failure !== undefined)
    return { ...classified, message: `${classified.message}. Where no proper reply came, ${caveat}` }
  const message = `${describeResults(trial)}: ${caveat}${classified.caveat === null ? '' : `. Besides, ${classified.caveat}`}`
  const verdict = {
    outcome: 'CannotTell',
    message: `${trial.service.key} accepts connections, but ${silence.seen}: ${caveat}.`,
  } as const
  return { verdict, caveat, place: null, message, remedy }
}

function classifySuccess(trial: Trial): Classified {
  const { key } = trial.service
  const [seen, caveat] = [describeResults(trial), whyUnproven(trial)]
  const ofSubnet = isOutsideSubnets(trial) ? `. Clients need a route, because ${OUTSIDE_SUBNETS}` : ''
  if (caveat === null) {
    const verdict = {
      outcome: 'Works',
      message: `${key} is reachable from this machine: ${seen}.`,
      unproven: trial.unproven,
    } as const
    return { verdict, caveat, place: null, message: seen + ofSubnet, remedy: null }
  }
  const verdict = { outcome: 'CannotTell', message: `${key} accepted a connection, but ${caveat}.` } as const
  const remedy = trial.vantage === 'outside' ? null : ON_A_CLIENT
  return { verdict, caveat, place: null, message: `${seen}, but ${caveat}${ofSubnet}`, remedy }
}

function whyUnproven({ vantage, node, reachesNode, other }: Trial): string | null {
  if (vantage !== 'outside') return 'a test from inside the cluster proves nothing about clients'
  if (node === undefined) return 'the nodes’ addresses cannot be read, so it is unknown whether a node answered'
  if (other?.is === 'unanswered')
    return `${nameFamily(other.address)} fails, perhaps only because this machine has no way to that IP`
  return reachesNode ? null : 'this machine does not reach the node itself, so another device may have answered'
}

function classifyFailure(trial: Trial, failure: Failure): Classified {
  const { service, ports } = trial
  const seen = describeResults(trial)
  if (failure.isLimited) return classifyLimited(trial, failure)
  if (failure.port.protocol === 'UDP') return classifyDns(trial, failure)
  if (isErratic(failure)) return classifyErratic(trial, failure)
  const closed = namePorts(ports.filter((port) => !isOpen(port)))
  const failed = `${service.key} accepts no connection to ${closed}${trial.other ? ` at ${trial.address}` : ''}`
  const isPartial = ports.some(isOpen)
  // Cilium's Gateway works with endpoints that lack its ports, but those have numbers.
  const isCertain = failure.lacksPort && typeof failure.port.targetPort === 'string'
  const blindness = isCertain || isPartial ? null : whyBlind(trial, failure)
  if (blindness !== null) {
    const verdict = { outcome: 'CannotTell', message: `${failed} from here, but ${blindness.caveat}.` } as const
    return { verdict, ...blindness, place: null, message: `${seen}, but ${blindness.caveat}` }
  }
  const { place, because, remedy } = findCause(trial, failure)
  const filter = isCertain || whyUnusable(trial, failure) ? null : findFilter(trial, failure)
  const caveat = filter ?? (isPartial ? 'clients may need only its other ports' : null)
  const look = `at ${PLACES[place]}: ${because}`
  if (caveat === null) {
    const verdict = { outcome: 'Fails', message: `${failed}: look at ${PLACES[place]}.` } as const
    return { verdict, caveat, place, message: `${seen}. Look ${look}`, remedy }
  }
  const hidden = adviseOnHiddenClient(trial, failure)
  return {
    verdict: { outcome: isPartial ? 'CannotTell' : 'Fails', message: `${failed}; ${caveat}.` },
    caveat,
    place,
    message: filter === null ? `${seen}. If clients need ${closed}, look ${look}` : `${seen}; ${filter}. If not, look ${look}`,
    remedy: filter === null ? remedy : `${ALLOW_MACHINE}. If that fails too, ${hidden ? `${hidden}. Otherwise ` : ''}${remedy}`,
  }
}

function classifyLimited(trial: Trial, { accepted, port }: Failure): Classified {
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

/** UDP has no handshake, so a server that ignores this machine looks like a broken path. */
function classifyDns(trial: Trial, failure: Failure): Classified {
  const failed = `${trial.service.key} leaves DNS queries by UDP unanswered`
  const blindness = trial.ports.some(isOpen) ? null : whyBlind(trial, failure)
  const caveat =
    blindness?.caveat ??
    findFilter(trial, failure) ??
    'the DNS server may serve only certain clients, such as those of its own subnet'
  const verdict = { outcome: 'CannotTell', message: `${failed}; ${caveat}.` } as const
  const seen = `${describeResults(trial)}; ${caveat}`
  if (blindness !== null) return { verdict, ...blindness, place: null, message: seen }
  const { place, because, remedy } = findCause(trial, failure)
  const message = `${seen}. If not, look at ${PLACES[place]}: ${because}`
  return { verdict, caveat, place, message, remedy: `check which clients the server accepts. Then ${remedy}` }
}

/** No filter is meant to pass the connections of one client at random, so this needs no caveat. */
function classifyErratic(trial: Trial, failure: Failure): Classified {
  const { place, because, remedy: test } = findCause(trial, failure)
  const hidden = adviseOnHiddenClient(trial, failure)
  const remedy = hidden === undefined ? test : `${hidden}. If that does not help, ${test}`
  const suspect = hidden === undefined ? '' : `${failure.policy?.name}, and then at `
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

/** A policy that admits the clients still drops the connections that a node passes on to another node. */
function adviseOnHiddenClient({ service }: Trial, failure: Failure): string | undefined {
  const policy = findBlockingPolicy(failure)
  if (policy === undefined || !failure.policy?.selectsPods || service.onlyLocalEndpoints) return undefined
  return `let ${policy} admit the nodes’ addresses, because externalTrafficPolicy: Cluster hides the client’s address. That admits every client, so first list yours in spec.loadBalancerSourceRanges`
}

/** Says why this machine cannot find the place of the failure. */
function whyBlind(trial: Trial, { result, atNodePort }: Failure): { readonly caveat: string; readonly remedy: string } | null {
  const { service, address, node, own, vantage } = trial
  const moveBecause = (caveat: string) => ({ caveat, remedy: ON_A_CLIENT })
  if (node === undefined) {
    const first = result === 'refused' ? 'that the pods listen on the targetPort' : 'the NetworkPolicies of the namespace'
    const remedy = `check ${first}. Then ask an administrator of the cluster to run this command`
    return { caveat: 'the place of the fault is unknown, because the nodes’ addresses cannot be read', remedy }
  }
  if (!trial.reachesNode && vantage !== 'node')
    return { caveat: 'this machine does not reach the node either', remedy: FROM_AFAR }
  if (!own.some(({ ip }) => familyOf(ip) === familyOf(address)))
    return moveBecause('this machine has no address of its IP family')
  if (vantage !== 'outside' && service.onlyLocalEndpoints)
    return moveBecause('with externalTrafficPolicy: Local, some proxies drop connections from inside the cluster')
  const isOnOtherLan = trial.inSubnet === true && !findNeighbour(own, address) && findNeighbour(own, node.ip) !== undefined
  return isOnOtherLan && atNodePort?.result !== 'refused'
    ? moveBecause('the IP is on another network of the nodes than this machine')
    : null
}

/** Names a setting that may block this machine on purpose. */
function findFilter({ own, address, ports }: Trial, failure: Failure): string | null {
  const { sourceRanges } = failure
  const source = findNeighbour(own, address)
  const isAllowed =
    ports.some(isOpen) || sourceRanges.some((range) => range.length === 0 || (source && cidrContains(range, source)))
  if (sourceRanges.length > 0 && !isAllowed) return 'spec.loadBalancerSourceRanges may block this machine'
  const policy = findBlockingPolicy(failure)
  return policy === undefined ? null : `${policy} may block this machine`
}

/** Names a policy that may block this machine and yet admit clients. One that admits nobody is a cause, and no excuse. */
function findBlockingPolicy({ policy, result, atNodePort }: Failure): string | undefined {
  if (policy?.admitsNobody || atNodePort?.result === 'accepted') return undefined
  // Most CNIs drop what a policy forbids, so a refusal is not blamed on a policy that may be meant for other pods.
  return policy?.selectsPods || result !== 'refused' ? policy?.name : undefined
}
