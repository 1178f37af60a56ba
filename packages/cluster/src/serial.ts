/** Runs tasks of the same name one after the other, in the order of arrival; tasks of different names do not wait for each other. */
export class Serial {
  readonly #lastTasks = new Map<string, Promise<unknown>>()

  run<T>(name: string, task: () => Promise<T>): Promise<T> {
    const result = (this.#lastTasks.get(name) ?? Promise.resolve()).then(task, task)
    this.#lastTasks.set(name, result)
    const forgetIfLast = () => {
      if (this.#lastTasks.get(name) === result) this.#lastTasks.delete(name)
    }
    result.then(forgetIfLast, forgetIfLast)
    return result
  }

  /** Resolves when all tasks begun so far are over. */
  async idle(): Promise<void> {
    await Promise.allSettled(this.#lastTasks.values())
  }
}
