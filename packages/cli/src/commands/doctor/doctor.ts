/** `clarion doctor` runs the checks that are possible from this machine. `-o wide` prints all findings. */

import {
  type ClusterConnection,
  connectCluster,
  type Examination,
  examineInstallation,
  isProblem,
  nameSome,
  note,
  TrialMemory,
} from '@clarion/diagnosis'
import { type Ip, parseIp } from '@clarion/inet'
import { BGP_KINDS } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import type { ConnectOptions } from '../../options.ts'
import { commandsAt } from '../../output/shell.ts'
import { repeatUntilHealthy } from './repeat.ts'

export interface DoctorOptions extends ConnectOptions {
  /** How long to repeat the checks until the installation is healthy, in milliseconds. */
  readonly wait?: number
}

export function runDoctor(
  ipArguments: readonly string[],
  options: DoctorOptions,
  warn: (text: string) => void,
  showProgress: (line: string) => void,
): Promise<Examination> {
  const named = ipArguments.map(parseIpArgument)
  // The rounds of --wait share their memory of earlier connection tests.
  const memory = new TrialMemory()
  const onProgress = (done: number, total: number) => showProgress(done === total ? '' : `Tested ${done} of ${total} Services`)
  return repeatUntilHealthy(options.wait ?? 0, warn, async (isLastRound) => {
    const connection = await connectCluster(options, { also: [...BGP_KINDS, 'ConfigurationState'], mayBeForbidden: true })
    const whenToConnect = isLastRound ? 'always' : 'if healthy'
    const connects = options.connect ? whenToConnect : 'never'
    const examination = await examineInstallation(connection, { named, connects, memory, onProgress }).finally(connection.close)
    const scope = options.given.has('namespace') ? [{ check: 'cluster', ...note(describeScope(connection)) }] : []
    // Suggested commands get options such as --context before rendering, because their length decides how the lines are wrapped.
    const { aimAll } = commandsAt({ ...options, ...connection.settings })
    const result = aimAll({ ...examination, findings: [...scope, ...examination.findings] })
    return { result, obstacle: result.findings.find(isProblem)?.message ?? describeStarting(connection, examination) }
  })
}

/**
 * Returns a reason for `--wait` to go on although no check has failed: speakers are still starting, or the check of the
 * heartbeats between them has a note.
 */
function describeStarting({ facts }: ClusterConnection, { findings }: Examination): string | undefined {
  const nodes = [...facts.speakers.values()].filter(({ state }) => state === 'starting').map(({ node }) => node)
  if (nodes.length > 0) return `speakers are starting on ${nameSome(nodes)}`
  return findings.find(({ check, level }) => check === 'heartbeats' && level === 'note')?.message
}

function describeScope({ facts, namespace, settings: { serviceNamespace: checkedNamespace } }: ClusterConnection): string {
  if (checkedNamespace === undefined)
    return `${namespace} is taken as Clarion’s namespace, and the Services of all namespaces are checked`
  const isEmpty = !facts.services.values().some((service) => service.namespace === checkedNamespace)
  return `only the Services in the namespace ${checkedNamespace} are checked${isEmpty ? ', and it has none of type LoadBalancer' : ''}`
}

function parseIpArgument(text: string): Ip {
  const ip = parseIp(text)
  if (ip === undefined) throw new CommandRefused(`${JSON.stringify(text)} is not an IP address.`)
  return ip
}
