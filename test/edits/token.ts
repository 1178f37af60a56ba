import { textAt } from '@clarion/kinds'

export const reportsHold = (state: unknown): boolean =>
  textAt(state, 'status', 'errorSummary')?.includes('MassReleaseHeld') === true

/** Reads the token of a hold from the controller's ConfigurationState, as the manual does. */
export const findToken = (state: unknown): string | undefined =>
  /confirm-release: (\w+)/.exec(textAt(state, 'status', 'errorSummary') ?? '')?.[1]
