import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import type { Kind } from './draw-kind.ts'
import type { Played, Task } from './play-seed.ts'

/** Plays seeds in one worker thread for each core. */
export class ThreadPool {
  readonly #workers: readonly Worker[]

  constructor(kind: Kind) {
    const startWorker = (): Worker => new Worker(new URL('play-seed.ts', import.meta.url), { workerData: kind })
    this.#workers = Array.from({ length: availableParallelism() }, startWorker)
  }

  /** Each thread takes the next task when it is free, so a generator can end early because of the results so far. */
  async play(tasks: IterableIterator<Task>, onPlayed: (task: Task, played: Played) => void): Promise<void> {
    const playIn = async (worker: Worker): Promise<void> => {
      for (const task of tasks) {
        worker.postMessage(task)
        const [played] = await once(worker, 'message')
        onPlayed(task, played)
      }
    }
    await Promise.all(this.#workers.map(playIn))
  }

  async close(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()))
  }
}
