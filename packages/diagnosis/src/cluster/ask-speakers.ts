/** Sends HTTP requests to the speakers' health ports: by port-forward, by Unix sockets, or to the speaker of this machine. */
import { get, type IncomingMessage, type RequestOptions } from 'node:http'
import { join } from 'node:path'
import type { SpeakerPodView } from '@clarion/core'
import type { ApiClient } from '@clarion/kube'
import { type OpenAnswer, openForwarded, readJsonAnswer } from '@clarion/kube/forward'
import { mapInBatches } from './batches.ts'

/** One speaker's answer, or why there is none. */
export interface SpeakerReply {
  /** The speaker's node, or for the local speaker the address that was tried. */
  readonly from: string
  readonly answer: { readonly status: number; readonly body: unknown } | { readonly failure: string }
}

/** Fetches JSON from one path of each speaker's health port. A failure is returned as a reply, not thrown. */
export type AskSpeakers = (path: string) => Promise<readonly SpeakerReply[]>

/** The health port of one speaker. */
export interface SpeakerPort {
  readonly from: string
  /** The speaker's pod. It is undefined for the speaker of this machine, when no other one can be reached. */
  readonly pod: string | undefined
  readonly open: OpenAnswer
}

export interface SpeakerAccess {
  readonly ask: AskSpeakers
  /** Returns the health ports of the speakers that exist now. */
  readonly speakers: () => readonly SpeakerPort[]
}

const REPLY_TIMEOUT_MS = 5_000
const MAX_QUERIED_SPEAKERS = 100

export interface ForwardOptions {
  readonly client: Pick<ApiClient, 'dialling'>
  readonly namespace: string
  readonly port: number
  readonly pods: () => Iterable<SpeakerPodView>
}

/** Reaches the speakers by port-forward, because their health port listens only on the loopback address. */
export const reachByForward = ({ pods, ...target }: ForwardOptions): SpeakerAccess =>
  reachPorts(() => Array.from(pods(), ({ name: pod, node: from }) => ({ from, pod, open: openForwarded({ ...target, pod }) })))

/** Reaches only the speaker of this machine. */
export const reachLocalSpeaker = (port: number): SpeakerAccess =>
  reachPorts(() => [{ from: `127.0.0.1:${port}`, pod: undefined, open: openLocal({ host: '127.0.0.1', port }) }])

/** Reaches each speaker by the Unix socket NODE.sock in `folder`, such as `ssh -L` makes. */
export const reachBySockets = (folder: string, pods: ForwardOptions['pods']): SpeakerAccess =>
  reachPorts(() =>
    Array.from(pods(), ({ name: pod, node: from }) => {
      return { from, pod, open: openLocal({ socketPath: join(folder, `${encodeURIComponent(from)}.sock`) }) }
    }),
  )

/** In a large cluster, `ask` queries only the first MAX_QUERIED_SPEAKERS, in the order of their nodes' names. */
export function reachPorts(speakers: SpeakerAccess['speakers'], withinMs = REPLY_TIMEOUT_MS): SpeakerAccess {
  const ask: AskSpeakers = async (path) => {
    const ports = speakers()
      .toSorted((a, b) => (a.from < b.from ? -1 : 1))
      .slice(0, MAX_QUERIED_SPEAKERS)
    return await mapInBatches(ports, async ({ from, open }): Promise<SpeakerReply> => {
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
