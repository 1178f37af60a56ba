import type { Clock } from '@clarion/program/clock'

/** The options for using a folder of manifests in place of an API server. */
export interface FolderOptions {
  /** The directory of manifests; results go to `.clarion/` in it. */
  readonly path: string
  /**
   * This program's name: `controller` or `speaker-<node>`. It gets a directory in `.clarion/`, which one process at a time may
   * use.
   */
  readonly writer: string
  /** The namespace of the configuration objects, the speakers' pods and the gossip Secret. */
  readonly namespace: string
  /** The label selector of the speakers' pods, such as `app=metallb,component=speaker`. Without it, no pod is a speaker. */
  readonly speakerSelector?: string | undefined
  readonly onLog?: ((line: FolderLog) => void) | undefined
  readonly clock?: Clock | undefined
  /** Milliseconds since the epoch, for timestamps in what is written. */
  readonly wallNow?: (() => number) | undefined
}

/** A log line about the folder itself. Invalid objects are reported in `facts.faults` instead. */
export interface FolderLog {
  readonly level: 'info' | 'warn'
  readonly msg: string
  readonly error?: string
}
