/** The report of `clarion restore`, and its rendering as text. A "move" gives a Service another IP (plan-moves.ts). */

import { nameSome } from '@clarion/diagnosis'
import { table } from '../../output/table.ts'
import type { MovePlan, ServiceMove } from './plan-moves.ts'
import type { AddressPrediction } from './predict-restore.ts'
import type { SideEffect } from './side-effects.ts'
import type { Interruption } from './withdraw-moves.ts'

export interface RestoredObject {
  readonly kind: string
  readonly name: string
  /**
   * - Differs: the object exists with another spec, and is not changed.
   * - Skipped: nothing needs it, or it is a pool and the cluster has refused a claim or a reservation.
   * - LeftOut: it would make the configuration invalid, or it is a claim whose address belongs to others by now.
   */
  readonly result: 'Created' | 'Exists' | 'Differs' | 'Skipped' | 'LeftOut' | 'Refused'
  readonly message: string | null
  /** The warnings of the API server and its webhooks. */
  readonly warnings: readonly string[]
}

export interface RestoreReport {
  readonly dryRun: boolean
  readonly objects: readonly RestoredObject[]
  readonly addresses: readonly AddressPrediction[]
  /** The moves that were made, or that `moveCommand` would make. */
  readonly moves: readonly ServiceMove[]
  readonly sideEffects: readonly SideEffect[]
  /** The state of the moves if Ctrl-C has interrupted them, and otherwise null. */
  readonly interruption: Interruption | null
  /** The shell command that withdraws all pending moves. */
  readonly withdrawCommand: string
  /** The shell command that makes the moves. It is null if they were made, or if there are none. */
  readonly moveCommand: string | null
  /** BGPPeers name these Secrets, and the backup does not have them. */
  readonly secretsLeftOut: readonly string[]
  /** The objects in the file that are not Clarion's. */
  readonly ignored: readonly string[]
}

export const idOf = ({ kind, name }: Pick<RestoredObject, 'kind' | 'name'>): string => `${kind}/${name}`

export const isRestored = ({ objects, addresses }: Pick<RestoreReport, 'objects' | 'addresses'>): boolean =>
  objects.every(({ result }) => result !== 'Refused' && result !== 'LeftOut') && addresses.every(({ remedy }) => remedy === null)

function describeObject(object: RestoredObject, dryRun: boolean): readonly string[] {
  const { kind, result, message, warnings } = object
  const id = idOf(object)
  if (result === 'Differs') return [`${id} differs from the backup, and stays as it is.`]
  if (message !== null) return [`${id}: ${result}: ${message}`]
  // Created claims are not listed, because the tables already show their addresses.
  if (result !== 'Created' || (kind === 'AddressClaim' && warnings.length === 0)) return []
  return [`${id} ${dryRun ? 'would be' : 'was'} created.`, ...warnings.map((text) => `  Warning: ${text}`)]
}

const MEANINGS: Readonly<Record<ServiceMove['reason'], string>> = {
  Returns: 'its address in the backup',
  MakesWay: 'it makes way, and takes the next free address',
  Kept: 'it gets the address if you create it within a day',
}

type Moves = Pick<MovePlan, 'moves' | 'sideEffects'>

/** Renders one row per Service. A Service that has only side effects gets no addresses in its row. */
function tableOfMoves({ moves, sideEffects }: Moves): string {
  const effects = Map.groupBy(sideEffects, ({ service }) => service)
  const movesByService = new Map(moves.map((move) => [move.service, move]))
  const rows = [...new Set([...movesByService.keys(), ...effects.keys()])].sort().map((service) => {
    const move = movesByService.get(service)
    const meanings = [...(move ? [MEANINGS[move.reason]] : []), ...(effects.get(service) ?? []).map(({ message }) => message)]
    return [service, move?.from.join() || '-', move?.to.join() || '-', meanings.join('; ')]
  })
  return table(['SERVICE', 'FROM', 'TO', 'MEANING'], rows)
}

/** Tells the operator what `--move` is about to do. `creates` are the objects that the cluster lacks. */
export function renderIntent(
  plan: Moves,
  creates: readonly Pick<RestoredObject, 'kind' | 'name'>[],
  withdrawCommand: string,
): string {
  const ids = creates.filter(({ kind }) => kind !== 'AddressClaim').map(idOf)
  return [
    ...(ids.length > 0 ? [`These objects are created now: ${ids.join(', ')}.`] : []),
    'These moves are ordered now. A Service that moves loses its open connections.',
    tableOfMoves(plan).trimEnd(),
    'Ctrl-C withdraws the moves that have not begun. If the command ends in another way, withdraw them with:',
    `  ${withdrawCommand}`,
    '\n',
  ].join('\n')
}

function describeInterruption({ interruption, moves }: RestoreReport): readonly string[] {
  if (interruption === null) return []
  const { withdrawn, unfinished } = interruption
  return [
    '',
    `The command was interrupted. ${moves.length === 0 ? 'No Service has moved.' : 'The moves above stand.'} Objects that were created stay.`,
    ...(withdrawn.length > 0 ? [`The moves of these Services are withdrawn: ${nameSome(withdrawn)}.`] : []),
    ...(unfinished.length > 0 ? [`The controller finishes the moves that have begun: ${nameSome(unfinished)}.`] : []),
  ]
}

function describeMoves(report: RestoreReport): readonly string[] {
  const { moves, moveCommand } = report
  if (moves.length === 0) return []
  const movesTable = tableOfMoves(report)
  if (moveCommand === null) return ['', 'These moves were made:', movesTable]
  const advice = 'A Service that moves loses its open connections. To make these moves, run:'
  return ['', 'These moves would give Services their addresses back:', movesTable, advice, `  ${moveCommand}`]
}

function describeRemedies(
  addresses: readonly AddressPrediction[],
  { interruption, withdrawCommand }: RestoreReport,
): readonly string[] {
  if (interruption !== null) return []
  const { stalled = [], others = [] } = Object.groupBy(addresses, ({ result }) => (result === 'NotMoved' ? 'stalled' : 'others'))
  const withdrawal = `The moves stay ordered for a day. To withdraw them, run: ${withdrawCommand}`
  return [
    ...others.flatMap(({ service, address, remedy }) => (remedy === null ? [] : `To give ${service} ${address}, ${remedy}.`)),
    ...(stalled[0] === undefined ? [] : [`To finish the moves, ${stalled[0].remedy}.`, withdrawal]),
  ]
}

export function renderRestore(report: RestoreReport): string {
  const { dryRun, objects, moves, secretsLeftOut, ignored } = report
  // Services that get their addresses by a move appear in the table of moves instead, unless their move has stalled.
  const returning = new Set(moves.flatMap(({ service, reason }) => (reason === 'MakesWay' ? [] : service)))
  const addresses = report.addresses.filter(({ service, result }) => !returning.has(service) || result === 'NotMoved')
  const count = (wanted: RestoredObject['result']) => objects.filter(({ result }) => result === wanted).length
  const rows = addresses.map(({ service, address, result, message }) => [service, address, result, message])
  const created = dryRun
    ? `Nothing was changed: ${count('Created')} objects would be created`
    : `${count('Created')} objects were created`
  const results = rows.length > 0 ? [table(['SERVICE', 'ADDRESS', 'RESULT', 'MEANING'], rows)] : []
  const lines = [
    ...results,
    ...describeRemedies(addresses, report),
    ...objects.flatMap((object) => describeObject(object, dryRun)),
  ]
  if (secretsLeftOut.length > 0)
    lines.push(`BGPPeers need the Secrets ${secretsLeftOut.join(', ')}, which are not in the backup.`)
  if (ignored.length > 0) lines.push(`Ignored, because they are not Clarion’s: ${nameSome(ignored)}.`)
  lines.push(`${created}, and ${count('Exists') + count('Differs')} exist already.`)
  if (count('LeftOut') > 0) lines.push('If you need an object that is left out, remove the cause, and repeat the command.')
  if (count('Refused') > 0)
    lines.push(`The cluster refused ${count('Refused')} objects. Remove the cause, and repeat the command.`)
  return [...lines, ...describeMoves(report), ...describeInterruption(report)].join('\n')
}
