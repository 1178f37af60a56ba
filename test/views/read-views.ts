/** Reads each view as its user does, and reduces it to what it says about Services, nodes and moves. */
import { readRoute, type View } from '@clarion/ui'
import { type OwnersEvent, trackEvents } from '../../packages/cli/src/commands/owners-watch.ts'
import { surveyAllocation } from '../../packages/cli/src/commands/ui/view/allocation.ts'
import { buildView } from '../../packages/cli/src/commands/ui/view/build-view.ts'
import { describeSubject } from '../../packages/cli/src/commands/ui/view/details.ts'
import { tabulateServices } from '../../packages/cli/src/commands/ui/view/services.ts'
import { surveyCluster } from '../../packages/cli/src/commands/ui/view/survey.ts'
import { commandsAt } from '../../packages/cli/src/output/shell.ts'
import { runChecks } from '../../packages/diagnosis/src/checks/run-checks.ts'
import { readStates } from '../../packages/diagnosis/src/cluster/speaker-answers.ts'
import { joinEvidence, NOT_INSPECTED } from '../../packages/diagnosis/src/evidence/evidence.ts'
import { surveyOnce } from '../../packages/diagnosis/src/evidence/survey.ts'
import { explainService } from '../../packages/diagnosis/src/explain/explain-service.ts'
import { followSpeakers } from '../../packages/diagnosis/src/feed/follow-speakers.ts'
import type { Move } from '../../packages/diagnosis/src/feed/report.ts'
import { ownerReports } from '../../packages/diagnosis/src/reports/owners.ts'
import type { Stage } from './stage.ts'

/** What one view says. A field is missing if the view does not show it. */
export interface Story {
  readonly view: string
  /** The nodes that get the traffic of each Service. */
  readonly owners?: ReadonlyMap<string, readonly string[]>
  /** The Services that it calls not announced. */
  readonly unannounced?: readonly string[]
  readonly lost?: readonly string[]
  /** The nodes that it presents as able to take a Service over. */
  readonly standbys?: readonly string[]
  /** It says that it does not know which nodes the clients reach. */
  readonly isUnsure?: boolean
  readonly moves?: readonly Move[]
  readonly page?: View
}

const GATHER_MS = 200

const namesIn = (text = ''): readonly string[] => text.match(/\bn\d\b/g) ?? []
const admitsDoubt = (texts: readonly string[]): boolean =>
  texts.some((text) => /not known which nodes the clients reach/.test(text))
const distinct = (names: readonly string[]): readonly string[] => [...new Set(names)].sort()

type Row = { readonly node: string | null; readonly standsInFor?: string | null | undefined }
const nodesOf = (rows: readonly Row[]): readonly string[] =>
  distinct(rows.flatMap(({ node, standsInFor }) => standsInFor ?? node ?? []))

const ownersOf = (rows: readonly (Row & { readonly service: string })[]): ReadonlyMap<string, readonly string[]> =>
  new Map(
    Array.from(
      Map.groupBy(rows, ({ service }) => service),
      ([service, own]) => [service, nodesOf(own)],
    ),
  )

/** Runs `clarion ui` and `owners --watch` from now on. They share one feed here. */
export function follow({ connection, clock }: Stage, name: string) {
  const findEvents = trackEvents()
  const printed: OwnersEvent[] = []
  const print = (): void => void printed.push(...findEvents(feed.report(), [], new Date(clock.now()).toISOString()))
  let cancelPrint: (() => void) | undefined
  function onChange(): void {
    cancelPrint ??= clock.after(GATHER_MS, () => {
      cancelPrint = undefined
      print()
    })
  }
  const feed = followSpeakers(connection, { onChange, clock, wallNow: clock.now })

  function readWatch(): Story {
    print()
    const addresses = new Map(printed.flatMap((event) => (event.type === 'address' ? [[event.address, event.owners]] : [])))
    const nodes = new Map(printed.flatMap((event) => (event.type === 'node' ? [[event.node, event.lost]] : [])))
    const lost = [...nodes].flatMap(([node, isLost]) => (isLost ? node : []))
    const moves = new Map(printed.flatMap((event) => (event.type === 'move' ? [[event.id, event]] : [])))
    const notes = new Map(
      printed.flatMap((event) => (event.type === 'note' ? [[event.note.replace(/: .*/s, ''), event.over]] : [])),
    )
    const isUnsure = admitsDoubt([...notes].flatMap(([note, isOver]) => (isOver ? [] : note)))
    const owners = ownersOf([...addresses.values()].flat())
    return { view: `${name} owners --watch`, owners, lost, isUnsure, moves: [...moves.values()] }
  }

  let lastStates = NOT_INSPECTED.states
  async function readPage(): Promise<readonly Story[]> {
    const report = feed.report()
    const { states, silent } = readStates(await connection.ask('/state'))
    // As in `inspectAgain`, the last states stay while no speaker answers.
    if (states.length > 0 || silent.length === 0) lastStates = states
    const inspection = { ...NOT_INSPECTED, states: lastStates, silent }
    const survey = { ...surveyCluster(connection, surveyAllocation(connection), report), inspection }
    const page = buildView(survey, undefined, clock.now())
    const rows = tabulateServices(readRoute(''), survey).rows.map((row) => [row[0]?.text ?? '', row.at(-1)?.text] as const)
    const onCards = page.nodes.flatMap(({ name: node, rows }) =>
      rows.flatMap(({ services }) => services.map((service) => ({ node, service }))),
    )
    const dialogs = await Promise.all(
      rows.map(async ([key]) => {
        const { tables, notes } = await describeSubject({ kind: 'service', name: key }, survey, commandsAt({ given: new Set() }))
        const read = (title: string) => tables.find((table) => table.title.startsWith(title))?.rows ?? []
        const owners = read('Announced by').flatMap(
          ([, node, how]) => /speaker of (n\d) restarts/.exec(how?.text ?? '')?.[1] ?? namesIn(node?.text),
        )
        const standbys = read('Who may').flatMap(([node, role]) => (role?.text.startsWith('standby') ? namesIn(node?.text) : []))
        return { key, owners: distinct(owners), standbys, notes }
      }),
    )
    return [
      {
        view: `${name} page`,
        owners: new Map(rows.map(([key, node]) => [key, distinct(namesIn(node))])),
        unannounced: rows.flatMap(([key, node]) => (node === 'not announced' ? key : [])),
        lost: page.nodes.flatMap((node) => (node.isLost ? node.name : [])),
        isUnsure: admitsDoubt([page.verdict.title, page.verdict.more]),
        moves: report.moves,
        page,
      },
      // A card has room for only a few addresses if there are more than three nodes.
      ...(page.nodes.length > 3 ? [] : [{ view: `${name} page’s cards`, owners: ownersOf(onCards) }]),
      {
        view: `${name} page’s dialogs`,
        owners: new Map(dialogs.map(({ key, owners }) => [key, owners])),
        isUnsure: dialogs.every(({ notes }) => admitsDoubt(notes)),
        standbys: dialogs.flatMap(({ standbys }) => standbys),
      },
    ]
  }

  return {
    read: async (): Promise<readonly Story[]> => [readWatch(), ...(await readPage())],
    close(): void {
      cancelPrint?.()
      feed.close()
    },
  }
}

/** Runs `owners`, `explain` and `doctor`, without their probes of the network. */
export async function runCommands({ connection, clock }: Stage): Promise<readonly Story[]> {
  const at = new Date(clock.now()).toISOString()
  const answers = readStates(await connection.ask('/state'))
  const evidence = joinEvidence(
    surveyOnce(connection, answers.states, () => true),
    { ...NOT_INSPECTED, ...answers },
  )
  const findings = runChecks(evidence)
  const subjectsOf = (wanted: string) => findings.flatMap(({ kind, name = '' }) => (kind === wanted ? name : []))
  const { owners, notes } = await ownerReports(connection, at)
  const explanations = await Promise.all(
    Array.from(connection.facts.services.keys(), (key) => explainService(key, connection, at, { known: evidence })),
  )
  const isStandby = (standing: string): boolean => standing === 'NotOwner' || standing === 'Returning'
  return [
    {
      view: 'owners',
      owners: ownersOf(owners),
      isUnsure: admitsDoubt(notes),
      lost: notes.flatMap((note) => /^(n\d) is lost$/.exec(note)?.[1] ?? []),
    },
    {
      view: 'doctor',
      unannounced: subjectsOf('unanswered'),
      lost: subjectsOf('lost'),
      isUnsure: admitsDoubt(findings.map(({ message }) => message)),
    },
    {
      view: 'explain',
      isUnsure: explanations.every(({ announcement }) => admitsDoubt(announcement.notes)),
      owners: new Map(
        explanations.map(({ service, announcement: { from, owners } }) => [service, from === 'computed' ? [] : nodesOf(owners)]),
      ),
      standbys: explanations.flatMap(({ announcement }) =>
        announcement.candidates.flatMap(({ node, standing }) => (isStandby(standing) ? node : [])),
      ),
    },
  ]
}
