/** BGP's code is loaded with its first message, so a node without peers spends no memory on it. */
import type { Link } from '@clarion/link/rules'
import type { Clock } from '@clarion/program'
import type { ToBgpWorker } from '../../bgp-protocol.ts'
import type { Announcer } from '../announcer.ts'
import type { BgpAnnouncer, BgpOptions } from './bgp-announcer.ts'

export type LoadBgp = (options: BgpOptions) => Promise<BgpAnnouncer>

export class LazyBgp implements Announcer<ToBgpWorker> {
  readonly #load: LoadBgp
  readonly #options: BgpOptions
  /** The announcer, once loading has begun. All calls are chained to this one promise, so they run in the order in which they were made. */
  #announcer: Promise<BgpAnnouncer | undefined> | undefined
  /** `#links` and `#isLowered` are remembered for the announcer, which gets them once it is loaded. */
  #links: ReadonlyMap<number, Link> | undefined
  #isLowered = false

  constructor(load: LoadBgp, options: BgpOptions) {
    this.#load = load
    this.#options = options
  }

  handle(message: ToBgpWorker): void {
    if (this.#announcer === undefined) this.#start()
    void this.#call((announcer) => announcer.handle(message))
  }

  setLinks(links: ReadonlyMap<number, Link>): void {
    this.#links = links
    void this.#call((announcer) => announcer.setLinks(links))
  }

  setLowered(isLowered: boolean): void {
    this.#isLowered = isLowered
    void this.#call((announcer) => announcer.setLowered(isLowered))
  }

  leave(): Promise<void> {
    return this.#call((announcer) => announcer.leave())
  }

  close(): void {
    void this.#call((announcer) => announcer.close())
  }

  #start(): void {
    const { now, after } = this.#options.clock
    // BGP gets a clock whose timers catch errors, so that a bug in BGP does not end the thread that also runs layer 2.
    const clock: Clock = { now, after: (ms, run) => after(ms, () => this.#guard(run)) }
    this.#announcer = this.#load({ ...this.#options, clock }).catch((error) => this.#reportFailure(error))
    this.setLowered(this.#isLowered)
    if (this.#links !== undefined) this.setLinks(this.#links)
  }

  /**
   * Calls the announcer when it is loaded, or does nothing if loading has not begun. Errors are only logged, because this thread also runs
   * layer 2.
   */
  async #call(method: (announcer: BgpAnnouncer) => unknown): Promise<void> {
    await this.#announcer?.then((announcer) => announcer && method(announcer)).catch((error) => this.#reportFailure(error))
  }

  #guard(run: () => void): void {
    try {
      run()
    } catch (error) {
      this.#reportFailure(error)
    }
  }

  #reportFailure(error: unknown): undefined {
    this.#options.report({ type: 'log', level: 'error', msg: 'BGP failed', fields: { error: String(error) } })
  }
}
