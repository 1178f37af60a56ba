/**
 * `clarion leave` removes Clarion's data, such as AddressClaims and the conditions of Services, before a change to another load
 * balancer. Services keep their IPs.
 */
import { type ClaimView, leaseName, OUR_CONDITIONS, type Outcome, type ServiceView } from '@clarion/core'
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
  /** The number of AddressClaims that stay, because they may belong to another installation. */
  readonly otherClaims: number
  /** One message for each removal that failed. Repeating the command retries them. */
  readonly failures: readonly string[]
}

export async function leaveCluster(connection: ClusterConnection, options: LeaveOptions): Promise<LeaveReport> {
  const { client, facts, namespace } = connection
  if (client === undefined) throw new CommandRefused('In a folder, delete .clarion instead.')
  const { lbClass, otherControllers } = await chooseInstallation(client, connection, options)
  const { services, claims: candidateClaims } = leftBehind(facts, lbClass)
  // A claim in cooldown or from a backup has no Service that shows its class. It is deleted only if no other installation exists.
  const keys = new Set(services.map(({ key }) => key))
  const isSurelyOurs = ({ holders }: ClaimView) => holders.some(({ service }) => keys.has(service))
  const claims = otherControllers.length === 0 ? candidateClaims : candidateClaims.filter(isSurelyOurs)
  const summary = `the annotation for backups and the conditions ${OUR_CONDITIONS.join(' and ')} from ${services.length} Services, and ${claims.length} AddressClaims`
  if (!options.yes) throw new CommandRefused(`This would remove ${summary}. Addresses stay. Repeat the command with --yes.`)
  const removals = new Map<string, () => Promise<Outcome>>()
  for (const service of services) removals.set(`Service ${service.key}`, () => cleanService(client, service))
  for (const claim of claims) removals.set(`AddressClaim of ${claim.address}`, () => dropClaim(client, claim))
  // Installations in one namespace share these objects. The "kept configuration" is the stored copy of the last valid one.
  if (!otherControllers.some((other) => other.namespace === namespace)) {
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

/**
 * Finds the load balancer class whose Services are to be cleaned, and the controllers of other classes. It refuses if a
 * controller of that class leads or has a pod in another namespace, or, without --force, leads in our own. Such a controller
 * would write everything again.
 */
async function chooseInstallation(
  client: ApiClient,
  { facts, installation }: ClusterConnection,
  { namespace, force, ...options }: LeaveOptions,
): Promise<{ readonly lbClass: string | undefined; readonly otherControllers: readonly Controller[] }> {
  const leases = await listLeases(client, force)
  const services = [...facts.services.values()]
  // After an uninstall no pod shows the class. But if the namespace has a single Lease, its name matches the class of its
  // Services.
  const [firstLease, secondLease] = leases.filter((lease) => lease.namespace === namespace)
  const serviceOfLease = secondLease
    ? undefined
    : services.find((service) => leaseName(service.loadBalancerClass ?? '') === firstLease?.lease)
  const isClassKnown = options.given.has('lbClass') || Boolean(installation?.programs.length)
  const lbClass = isClassKnown ? options.lbClass : serviceOfLease?.loadBalancerClass
  const ourLease = leaseName(lbClass ?? '')
  const isOther = (controller: Controller) => controller.namespace !== namespace || controller.lease !== ourLease
  const leaders = await findLeaders(client, force ? leases.filter(isOther) : leases)
  const ownLeader = force ? undefined : leaders.find((leader) => !isOther(leader))
  if (ownLeader)
    throw new CommandRefused(
      `The controller ${ownLeader.pod} leads, and would write everything again. Scale it to 0 first, or add --force.`,
    )
  const otherControllers = [...leaders, ...(await listControllerPods(client, force))].filter(isOther)
  const rival = otherControllers.find(({ lease }) => lease === ourLease)
  if (rival)
    throw new CommandRefused(
      `The controller ${rival.pod} in the namespace ${rival.namespace} manages the Services ${lbClass ? `of the class ${lbClass}` : 'without a class'}, so nothing was removed. Check --namespace and --lb-class. If that installation is abandoned, scale its controller to 0.`,
    )
  if (!isClassKnown && serviceOfLease === undefined) refuseIfClassIsNeeded(services, otherControllers, namespace)
  return { lbClass, otherControllers }
}

/**
 * Checks the assumption that the installation had no class. It is wrong if Clarion's leftover conditions are all on Services with
 * a class. Here the empty name stands for "no class".
 */
function refuseIfClassIsNeeded(
  services: readonly ServiceView[],
  otherControllers: readonly Controller[],
  namespace: string,
): void {
  const hasNoController = (name: string) => !otherControllers.some(({ lease }) => lease === leaseName(name))
  const withCondition = services.filter((service) => service.assignedCondition ?? service.announcedCondition)
  const abandonedClasses = new Set(withCondition.map((service) => service.loadBalancerClass ?? '').filter(hasNoController))
  if (abandonedClasses.size === 0 || abandonedClasses.has('')) return
  const choices = Array.from(abandonedClasses, (name) => toCommand(option('lb-class', name))).join(' or ')
  throw new CommandRefused(
    `Nothing in the namespace ${namespace} tells the class to clean. Add ${choices}, or --lb-class= for no class.`,
  )
}

export function renderLeave({ services, claims, otherClaims, failures }: LeaveReport): string {
  const others = otherClaims === 0 ? '' : `${otherClaims} AddressClaims stay, because they may belong to another installation.`
  const done = `Left: ${services} Services keep their addresses without Clarion’s conditions, ${claims} AddressClaims are deleted.\n${others}`
  const failureHeading = 'Not everything could be removed. Repeat the command to remove the rest:\n'
  return failures.length === 0 ? done : `${failureHeading}${failures.map((failure) => `  ${failure}\n`).join('')}`
}
