import { ensure, JUDGES, LAB_NEEDS } from '../machine/requirements.ts'
import { canMakeNamespaces, findPrivileges } from './privileges.ts'

/**
 * Why tests with namespaces cannot run in this process, in one sentence; undefined if they can. Without root the lane's runner starts
 * each file in a user namespace.
 */
export function whyNoLan(): string | undefined {
  const missing = ensure([...LAB_NEEDS, ...JUDGES], (line) => console.error(line))
  if (missing !== undefined) return missing
  const privileges = findPrivileges()
  if (canMakeNamespaces(privileges)) return undefined
  return privileges.kind === 'userns'
    ? `Network namespaces: ${privileges.why}, in which this was not started.`
    : `No network namespaces: ${privileges.why}.`
}
