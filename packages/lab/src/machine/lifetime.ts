/**
 * Undoes everything at the end of a run: a normal end, an exception, Ctrl-C or SIGTERM. The functions are synchronous, so that they also
 * work while the process is exiting. (A `kill -9` of the run leaves namespaces behind; the next run removes them.)
 */
export interface Lifetime {
  /** Registers a function that undoes something; returns a function that calls it now, once. */
  onEnd(undo: () => void): () => void
  /** Undoes everything, the last first. Errors are collected and thrown at the end. May be called twice. */
  end(): void
}

const SIGNALS = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 } // exit codes as a shell gives them: 128 + number

/** Returns a lifetime that only its owner ends, for a program that handles signals itself. */
export function createLifetime(): Lifetime {
  const undos = new Set<() => void>()
  return {
    onEnd(undo) {
      undos.add(undo)
      return () => {
        if (undos.delete(undo)) undo()
      }
    },
    end() {
      const failures: unknown[] = []
      for (const undo of [...undos].reverse()) {
        undos.delete(undo)
        try {
          undo()
        } catch (failure) {
          failures.push(failure)
        }
      }
      if (failures.length > 0) throw new AggregateError(failures, `not everything could be undone: ${failures.join('; ')}`)
    },
  }
}

/** Returns a lifetime that also ends with this process. `beforeSignalExit` may print a last line when a signal ends the run. */
export function openLifetime(beforeSignalExit: (signal: string) => void = () => {}): Lifetime {
  const lifetime = createLifetime()
  const end = () => {
    try {
      lifetime.end()
    } finally {
      process.off('exit', end)
      for (const [signal, listener] of listeners) process.off(signal, listener)
    }
  }
  const listeners = Object.entries(SIGNALS).map(([signal, code]) => {
    const listener = () => {
      beforeSignalExit(signal)
      try {
        end()
      } finally {
        process.exit(code)
      }
    }
    process.on(signal, listener)
    return [signal, listener] as const
  })
  process.on('exit', end)
  return { onEnd: lifetime.onEnd, end }
}
