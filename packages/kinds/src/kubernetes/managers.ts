/** Reads from metadata.managedFields which programs have written an object. */
import { printable } from '@clarion/program/printable'
import { at, textAt } from '../plain.ts'

export const CONTROLLER_MANAGER = 'clarion-controller'

const MAX_MANAGER_LENGTH = 128 // the API server's limit

/** Matches Clarion's field managers, including the two names of MetalLB under which we write a ConfigurationState's conditions. */
const OUR_MANAGERS = /^(clarion-|(config|pool)Reconciler$)/

function entriesOf(object: unknown): readonly unknown[] {
  const entries = at(object, 'metadata', 'managedFields')
  return Array.isArray(entries) ? entries : []
}

const isOurs = (entry: unknown): boolean => OUR_MANAGERS.test(textAt(entry, 'manager') ?? '')

/** Returns the field manager other than Clarion that wrote the object last. */
export function findOtherWriter(object: unknown): string | undefined {
  const timeOf = (entry: unknown) => textAt(entry, 'time') ?? ''
  const others = entriesOf(object).filter((entry) => !isOurs(entry))
  const manager = textAt(others.sort((a, b) => timeOf(a).localeCompare(timeOf(b))).at(-1), 'manager')
  return manager && printable(manager, MAX_MANAGER_LENGTH)
}

/** Returns whether Clarion or another program manages the field at this path, or undefined if managedFields do not list it. */
export function findSetter(object: unknown, ...path: readonly string[]): 'Clarion' | 'Other' | undefined {
  const keys = path.map((name) => `f:${name}`)
  const setters = entriesOf(object).filter((entry) => at(entry, 'fieldsV1', ...keys) !== undefined)
  if (setters.length === 0) return undefined
  return setters.some(isOurs) ? 'Clarion' : 'Other'
}

/** Returns when a Clarion controller last changed the status, to the second. Other programs' writes do not change this time. */
export function findControllerWriteTime(object: unknown): string | undefined {
  const isControllerStatusEntry = (entry: unknown) =>
    textAt(entry, 'manager') === CONTROLLER_MANAGER && textAt(entry, 'subresource') === 'status'
  return textAt(entriesOf(object).find(isControllerStatusEntry), 'time')
}
