/**
 * Reports the nodes whose heartbeats have stopped, so that the controller can mark their pods.
 *
 * It runs only with `--report-lost-nodes`, and writes to this node's ConfigurationState.
 */
import { hash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { findLostNodes, type LostReport, NO_LOST_REPORT } from '@clarion/core'
import type { FromWorker } from '../protocol.ts'
import type { AnnouncerOptions } from './announcer.ts'
import type { NodeReport } from './node-report.ts'

type HeardMessage = Extract<FromWorker, { readonly type: 'verdict' | 'counters' }>
type LostNodesOptions = Pick<AnnouncerOptions, 'node' | 'cluster' | 'clock' | 'log'>

/** Orders the speakers for a lost node, so that they agree on which of them report it. */
const rank = (reporter: string, lost: string): string => hash('sha256', `${reporter}#${lost}`)

/**
 * Returns a handler that updates the report from the list of heard nodes. A `verdict` message brings that list at once. The `counters`
 * bring it every second, which also covers a node that the worker had forgotten, and that returns without a verdict.
 */
export function createLostNodesReporter(
  { node: self, cluster: { facts }, clock, log }: LostNodesOptions,
  nodeReport: NodeReport,
): (message: HeardMessage) => void {
  let last: LostReport = NO_LOST_REPORT
  return (message) => {
    const { heardNodes: heard } = message.type === 'verdict' ? message : message.counters
    if (heard === undefined) return
    const speakers = new Set(facts.speakers.values().map(({ node }) => node))
    const heardAt = new Map([...last.heardAt].filter(([node]) => facts.nodes.has(node)))
    const isNotReady = (node: string): boolean => facts.nodes.get(node)?.notReady === true
    const report = findLostNodes({ self, speakers, isNotReady, heard, rank, now: clock.now() }, { ...last, heardAt })
    if (!isDeepStrictEqual(report.lost, last.lost)) {
      log.info('lost nodes reported', { nodes: report.lost })
      void nodeReport.write({ lostNodes: report.lost })
    }
    last = report
  }
}
