/** The checks of `doctor` need more than the page follows: workloads, other programs, and the speakers' full states. They are read again and again. */

import { isDeepStrictEqual } from 'node:util'
import {
  askControllers,
  examineSettings,
  findDeadNodes,
  findInstallation,
  findWantedNodes,
  isProblem,
  listLost,
  reachPorts,
  readNeighbours,
  readStates,
  readWorkloads,
} from '@clarion/diagnosis'
import type { Clock } from '@clarion/program'
import type { CommonOptions } from '../../options.ts'
import type { Inspection, Survey } from './view/survey.ts'

const FIRST_PAUSE_MS = 2_000
const LONGEST_PAUSE_MS = 30_000
/** A run asks up to a hundred speakers, so the pauses grow quickly. */
const GROWTH = 4

export async function inspectCluster({ connection, services, speakers }: Survey, options: CommonOptions): Promise<Inspection> {
  const { client, facts, settings } = connection
  const installation = client && (await findInstallation(client, { ...options, ...settings }))
  const lost = listLost(speakers.nodes)
  const { ask } = reachPorts(() => connection.speakers().filter(({ from }) => !lost.includes(from)))
  const [{ states }, controllers, neighbours, workloads, deadNodes] = await Promise.all([
    ask('/state').then(readStates),
    askControllers({ ...connection, ...(installation && { installation }) }),
    readNeighbours(connection),
    readWorkloads(services.idle, client),
    findDeadNodes(facts, lost),
  ])
  const wantedNodes = neighbours && findWantedNodes(connection, neighbours, settings)
  const problems = (await examineSettings(connection, neighbours, states, settings)).filter(isProblem)
  return { states, ...(installation && { controllers }), neighbours, workloads, deadNodes, wantedNodes, problems }
}

export interface Repeating {
  /** Runs the work soon, and then often again, if `subject` differs from that of the last call. */
  notice(subject: unknown): void
  end(): void
}

/** Runs `work` now, and then with pauses that grow to 30 s. Only one runs at a time. */
export function repeatCalmly(work: () => Promise<void>, clock: Clock): Repeating {
  let last: unknown
  let pauseMs = FIRST_PAUSE_MS
  let isEnded = false
  let cancel: (() => void) | undefined

  async function run(): Promise<void> {
    cancel = undefined
    await work()
    if (isEnded) return
    cancel = clock.after(pauseMs, run)
    pauseMs = Math.min(GROWTH * pauseMs, LONGEST_PAUSE_MS)
  }

  cancel = clock.after(0, run)
  return {
    notice(subject) {
      if (isDeepStrictEqual(subject, last)) return
      last = subject
      const isLongPause = cancel !== undefined && pauseMs > GROWTH * FIRST_PAUSE_MS
      pauseMs = FIRST_PAUSE_MS
      if (!isLongPause) return
      cancel?.()
      cancel = clock.after(0, run)
    },
    end() {
      isEnded = true
      cancel?.()
    },
  }
}
