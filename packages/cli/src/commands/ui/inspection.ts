/**
 * Polls the data that the checks of `doctor` need, but that the web UI does not watch: workloads, other programs, and the
 * speakers' full states. One such reading is an "inspection".
 */

import { isDeepStrictEqual } from 'node:util'
import { type Inspection, inspectCluster, listLost, locateInstallation, reachPorts, readStates } from '@clarion/diagnosis'
import type { Clock } from '@clarion/program'
import type { CommonOptions } from '../../options.ts'
import type { Survey } from './view/survey.ts'

const FIRST_PAUSE_MS = 2_000
const MAX_PAUSE_MS = 30_000
/** The pauses grow quickly, because each inspection queries up to a hundred speakers. */
const BACKOFF_FACTOR = 4

/** Makes one inspection. It looks up the installation again, because its pods may have changed since `clarion ui` started. */
export async function inspectAgain(survey: Survey, options: CommonOptions): Promise<Inspection> {
  const { connection, speakers } = survey
  const locateOptions = { ...options, ...connection.settings, acceptsServiceNamespace: false }
  const installation = connection.client && (await locateInstallation(connection.client, locateOptions)).installation
  const lostNodes = listLost(speakers.nodes)
  const { ask } = reachPorts(() => connection.speakers().filter(({ from }) => !lostNodes.includes(from)))
  const { states, silent } = readStates(await ask('/state'))
  // If no speaker answers, the faults in their last answers stay on the page, because silence is no recovery.
  const lastStates = states.length === 0 && silent.length > 0 ? (survey.inspection?.states ?? []) : states
  return inspectCluster(
    { ...survey, connection: { ...connection, ...(installation && { installation }) } },
    { states: lastStates, silent },
  )
}

export interface Repeating {
  /** If `subject` differs from that of the last call, resets the backoff, and cuts a long pause short. */
  notice(subject: unknown): void
  end(): void
}

/** Runs `work` now, and then with pauses that grow to 30 s. Runs never overlap. */
export function repeatWithBackoff(work: () => Promise<void>, clock: Clock): Repeating {
  let lastSubject: unknown
  let pauseMs = FIRST_PAUSE_MS
  let isEnded = false
  let cancelTimer: (() => void) | undefined

  async function run(): Promise<void> {
    cancelTimer = undefined
    await work()
    if (isEnded) return
    cancelTimer = clock.after(pauseMs, run)
    pauseMs = Math.min(BACKOFF_FACTOR * pauseMs, MAX_PAUSE_MS)
  }

  cancelTimer = clock.after(0, run)
  return {
    notice(subject) {
      if (isDeepStrictEqual(subject, lastSubject)) return
      lastSubject = subject
      // `pauseMs` is already the next pause, so this is true if the running pause is longer than the first one.
      const isLongPause = cancelTimer !== undefined && pauseMs > BACKOFF_FACTOR * FIRST_PAUSE_MS
      pauseMs = FIRST_PAUSE_MS
      if (!isLongPause) return
      cancelTimer?.()
      cancelTimer = clock.after(0, run)
    },
    end() {
      isEnded = true
      cancelTimer?.()
    },
  }
}
