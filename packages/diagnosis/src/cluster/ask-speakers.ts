/** The speakers that a command can reach: at an API server each of them, through it; on a machine of the cluster the local one. */
import { get, type IncomingMessage, type RequestOptions } from 'node:http'
import { join } from 'node:path'
import type { SpeakerPodView } from '@clarion/core'
import type { ApiClient } from '@clarion/kube'
import { type OpenAnswer, openForwarded, readJsonAnswer } from '@clarion/kube/forward'
import { mapInBatches } from './batches.ts'

/** One speaker's answer, or why there is none. */
export interface SpeakerReply {
  /** A node, or the address that was tried. */
  readonly from: string
  readonly answer: { readonly status: number; readonly body: unknown } | { readonly failure: string }
}

/** JSON from a path of their health port. Never rejects. */
export type AskSpeakers = (path: string) => Promise<readonly SpeakerReply[]>

/** The health port of one speaker. */
export interface SpeakerPort {
  readonly from: string
  /** Undefined: this is the speaker of this machine, and no other can be reached. */
  readonly pod: string | undefined
  readonly open: OpenAnswer
}

export interface SpeakerAccess {
  readonly ask: AskSpeakers
  /** The ports of the present pods. */
  readonly speakers: () => readonly SpeakerPort[]
}

const WITHIN_MS = 5_000
const MAX_ASKED = 100

export interface ForwardOptions {
  readonly client: Pick<ApiClient, 'dialling'>
  readonly namespace: string
  readonly port: number
  readonly pods: () => Iterable<SpeakerPodView>
}

/** By port-forward: the port listens only on the loopback address. */
export const reachByForward = ({ pods, ...target }: ForwardOptions): SpeakerAccess =>
  reachPorts(() => Array.from(pods(), ({ name: pod, node: from }) => ({ from, pod, open: openForwarded({ ...target, pod }) })))

/** The speaker of this machine. */
export const reachHere = (port: number): SpeakerAccess =>
  reachPorts(() => [{ from: `127.0.0.1:${port}`, pod: undefined, open: openLocal({ host: '127.0.0.1', port }) }])

/** By a Unix socket for each node, such as `ssh -L` makes. */
export const reachBySockets = (folder: string, pods: ForwardOptions['pods']): SpeakerAccess =>
  reachPorts(() =>
    Array.from(pods(), ({ name: pod, node: from }) => {
      return { from, pod, open: openLocal({ socketPath: join(folder, `${encodeURIComponent(from)}.sock`) }) }
    }),
  )

/** With many speakers, `ask` sends a request only to the first ones by node. */
export function reachPorts(speakers: SpeakerAccess['speakers'], withinMs = WITHIN_MS): SpeakerAccess {
  const ask: AskSpeakers = async (path) => {
    const asked = speakers()
      .toSorted((a, b) => (a.from < b.from ? -1 : 1))
      .slice(0, MAX_ASKED)
    return await mapInBatches(asked, async ({ from, open }): Promise<SpeakerReply> => {
      const answer = await readJsonAnswer(open, path, withinMs)
      return { from, answer: answer.ok ? answer : { failure: answer.message } }
    })
  }
  return { ask, speakers }
}

const openLocal =
  (target: RequestOptions): OpenAnswer =>
  (path, signal) =>
    new Promise((resolve, reject) => {
      const onResponse = (body: IncomingMessage) => resolve({ ok: true, status: body.statusCode ?? 0, body })
      get({ ...target, path, signal, agent: false }, onResponse).on('error', () => reject(new Error('no speaker listens there')))
    })
