/** Removes Clarion's changes from a cluster, except for the addresses: for a move to MetalLB, or to another load balancer. */
import { type ClaimView, leaseName, OUR_CONDITIONS, type Outcome } from '@clarion/core'
import { type ClusterConnection, mapInBatches } from '@clarion/diagnosis'
import { type ApiClient, cleanService, dropBgpStatuses, dropClaim, dropKeptConfig, leftBehind } from '@clarion/kube'
import { CommandRefused } from '@clarion/program'
import type { CommonOptions } from '../../options.ts'
import { option, toCommand } from '../../output/shell.ts'
import { type Controller, findLeaders, listControllerPods, listLeases } from './controllers.ts'

export interface LeaveOptions extends CommonOptions {
  readonly yes: boolean
  readonly force: boolean
}

export interface LeaveReport {
  readonly services: number
  readonly claims: number
  /** These claims stay, because they may belong to another installation. */
  readonly otherClaims: number
  /** The failed removals; another `leave` does the rest. */
  readonly failures: readonly string[]
}

export async function leaveCluster(connection: ClusterConnection, options: LeaveOptions): Promise<LeaveReport> {
  const { client, facts, namespace } = connection
  if (client === undefined) throw new CommandRefused('In a folder, delete .clarion instead.')
  const { lbClass, others } = await chooseInstallation(client, connection, options)
  const { services, claims: unowned } = leftBehind(facts, lbClass)
  // A claim in cool-down or from a backup has no Service that would tell its class.
  const keys = new Set(services.map(({ key }) => key))
  const isSurelyOurs = ({ holders }: ClaimView) => holders.some(({ service }) => keys.has(service))
  const claims = others.length === 0 ? unowned : unowned.filter(isSurelyOurs)
  const what = `the annotation for backups and the conditions ${OUR_CONDITIONS.join(' and ')} from ${services.length} Services, and ${claims.length} AddressClaims`
  if (!options.yes) throw new CommandRefused(`This would remove ${what}. Addresses stay. Repeat the command with --yes.`)
  const removals = new Map<string, () => Promise<Outcome>>()
  for (const view of services) removals.set(`Service ${view.key}`, () => cleanService(client, view))
  for (const claim of claims) removals.set(`AddressClaim of ${claim.address}`, () => dropClaim(client, claim))
  if (!others.some((other) => other.namespace === namespace)) {
    removals.set('the kept configuration', () => dropKeptConfig(client, namespace))
    removals.set('the ServiceBGPStatus objects', () => dropBgpStatuses(client, namespace))
  }
  const failures = await mapInBatches([...removals], async ([name, remove]) => {
    const outcome = await remove()
    return outcome.done ? [] : `${name}: ${outcome.why}: ${outcome.message}`
  })
  const otherClaims = facts.claims.size - claims.length
  return { services: services.length, claims: claims.length, otherClaims, failures: failures.flat() }
}

/** Returns the class to clean, and the living controllers of other classes. It refuses if a controller would write everything again. */
async function chooseInstallation(
  client: ApiClient,
  { facts, installation }: ClusterConnection,
  { namespace, force, ...options }: LeaveOptions,
): Promise<{ readonly lbClass: string | undefined; readonly others: readonly Controller[] }> {
  const leases = await listLeases(client, force)
  const views = [...facts.services.values()]
  // When the pods are gone, the name of their Lease still tells the class.
  const [only, second] = leases.filter((lease) => lease.namespace === namespace)
  const byLease = second ? undefined : views.find((view) => leaseName(view.loadBalancerClass ?? '') === only?.lease)
  const isClassKnown = options.given.has('lbClass') || Boolean(installation?.programs.length)
  const lbClass = isClassKnown ? options.lbClass : byLease?.loadBalancerClass
  const ourLease = leaseName(lbClass ?? '')
  const isOther = (controller: Controller) => controller.namespace !== namespace || controller.lease !== ourLease
  const leaders = await findLeaders(client, force ? leases.filter(isOther) : leases)
  const own = force ? undefined : leaders.find((leader) => !isOther(leader))
  if (own)
    throw new CommandRefused(
      `The controller ${own.pod} leads, and would write everything again. Scale it to 0 first, or add --force.`,
    )
  const others = [...leaders, ...(await listControllerPods(client, force))].filter(isOther)
  const rival = others.find(({ lease }) => lease === ourLease)
  if (rival)
    throw new CommandRefused(
      `The controller ${rival.pod} in the namespace ${rival.namespace} manages the Services ${lbClass ? `of the class ${lbClass}` : 'without a class'}, so nothing was removed. Check --namespace and --lb-class. If that installation is abandoned, scale its controller to 0.`,
    )
  const isDeserted = (name: string) => !others.some(({ lease }) => lease === leaseName(name))
  const withCondition = views.filter((view) => view.assignedCondition ?? view.announcedCondition)
  const marked = new Set(withCondition.map((view) => view.loadBalancerClass ?? '').filter(isDeserted))
  if (isClassKnown || byLease || marked.size === 0 || marked.has('')) return { lbClass, others }
  const choices = Array.from(marked, (name) => toCommand(option('lb-class', name))).join(' or ')
  throw new CommandRefused(
    `Nothing in the namespace ${namespace} tells the class to clean. Add ${choices}, or --lb-class= for no class.`,
  )
}

export function renderLeave({ services, claims, otherClaims, failures }: LeaveReport): string {
  const others = otherClaims === 0 ? '' : `${otherClaims} AddressClaims stay, because they may belong to another installation.`
  const done = `Left: ${services} Services keep their addresses without Clarion’s conditions, ${claims} AddressClaims are deleted.\n${others}`
  const mostly = 'Not everything could be removed. Repeat the command to remove the rest:\n'
  return failures.length === 0 ? done : `${mostly}${failures.map((failure) => `  ${failure}\n`).join('')}`
}
