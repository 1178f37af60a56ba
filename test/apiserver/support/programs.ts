/** Clarion's own programs at an API server: the bundles, as processes, with the tokens of their roles. */

import { join } from 'node:path'
import { NAMESPACE, SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import type { ApiServer } from './apiserver.ts'
import { freePorts } from './free-port.ts'

const DIST = join(import.meta.dirname, '..', '..', '..', 'dist')
const env = { METALLB_NAMESPACE: NAMESPACE }

/** A module for `preload`. The controller then holds each loss, because it takes all Services to be older than an hour. */
export const AGED = new URL('aged.mjs', import.meta.url).href

export interface RunningProgram extends Program {
  /** The answer of /readyz: its status, and its words. */
  ready(): Promise<{ readonly status: number; readonly words: readonly string[] }>
}

export interface ApiPrograms {
  /** `at`: the address of a proxy. `preload`: modules imported before the program. Without webhooks, unless the arguments enable them. */
  controller(options?: {
    readonly at?: string
    readonly args?: readonly string[]
    readonly preload?: readonly string[]
    /** A command prefix, as for `start`. */
    readonly inside?: readonly string[]
  }): Promise<RunningProgram>
  /** A speaker on a node of a LAN; its gossip is bound to the node's address. */
  speaker(host: Host, kubeconfig: string, args?: readonly string[]): Program
}

export function openApiPrograms(server: ApiServer, lifetime: Lifetime, dist = DIST): ApiPrograms {
  return {
    async controller({ at = server.url, args = [], preload = [], inside = [] } = {}) {
      const [port = 0] = await freePorts(1)
      const own = ['--kubeconfig', server.kubeconfig('controller', at), '--port', '0', '--health-probe-port', String(port)]
      const mode = ['--webhook-mode', 'disabled']
      const { command, args: words } = nodeProgram(join(dist, 'controller.mjs'), [...own, ...mode, ...args])
      const imports = preload.flatMap((module) => ['--import', module])
      const program = start({ name: 'controller', inside, command, args: [...imports, ...words], env }, lifetime)
      return {
        ...program,
        async ready() {
          const answer = await fetch(`http://127.0.0.1:${port}/readyz`)
          return { status: answer.status, words: (await answer.text()).trim().split('\n') }
        },
      }
    },
    speaker(host, kubeconfig, args = []) {
      const own = ['--node-name', host.name, '--ml-bindaddr', host.ip, '--ml-labels', SPEAKER_LABELS, '--kubeconfig', kubeconfig]
      return start(
        {
          name: `speaker ${host.name}`,
          host,
          inside: OWN_CPU_SHARE,
          ...nodeProgram(join(dist, 'speaker.mjs'), [...own, ...args]),
          env,
        },
        lifetime,
      )
    },
  }
}
