/**
 * The verdicts that `explain`, `doctor` and the page show. Objects and speakers can prove that a Service fails. Only a connection can prove
 * that it works, and connect/judge-trial.ts judges those.
 */
import { countOf } from '@clarion/ui'
import { nameSome } from './cluster/speaker-answers.ts'
import { type Attempt, isAccepted, type Verdict } from './connect/trial.ts'
import { type Explanation, usesLayer2 } from './reports/explanation.ts'

const fails = (message: string): Verdict => ({ outcome: 'Fails', message })
const cannotTell = (message: string): Verdict => ({ outcome: 'CannotTell', message })

/** Judges a Service without a connection. `cause` is a trouble from which it suffers, such as one of the controller. */
export function judgeService(explanation: Omit<Explanation, 'verdict'>, cause?: string): Verdict {
  const { service, addresses, decision, announcement, bgp } = explanation
  if (addresses.length === 0)
    return fails(`${service} has no external IP: ${decision.no?.message ?? cause ?? 'the controller has not assigned one yet'}.`)
  if (decision.decision === 'NotOurs')
    return cannotTell(`Clarion does not handle ${service}: ${decision.no?.message ?? 'another program has assigned its IP'}.`)
  const ips = addresses.join(' and ')
  const untested = (state: string) => cannotTell(`${service} ${state}; to test a connection, run clarion explain with --connect.`)
  const nodes = nameSome([...new Set(announcement.owners.flatMap(({ node }) => node ?? []))])
  const isSeen = announcement.from !== 'computed' && announcement.no === null
  if (nodes !== '' && isSeen) return untested(`is announced at ${ips} by ${nodes}${cause === undefined ? '' : `, but ${cause}`}`)
  if (bgp?.no === null) return untested(`is announced at ${ips} by BGP`)
  const reason = cause ?? (usesLayer2(explanation) ? announcement.no : bgp?.no)?.message
  if (reason !== undefined) return fails(`${service} has ${ips}, but is not announced: ${reason}.`)
  return untested(nodes === '' ? `has ${ips}` : `should be announced at ${ips} by ${nodes}, but no speaker confirms it`)
}

/** A connection has the last word. None is opened to a Service that nobody announces. */
export function withConnection(explanation: Explanation, connection: Attempt = failUnannounced(explanation)): Explanation {
  return { ...explanation, verdict: connection.verdict, connection }
}

function failUnannounced({ service, verdict: known }: Explanation): Attempt {
  const verdict = known.outcome === 'Fails' ? known : fails(`Clarion announces no IP for ${service}.`)
  const words = { message: 'Clarion announces no IP for it', remedy: 'solve the problem above' }
  return { service, result: 'Failed', verdict, caveat: null, ports: [], place: null, ...words }
}

export interface InstallationSummary {
  readonly problems: number
  readonly down: readonly string[]
  /** The Services without pods whose workloads were not read. */
  readonly unjudged?: readonly string[]
  /** The number of announced Services. It is undefined if only this machine was checked. */
  readonly announced: number | undefined
  readonly connections: readonly Attempt[]
}

/** It says "No problem was found" only if no connection left a doubt. */
export function judgeInstallation({ problems, down, unjudged = [], announced, connections }: InstallationSummary): Verdict {
  const ofDown = down.length === 0 ? '' : `${countOf(down.length, 'Service is', 'Services are')} down: ${nameSome(down)}. `
  if (problems > 0) return fails(`${ofDown}${countOf(problems, 'problem was', 'problems were')} found.`)
  if (announced === undefined)
    return cannotTell('This node looks healthy, but that proves nothing about the cluster or its clients.')
  const worst =
    connections.find(({ verdict }) => verdict.outcome === 'Fails') ??
    connections.find(({ ports }) => !ports.every(isAccepted)) ??
    connections.find(({ verdict }) => verdict.outcome === 'CannotTell')
  if (worst !== undefined) return { ...worst.verdict, message: `Clarion itself looks healthy. ${worst.verdict.message}` }
  if (unjudged.length > 0)
    return cannotTell(`Clarion itself looks healthy, but cannot tell whether ${nameSome(unjudged)} should have pods.`)
  if (announced > 0 && connections.length === 0) return cannotTell('Clarion itself looks healthy, but no connection was tested.')
  if (announced === 0) return cannotTell('Clarion looks healthy. There is no announced Service to test.')
  const unproven = [...new Set(connections.flatMap(({ verdict }) => verdict.unproven ?? []))]
  return { outcome: 'Works', message: 'No problem was found.', unproven }
}
