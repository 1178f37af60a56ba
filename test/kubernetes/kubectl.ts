/** kubectl, as the administrator calls it, on a host of the LAN. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Host } from '@clarion/lab/network/topology'
import { toolPath } from '../apiserver/kubernetes/kubectl.ts'
import { outputOf } from './output-of.ts'

const PAUSE = 200 // ms between two tries

export interface Kubectl {
  /** The words of a command line. Resolves with its output; rejects with its complaints if it fails. */
  (words: string, input?: string): Promise<string>
  /** The same, one argument each. */
  run(args: readonly string[], input?: string): Promise<string>
  apply(manifest: string): Promise<string>
  /** Repeats it until its output is accepted. Failures count as not yet. Resolves with that output. */
  until(what: string, args: readonly string[], suits: (text: string) => boolean, within?: number): Promise<string>
}

export function openKubectl(host: Host, kubeconfig: string): Kubectl {
  const tool = toolPath('kubectl')
  const before = ['netns', 'exec', host.ns, tool, '--kubeconfig', kubeconfig]
  const run: Kubectl['run'] = (args, input = '') => outputOf('ip', [...before, ...args], input)
  return Object.assign((words: string, input?: string) => run(words.split(' '), input), {
    run,
    apply: (manifest: string) => run(['apply', '-f', '-'], manifest),
    async until(what: string, args: readonly string[], suits: (text: string) => boolean, within = 60_000) {
      const deadline = performance.now() + within
      for (;;) {
        const text = await run(args).catch(String)
        if (suits(text)) return text
        assert.ok(performance.now() < deadline, `not within ${within / 1_000} s: ${what}. Last seen: ${text}`)
        await sleep(PAUSE)
      }
    },
  })
}
