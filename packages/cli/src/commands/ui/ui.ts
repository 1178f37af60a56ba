/**
 * `clarion ui` serves the web UI. This example shows how a change reaches the browser when node n1 loses power:
 *
 *     feed/follow-speakers.ts   hears from n2 that it has taken the addresses of n1
 *     view-stream.ts            gathers changes for a moment, and asks for a new view
 *     inspection.ts             finds that n1 shows no sign of life, among the checks that the page shares with `doctor`
 *     view/survey.ts            joins the speakers' report with the facts and the controller's decisions
 *     view/build-view.ts        writes "Node n1 is lost", and "Came from n1" on the card of n2
 *     view-stream.ts            sends the changed fields to each page that server.ts has admitted
 */
import type { Change } from '@clarion/cluster'
import { followCluster, followSpeakers, type Inspection } from '@clarion/diagnosis'
import { backgroundClock, CommandRefused, collectWhenCalm, mainHeap, openBrowser, systemClock } from '@clarion/program'
import { fragmentOf, pageFiles, readRoute } from '@clarion/ui'
import type { CommonOptions } from '../../options.ts'
import { commandsAt } from '../../output/shell.ts'
import { inspectAgain, type Repeating, repeatWithBackoff } from './inspection.ts'
import { servePage } from './server.ts'
import { type Allocation, affectsAllocation, surveyAllocation } from './view/allocation.ts'
import { buildView } from './view/build-view.ts'
import { describeSubject } from './view/details.ts'
import { findSubjects } from './view/search.ts'
import { tabulateServices } from './view/services.ts'
import { type Survey, surveyCluster } from './view/survey.ts'
import { createViewStream } from './view-stream.ts'

export interface UiOptions extends CommonOptions {
  readonly port?: number
  readonly open: boolean
  readonly view?: string
}

/** Serves the page until SIGINT or SIGTERM. */
export async function runUi(options: UiOptions, print: (text: string) => void): Promise<void> {
  // `allocation` and `survey` are caches: a change clears them, and getSurvey computes them again on demand.
  let allocation: Allocation | undefined
  let survey: Survey | undefined
  let inspection: Inspection | undefined
  let inspections: Repeating | undefined
  const getSurvey = (): Survey => {
    allocation ??= surveyAllocation(connection)
    survey ??= surveyCluster(connection, allocation, feed.report())
    return { ...survey, inspection }
  }
  const invalidate = (change?: Change): void => {
    if (change !== undefined && affectsAllocation(change)) allocation = undefined
    survey = undefined
    stream.refresh()
  }
  const inspect = async (): Promise<void> => {
    if (connection.whyUnreachable !== undefined) return
    // The inspection is refused if, for example, a second installation has appeared. The UI then says that some checks have not
    // run.
    inspection = await inspectAgain(getSurvey(), options).catch((error: unknown) => {
      if (!(error instanceof CommandRefused)) throw error
      return undefined
    })
    stream.refresh()
  }
  const stream = createViewStream((lastView) => {
    const view = buildView(getSurvey(), lastView, Date.now())
    inspections ??= repeatWithBackoff(inspect, backgroundClock)
    // A new verdict, or a change among the Services without ready pods, triggers an early inspection.
    inspections.notice([view.verdict.title, view.verdict.level, getSurvey().services.idle.map(({ key }) => key)])
    // Suggested commands get --context and the like. A view that is reused while the cluster is unreachable has these options
    // already.
    if (view.needs === lastView?.needs) return view
    return { ...view, ...commands.aimAll({ needs: view.needs, verdict: view.verdict }), command: commands.clarion('ui') }
  }, systemClock)
  const connection = await followCluster(options, invalidate)
  const commands = commandsAt({ ...options, ...connection.settings })
  const feed = followSpeakers(connection, { onChange: invalidate })
  collectWhenCalm(mainHeap(), backgroundClock)
  try {
    await feed.ready
    const server = await servePage(options.port ?? 0, {
      files: pageFiles(),
      follow: stream.follow,
      find: (text) => findSubjects(text, getSurvey()),
      listServices: (route) => tabulateServices(route, getSurvey()),
      describe: (subject, page) => describeSubject(subject, getSurvey(), commands, page),
    })
    const stopped = new Promise((stop) => process.once('SIGINT', stop).once('SIGTERM', stop))
    const fragment = options.view === undefined ? '' : fragmentOf(readRoute(options.view))
    print(
      `The page is at ${server.address}${fragment}\nIf no page opens, paste this address into your browser. Keep it to yourself. Ctrl-C ends the command.\n`,
    )
    if (options.open)
      openBrowser(server.address + fragment, () => print('No browser could be started: open the address yourself.\n'))
    await stopped
    stream.end()
    server.close()
  } finally {
    inspections?.end()
    feed.close()
    connection.close()
  }
}
