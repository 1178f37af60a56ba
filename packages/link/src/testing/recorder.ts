import type { PacketSocketOptions } from '../net/packet-socket.ts'

/** The events of a socket, in order: the payload's first byte of a frame, the reason of a drop, `closed`. */
export interface Recorder {
  readonly told: readonly (number | string)[]
  readonly ages: readonly number[]
  readonly options: PacketSocketOptions
  /** Resolves after so many events; throws after five seconds. */
  count(n: number): Promise<readonly (number | string)[]>
  /** The same after a frame with this mark. */
  mark(mark: number): Promise<readonly (number | string)[]>
}

const MOVE_TIMEOUT_MS = 5_000

/** `turn` lets a simulated world continue; a real one continues by itself. */
export function recorder(turn: () => void, of: Partial<PacketSocketOptions> = {}): Recorder {
  const told: (number | string)[] = []
  const ages: number[] = []
  let wake = () => {}
  const tell = (what: number | string, count = 1) => {
    for (let i = 0; i < count; i++) told.push(what)
    wake()
  }
  const until = async (isDone: () => boolean, what: string) => {
    turn()
    const late = AbortSignal.timeout(MOVE_TIMEOUT_MS)
    while (!isDone()) {
      await new Promise<void>((resolve, reject) => {
        wake = resolve
        late.addEventListener('abort', () => reject(new Error(`waited for ${what}, was told ${JSON.stringify(told)}`)), {
          once: true,
        })
      })
    }
    return told
  }
  return {
    told,
    ages,
    options: {
      etherType: 0x88b5,
      onFrame({ bytes, ageMicros }) {
        ages.push(ageMicros)
        tell(bytes[14] ?? 'empty')
      },
      onDrop: tell,
      onClosed: () => tell('closed'),
      ...of,
    },
    count: (n) => until(() => told.length >= n, `${n} events`),
    mark: (mark) => until(() => told.includes(mark), `frame ${mark}`),
  }
}
