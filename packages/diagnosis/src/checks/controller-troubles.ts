import { BLOCKED_NODE_MESSAGE, BLOCKED_NODE_REMEDY, CILIUM_IPAM, refusedWriteSentence } from '@clarion/core'
import { type ControllerState, leaderOf } from '../cluster/ask-controllers.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { describeStop, describeUnready, REACH_API_SERVER } from './pod-words.ts'
import type { Trouble } from './trouble.ts'

const REFUSED_WRITE_REMEDY =
  'exempt the controller’s account from the webhook or policy that the message names, or give it the roles of this release'

/** Without a leader, the controller's reports in its ConfigurationState are old. */
export function findControllerTroubles(evidence: Evidence): readonly Trouble[] {
  const { lease, facts } = evidence.connection
  if (lease === 'absent' || lease?.holder === '') return [describeNoLeader(evidence)]
  const leader = evidence.controllers?.find(({ pod }) => pod === leaderOf(lease))
  const unready = leader?.missing?.length ? [{ name: leader.pod, state: 'not ready', ...describeUnready(leader.missing) }] : []
  // The reasons differ in the name of the Service, and would each become a line.
  const describeRefusal = (key: string, reason: string) =>
    refusedWriteSentence(reason.replaceAll(`"${key.split('/')[1]}"`, '"…"'))
  const refusal = { state: 'not written', why: 'WriteRefused', remedy: REFUSED_WRITE_REMEDY }
  const blocked = { state: 'not reached', message: BLOCKED_NODE_MESSAGE, remedy: BLOCKED_NODE_REMEDY }
  return [
    ...unready.map((words): Trouble => ({ kind: 'controller', ...words })),
    ...Array.from(
      facts.refusedWrites ?? [],
      ([name, reason]): Trouble => ({
        kind: 'controller',
        name,
        is: 'service',
        ...refusal,
        message: describeRefusal(name, reason),
      }),
    ),
    ...(facts.blockedNodes ?? []).map((name): Trouble => ({ kind: 'marking', name, is: 'node', ...blocked })),
  ]
}

/** Cilium ignores Services with a class that is not its own. */
export function findOtherAllocator({ neighbours, connection }: Evidence): readonly Trouble[] {
  const pools = typeof neighbours?.cilium === 'object' ? neighbours.cilium.pools : []
  if (pools.length === 0 || connection.settings.lbClass) return []
  const message = `CiliumLoadBalancerIPPool ${nameSome(pools)} turns on its address management, which removes or replaces the IPs of all Services without a class`
  return [{ kind: 'other-allocator', name: 'Cilium', state: 'assigns IPs too', message, remedy: CILIUM_IPAM.remedy }]
}

function describeNoLeader({ connection, controllers, deadNodes }: Evidence): Trouble {
  const { lease, namespace, installation, facts } = connection
  const symptom = `no controller ${lease === 'absent' ? 'has led here yet' : 'leads'}, so new Services get no address`
  const about = { kind: 'no-leader', name: 'Controller', state: 'absent' } as const
  const isOnDeadNode = ({ node, missing }: ControllerState) =>
    missing === undefined && (deadNodes?.has(node) || facts.nodes.get(node)?.notReady)
  // A replacement that cannot start is the more urgent fault.
  const first =
    controllers?.find((one) => !isOnDeadNode(one) && isStuck(one)) ?? controllers?.find(isOnDeadNode) ?? controllers?.[0]
  if (first !== undefined) {
    const { message, remedy } = (isOnDeadNode(first) ? describeDeadNode : whyNotLeading)(first, namespace)
    return { ...about, message: `${symptom}. Pod ${first.pod}: ${message}`, remedy }
  }
  if (controllers === undefined || installation?.isKnown !== true)
    return {
      ...about,
      message: symptom,
      remedy: `check that the controller’s pod runs, and read its log: kubectl -n ${namespace} get pods`,
    }
  const remedy = `install it, or see why its Deployment has no pod: kubectl -n ${namespace} describe deployments,replicasets`
  return { ...about, message: `${symptom}. The controller has no pod`, remedy }
}

const isStuck = ({ node, stoppedBy, missing }: ControllerState): boolean =>
  node === '' || stoppedBy !== undefined || Boolean(missing?.length)

const describeDeadNode = ({ pod, node }: ControllerState, namespace: string): Pick<Trouble, 'message' | 'remedy'> => ({
  message: `its node ${node} is lost, and Kubernetes usually replaces the pod after about 6 minutes`,
  remedy: `bring the node back. Or, once it is NotReady, replace the pod at once: kubectl -n ${namespace} delete pod ${pod} --wait=false`,
})

function whyNotLeading(
  { pod, node, stoppedBy, missing, healthPort }: ControllerState,
  namespace: string,
): Pick<Trouble, 'message' | 'remedy'> {
  if (stoppedBy !== undefined) return describeStop('controller', stoppedBy, { namespace, healthPort })
  if (node === '')
    return { message: 'it is not scheduled on a node', remedy: `read its events: kubectl -n ${namespace} describe pod ${pod}` }
  if (missing?.length) return describeUnready(missing)
  return {
    message: 'it does not renew the Lease',
    remedy: `read the reason in its log, for example that etcd is full: kubectl -n ${namespace} logs ${pod}. If that times out, its node ${node} is down. If the log says that it does not reach the API server, ${REACH_API_SERVER}`,
  }
}
