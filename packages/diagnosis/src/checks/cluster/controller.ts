/** Checks the controller: whether one leads, whether it can write, and whether the API server reaches its webhook. */
import { BLOCKED_NODE_MESSAGE, BLOCKED_NODE_REMEDY, refusedWriteMessage } from '@clarion/core'
import { type ControllerState, leaderOf } from '../../cluster/ask-controllers.ts'
import { ifRead, isUnread } from '../../cluster/reading.ts'
import { type Evidence, WEBHOOK_SECONDS } from '../../evidence/evidence.ts'
import { hasNoLeader } from '../../evidence/survey.ts'
import { type Finding, ok, problem, skipped, type Words } from '../finding.ts'
import { describeStop, describeUnready, REACH_API_SERVER } from './pod-words.ts'

const REFUSED_WRITE_REMEDY =
  'exempt the controller’s account from the webhook or policy that the message names, or give it the roles of this release'

/**
 * Finds a leader that is not ready, and the Services whose writes the API server refuses. Without a leader it reports nothing,
 * because the controller's ConfigurationState is then stale.
 */
export function findControllerFaults({ connection, controllers }: Evidence): readonly Finding[] {
  if (hasNoLeader(connection)) return []
  const { lease, facts } = connection
  const { pod: name = '', missing = [] } = ifRead(controllers)?.find(({ pod }) => pod === leaderOf(lease)) ?? {}
  // The Service's name is cut out of the API server's message, so that Services with the same refusal share one line.
  const describeRefusal = (key: string, reason: string) => refusedWriteMessage(reason.replaceAll(`"${key.split('/')[1]}"`, '"…"'))
  const refusal = {
    level: 'problem',
    is: 'service',
    state: 'not written',
    why: 'WriteRefused',
    remedy: REFUSED_WRITE_REMEDY,
  } as const
  const refused = Array.from(facts.refusedWrites ?? [], ([key, reason]) => ({
    ...refusal,
    name: key,
    message: describeRefusal(key, reason),
  }))
  return missing.length === 0
    ? refused
    : [{ level: 'problem', name, state: 'not ready', ...describeUnready(missing) }, ...refused]
}

/** Finds the nodes that the leader reports it cannot probe. If one of them died, it could not mark the pods there NotReady. */
export function findBlockedMarking({ connection }: Evidence): readonly Finding[] {
  const nodes = hasNoLeader(connection) ? [] : (connection.facts.blockedNodes ?? [])
  return nodes.map((name) => ({ ...problem(BLOCKED_NODE_MESSAGE, BLOCKED_NODE_REMEDY), name, is: 'node', state: 'not reached' }))
}

export function describeLeader({ connection: { client, lease } }: Evidence): readonly Finding[] {
  if (client === undefined) return [skipped('a folder has no Lease that names the leader')]
  return [lease === undefined ? skipped('the Lease of the controllers may not be read') : ok(`${leaderOf(lease)} leads`)]
}

export function findNoLeader(evidence: Evidence): readonly Finding[] {
  if (!hasNoLeader(evidence.connection)) return []
  const words = describeNoLeader(evidence)
  return [{ level: 'problem', name: 'Controller', state: 'absent', ...words, line: words.message }]
}

function describeNoLeader({ connection, controllers: reading, deadNodes }: Evidence): Words {
  const { lease, namespace, installation } = connection
  const controllers = ifRead(reading)
  const symptom = `no controller ${lease === 'absent' ? 'has led here yet' : 'leads'}, so new Services get no address`
  // `missing` is undefined if the pod did not answer /readyz.
  const isOnDeadNode = ({ node, missing }: ControllerState) => missing === undefined && deadNodes.has(node)
  // One pod is chosen to explain the symptom. A replacement that cannot start is more urgent than the pod on a dead node.
  const suspect =
    controllers?.find((controller) => !isOnDeadNode(controller) && isStuck(controller)) ??
    controllers?.find(isOnDeadNode) ??
    controllers?.[0]
  if (suspect !== undefined) {
    const { message, remedy } = (isOnDeadNode(suspect) ? describeDeadNode : whyNotLeading)(suspect, namespace)
    return { message: `${symptom}. Pod ${suspect.pod}: ${message}`, remedy }
  }
  if (controllers === undefined || installation?.isKnown !== true)
    return {
      message: symptom,
      remedy: `check that the controller’s pod runs, and read its log: kubectl -n ${namespace} get pods`,
    }
  const remedy = `install it, or see why its Deployment has no pod: kubectl -n ${namespace} describe deployments,replicasets`
  return { message: `${symptom}. The controller has no pod`, remedy }
}

/** Whether the pod is not scheduled, not running, or not ready. */
const isStuck = ({ node, stoppedBy, missing }: ControllerState): boolean =>
  node === '' || stoppedBy !== undefined || Boolean(missing?.length)

const describeDeadNode = ({ pod, node }: ControllerState, namespace: string): Words => ({
  message: `its node ${node} is lost, and Kubernetes usually replaces the pod after about 6 minutes`,
  remedy: `bring the node back. Or, once it is NotReady, replace the pod at once: kubectl -n ${namespace} delete pod ${pod} --wait=false`,
})

function whyNotLeading({ pod, node, stoppedBy, missing, healthPort }: ControllerState, namespace: string): Words {
  if (stoppedBy !== undefined) return describeStop('controller', stoppedBy, { namespace, healthPort })
  if (node === '')
    return { message: 'it is not scheduled on a node', remedy: `read its events: kubectl -n ${namespace} describe pod ${pod}` }
  if (missing?.length) return describeUnready(missing)
  // A ready controller can read the Lease, and tries to write it as soon as it is free.
  if (missing !== undefined)
    return {
      message: 'it is ready, but cannot take the free Lease, because the API server refuses or delays its writes',
      remedy: `read the reason in its log, for example that etcd is full, or that an admission webhook does not answer: kubectl -n ${namespace} logs ${pod}`,
    }
  return {
    message: 'it does not renew the Lease, or cannot take the free Lease',
    remedy: `read the reason in its log, for example that etcd is full, or that an admission webhook does not answer: kubectl -n ${namespace} logs ${pod}. If that times out, its node ${node} is down. If the log says that it does not reach the API server, ${REACH_API_SERVER}`,
  }
}

const WEBHOOK_CONFIG_REMEDY =
  'its configuration has a wrong certificate or Service. If an earlier installation of MetalLB or Clarion has left a second one, delete only that: kubectl get validatingwebhookconfigurations'
const WEBHOOK_NETWORK_REMEDY =
  'let the API server reach the controller’s pod on TCP 9443: check firewalls, NetworkPolicies, the pod network, and NO_PROXY of the API server'

/** Evaluates the dry run in which `probeWebhook` creates an L2Advertisement, to make the API server call the webhook. */
export function checkWebhook({ webhook }: Evidence): readonly Finding[] {
  if (isUnread(webhook)) return []
  const { answer } = webhook
  if (answer.ok) return [ok('the API server accepts an L2Advertisement in a dry run')]
  const { status, message } = answer
  if (status === 504)
    return [
      problem(
        `a webhook did not answer a dry run within ${WEBHOOK_SECONDS} s, so pools and advertisements may be refused`,
        WEBHOOK_NETWORK_REMEDY,
      ),
    ]
  const name = /failed calling webhook "([^"]*)"/.exec(message)?.[1]
  if (name === undefined) return [skipped(`the dry run of an L2Advertisement was refused: ${message}`)]
  const ownRemedy = /x509|service "[^"]*" not found/.test(message) ? WEBHOOK_CONFIG_REMEDY : WEBHOOK_NETWORK_REMEDY
  const remedy = name.endsWith('.metallb.io') ? ownRemedy : `repair the webhook ${name}, which is not Clarion’s`
  return [problem(`pools and advertisements cannot be applied: ${message}`, remedy)]
}
