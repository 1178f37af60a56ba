/** Writes this speaker's ConfigurationState. Each part of the speaker sets its own fields, and every write includes all fields. */
import { isDeepStrictEqual } from 'node:util'
import type { Effect, WriteConfigurationState } from '@clarion/core'

type Fields = Pick<WriteConfigurationState, 'sessions' | 'unanswered' | 'declines' | 'lostNodes' | 'lacksGossipSecret'>

export class NodeReport {
  readonly #perform: (effect: Effect) => Promise<void>
  #state: WriteConfigurationState
  /**
   * The configuration's errors, or undefined before its first validation. Until then, `setSecretFaults` and `setNodeState` write nothing.
   */
  #configErrors: readonly string[] | undefined
  #secretFaults: readonly string[] = []

  constructor(node: string, perform: (effect: Effect) => Promise<void>) {
    this.#perform = perform
    this.#state = { do: 'write-configuration-state', name: `speaker-${node}`, result: 'Valid', errors: [], warnings: [] }
  }

  /** Merges the fields into the state and writes it, even if nothing has changed. */
  write(fields: Fields = {}): Promise<void> {
    const errors = [...(this.#configErrors ?? []), ...this.#secretFaults]
    this.#state = { ...this.#state, ...fields, result: errors.length > 0 ? 'Invalid' : 'Valid', errors }
    return this.#perform(this.#state)
  }

  /** Sets the result of validating the configuration, and writes. */
  setVerdict(errors: readonly string[], warnings: readonly string[]): void {
    this.#configErrors = errors
    this.#state = { ...this.#state, warnings }
    void this.write()
  }

  /** Sets the errors about Secrets with BGP passwords that cannot be used. */
  setSecretFaults(messages: readonly string[]): void {
    if (isDeepStrictEqual(messages, this.#secretFaults)) return
    this.#secretFaults = messages
    if (this.#configErrors !== undefined) void this.write()
  }

  /** Sets what the node waits for, or its health, and writes if that has changed. `health` is compared by identity. */
  setNodeState(fields: Pick<WriteConfigurationState, 'wait' | 'health'>): void {
    const next = { ...this.#state, ...fields }
    if (next.wait === this.#state.wait && next.health === this.#state.health) return
    this.#state = next
    if (this.#configErrors !== undefined) void this.write()
  }
}
