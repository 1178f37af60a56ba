/** Removes Clarion's changes from a cluster, except for the addresses: for a move to MetalLB, or to another load balancer. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type LeaseView, leaseName, OUR_CONDITIONS, type Outcome } from '@clarion/core'
import type { ClusterConnection } from '@clarion/diagnosis'
import { type ApiClient, cleanService, dropBgpStatuses, dropClaim, dropKeptConfig, leasePort, leftBehind } from '@clarion/kube'
import { CommandRefused } from '@clarion/program'
import type { CommonOptions } from '../options.ts'

export interface LeaveOptions extends CommonOptions {
  readonly yes: boolean
  readonly force: boolean
}

export interface LeaveReport {
  readonly services: number
  readonly claims: number
  /** The failed removals; another `leave` does the rest. */
  readonly failures: readonly string[]
}

const AT_ONCE = 16
const LEASE_WITHIN = 5_000 // ms

export async function leaveCluster(connection: ClusterConnection, options: LeaveOptions): Promise<LeaveReport> {
  const { client } = connection
  if (client === undefined) throw new CommandRefused('In a folder, delete .clarion instead.')
  const { services, claims } = leftBehind(connection.facts, options.lbClass)
  if (!options.force) await mustBeUnled(client, connection.lease, options)
  const what = `the annotation for backups and the conditions ${OUR_CONDITIONS.join(' and ')} from ${services.length} Services, and ${claims.length} AddressClaims`
  if (!options.yes) throw new CommandRefused(`This would remove ${what}. Addresses stay. Repeat the command with --yes.`)
  const failures = [
    ...(await all(
      services,
      (view) => cleanService(client, view),
      ({ key }) => `Service ${key}`,
    )),
    ...(await all(
      claims,
      (claim) => dropClaim(client, claim),
      ({ address }) => `AddressClaim of ${address}`,
    )),
    ...(await all(
      [options.namespace],
      (namespace) => dropKeptConfig(client, namespace),
      () => 'the kept configuration',
    )),
    ...(await all(
      [options.namespace],
      (namespace) => dropBgpStatuses(client, namespace),
      () => 'the ServiceBGPStatus objects',
    )),
  ]
  return { services: services.length, claims: claims.length, failures }
}

/** A running controller would write everything again. A dead one leaves its name in the Lease, and does not renew it. */
async function mustBeUnled(
  client: ApiClient,
  lease: ClusterConnection['lease'],
  { namespace, lbClass }: CommonOptions,
): Promise<void> {
  if (lease === undefined) throw new CommandRefused('The Lease of the controller cannot be read. To continue, add --force.')
  if (lease === 'absent' || lease.holder === '') return
  const requestLease = leasePort({ client, namespace, name: leaseName(lbClass ?? ''), wallNow: Date.now, onTrouble() {} })
  await sleep(lease.seconds * 1_000)
  const answer = await requestLease({ do: 'read' }, LEASE_WITHIN)
  const now: LeaseView | 'absent' | undefined = 'lease' in answer ? answer.lease : undefined
  if (now === 'absent' || now?.holder === '' || now?.version === lease.version) return
  const who = lease.holder.split('_')[0]
  throw new CommandRefused(`The controller ${who} leads, and would write everything again. Scale it to 0 first, or add --force.`)
}

async function all<T>(
  items: readonly T[],
  work: (item: T) => Promise<Outcome>,
  name: (item: T) => string,
): Promise<readonly string[]> {
  const failures: string[] = []
  for (let i = 0; i < items.length; i += AT_ONCE) {
    const outcomes = items.slice(i, i + AT_ONCE).map(async (item) => {
      const outcome = await work(item)
      if (!outcome.done) failures.push(`${name(item)}: ${outcome.why}: ${outcome.message}`)
    })
    await Promise.all(outcomes)
  }
  return failures
}

export function renderLeave({ services, claims, failures }: LeaveReport): string {
  const done = `Left: ${services} Services keep their addresses without Clarion’s conditions, ${claims} AddressClaims are deleted.\n`
  const mostly = 'Not everything could be removed. Repeat the command to remove the rest:\n'
  return failures.length === 0 ? done : `${mostly}${failures.map((failure) => `  ${failure}\n`).join('')}`
}
