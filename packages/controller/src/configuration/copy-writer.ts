/**
 * Keeps the ConfigMap with the kept copy up to date. The copy outlives the pods and the CRDs, so a program that starts while objects are
 * missing can announce what the running ones do. Only the leader writes it.
 */
import type { KeepConfig, KeptCopy } from '@clarion/core'
import { whyNotKeptWhole } from '@clarion/kinds'
import type { Clock } from '@clarion/program'
import type { FreshLead } from '../leader/fresh-lead.ts'

/** The copy is written this long after a change, so that a burst of changes takes one write. */
const GATHER_MS = 1_000

export interface CopyWriterOptions {
  readonly clock: Clock
  readonly lead?: Pick<FreshLead, 'leads' | 'onChange'> | undefined
  /** Performs the writes to the ConfigMap. Without this function nothing is written. */
  readonly perform?: ((effect: KeepConfig) => void) | undefined
  /** Is called at each write, with a warning if the copy is too long to be stored whole. */
  readonly reportSize?: ((warning: string | undefined) => void) | undefined
}

export class CopyWriter {
  readonly #options: CopyWriterOptions
  readonly #findWanted: () => KeptCopy | undefined
  /** The copy that this controller has last written in its present term. */
  #written: KeptCopy | undefined
  #cancelWrite: (() => void) | undefined

  /** `findWanted` returns undefined while the stored copy must stay as it is. */
  constructor(options: CopyWriterOptions, findWanted: () => KeptCopy | undefined) {
    this.#options = options
    this.#findWanted = findWanted
    options.lead?.onChange((_, isNewLead) => {
      if (isNewLead) this.#written = undefined
      this.reconcileSoon()
    })
  }

  reconcileSoon(): void {
    this.#cancelWrite ??= this.#options.clock.after(GATHER_MS, () => {
      this.#cancelWrite = undefined
      this.#reconcile()
    })
  }

  /** Must be called when a Service changes. It may have been the last one that needed an earlier configuration. */
  noteServiceChange(): void {
    if (this.#written?.earlier?.length) this.reconcileSoon()
  }

  stop(): void {
    this.#cancelWrite?.()
  }

  #reconcile(): void {
    const { lead, perform, reportSize } = this.#options
    const wanted = lead?.leads() === false ? undefined : this.#findWanted()
    if (wanted === undefined || isSameCopy(wanted, this.#written)) return
    this.#written = wanted
    reportSize?.(whyNotKeptWhole(wanted))
    perform?.({ do: 'keep-config', ...wanted })
  }
}

/** Compares by identity, because the objects of a configuration are never changed in place. */
function isSameCopy({ objects, earlier = [] }: KeptCopy, other: KeptCopy | undefined): boolean {
  if (objects !== other?.objects || earlier.length !== other.earlier?.length) return false
  return earlier.every((config, i) => config === other.earlier?.[i])
}
