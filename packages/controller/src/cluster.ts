/** Connects the controller to its cluster: an API server with a leader election, or a folder of manifests. */
import { leaseName } from '@clarion/core'
import { openFolder } from '@clarion/folder'
import { CONTROLLER_KINDS, SPEAKER_LABELS } from '@clarion/kinds'
import {
  type ApiClient,
  type ApiLog,
  connectApi,
  leasePort,
  type MetricsReview,
  metricsReview,
  openApiCluster,
} from '@clarion/kube'
import { VERSION } from '@clarion/program'
import { StartRefused } from '@clarion/program/error-of'
import { type ControllerHost, createContext, type HostContext } from './context.ts'
import { type Leader, startLeader } from './leader/leader.ts'
import { countOpenWrites } from './leader/open-writes.ts'
import type { Program } from './program.ts'

/** The connection to the cluster. A folder of manifests has a lock in place of an election, and no users, so it lacks the optional members. */
interface Connection extends Pick<ControllerHost, 'cluster' | 'client' | 'wallNow'> {
  readonly lead?: Leader
  /** Asks the API server whether the bearer of this token may read the metrics. */
  readonly review?: (token: string) => Promise<MetricsReview>
  /** Stops leading and waits for the writes in progress. Then releases the Lease, unless an unanswered write may still be applied. */
  readonly releaseLease: () => Promise<void>
  /** Returns `LeaseNotReached` for the readiness probe after several requests for the Lease in a row have failed. */
  readonly checkLease: () => readonly string[]
}

/** Everything that the parts of the controller share: the process's flags, log and clock, and the connection. */
export type Context = Program & Connection & HostContext

/** Opens the cluster that the flags name. */
export async function connectCluster(program: Program): Promise<Context> {
  const { flags } = program
  if (flags.cluster.at === 'folder') return connectFolder(program, flags.cluster.path)
  const client = await connectApi({
    kubeconfig: flags.kubeconfig || undefined,
    env: process.env,
    userAgent: `clarion-controller/${VERSION}`,
  })
  return connectServer(program, client)
}

const commonOptions = ({ namespace, log }: Program) => ({
  writer: 'controller',
  namespace,
  speakerSelector: SPEAKER_LABELS,
  onLog: ({ level, msg, ...fields }: ApiLog) => log[level](msg, fields),
})

async function connectFolder(program: Program, path: string): Promise<Context> {
  const { flags } = program
  const cluster = await openFolder({ ...commonOptions(program), path })
  if (flags['webhook-mode'] === 'onlywebhook') throw new StartRefused('a folder has no webhooks: --webhook-mode onlywebhook')
  if (flags['mark-pods-of-lost-nodes']) throw new StartRefused('a folder has no pods to mark: --mark-pods-of-lost-nodes')
  const connection: Connection = { cluster, async releaseLease() {}, checkLease: () => [], wallNow: program.localNow }
  return createContext(flags, { ...program, ...connection })
}

/** Starts the election and the watches at an API server. The simulation calls it with a client of its own. */
export function connectServer(program: Program, client: ApiClient): Context {
  const { flags, namespace, identity, log, clock, localNow, random } = program
  const name = flags['webhook-mode'] === 'onlywebhook' ? WEBHOOKS_LEASE : leaseName(flags['lb-class'])
  let trouble: string | undefined
  const onTrouble = (error: string | undefined) => {
    trouble = error
    if (error === undefined) log.info('lease reached again', { op: 'leaderElection', lease: name })
    else log.warn('lease not reached', { op: 'leaderElection', lease: name, error })
  }
  const onWriteTrouble = (error: string | undefined) => {
    if (error === undefined) log.info('lease can be written again', { op: 'leaderElection', lease: name })
    else log.warn('cannot write the lease', { op: 'leaderElection', lease: name, error })
  }
  const onTakeTrouble = (error: string | undefined) => {
    if (error === undefined) log.info('lease can be taken again', { op: 'leaderElection', lease: name })
    else log.warn('cannot take the free lease', { op: 'leaderElection', lease: name, error, remedy: FREE_LEASE_REMEDY })
  }
  const leaseOptions = { namespace, name, wallNow: localNow, onTrouble, onWriteTrouble, onTakeTrouble }
  // A sibling shares the connection but has its own request queue, so a renewal never waits behind the allocator's writes.
  const leader = startLeader({
    requestLease: leasePort({ ...leaseOptions, client: client.sibling() }),
    me: identity,
    clock,
    random,
    onHolderChanged: (lease) => {
      const holder = lease === 'absent' ? '' : lease.holder
      log.info('lease seen', { op: 'leaderElection', lease: name, holder })
    },
  })
  // Cooldowns and reservations compare dates in objects, so they follow the API server's clock. The Lease gets this machine's time.
  const wallNow = () => client.serverNow()
  const cluster = openApiCluster({
    ...commonOptions(program),
    client,
    clock,
    random,
    wallNow,
    kinds: CONTROLLER_KINDS,
    gossipSecret: flags['ml-secret-name'] || undefined,
    backsUpServices: flags['backup-annotation'],
    podName: flags['pod-name'] || undefined,
    mayWrite: leader.whyNotWrite,
    isInTerm: leader.isInTerm,
    writeWithin: leader.writeWithin,
  })
  // The Lease is released only if no write can still be applied, so every effect of `cluster.perform` passes this counter.
  const writes = countOpenWrites((effect, isCurrent) => cluster.perform(effect, isCurrent), leader.writeWithin, clock)
  const connection: Connection = {
    cluster: { ...cluster, perform: writes.perform },
    lead: leader,
    review: metricsReview(client.sibling(), (error) => log.warn('token review failed', { op: 'metrics', error })),
    releaseLease: () => leader.stop(writes.settled),
    checkLease: () => (trouble === undefined ? [] : ['LeaseNotReached']),
    client,
    wallNow,
  }
  return createContext(flags, { ...program, ...connection })
}

/** Replicas with `--webhook-mode onlywebhook` elect the renewer of certificates by their own Lease, so they never block an allocator. */
const WEBHOOKS_LEASE = 'clarion-webhooks'

const FREE_LEASE_REMEDY =
  'check that etcd is not full, and that neither RBAC nor an admission webhook refuses or delays writes to Leases'
