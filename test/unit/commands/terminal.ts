/** Runs commands as a user whose current context is another cluster, and writes down all that they print and change. */
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ApiRequest } from '@clarion/kube'
import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { VERSION } from '@clarion/program'
import { expect } from '@jest/globals'
import { assertShellCheckPasses } from '../../../packages/cli/src/commands/plan/migration/testing/shellcheck.ts'
import { runCommand } from '../../../packages/cli/src/run.ts'
import { copyBlocks } from '../../apiserver/metallb/printed-steps.ts'
import { SECRET } from './objects.ts'

/** It is wider than the product's pattern, so a command with a new verb fails here. */
const COMMAND = /(?<![\w./-])(kubectl|helm|clarion) [a-z-](?:(?! (?:kubectl|helm|clarion) )[^\n`])*/g
/** Sentences, and local commands. */
const NEEDS_NO_CLUSTER = /^(kubectl (kustomize|remove|reads)|helm dependency|clarion convert)/

export function expectNoSecret(said: string): void {
  for (const form of [SECRET, btoa(SECRET)]) expect(said).not.toContain(form)
}

export function expectSafe(said: string): void {
  expectNoSecret(said)
  const commands = (said.match(COMMAND) ?? []).filter((command) => !NEEDS_NO_CLUSTER.test(command))
  expect(commands.filter((command) => !/--kubeconfig=\S+ --(kube-)?context=prod\b/.test(command))).toEqual([])
}

export class Terminal {
  api = new FixtureApi([])
  readonly folder = mkdtempSync(join(tmpdir(), 'clarion-transcripts-'))
  /** Watches stay open and silent, and no port is forwarded. */
  readonly #server: Server = createServer(async (request, response) => {
    const { method, url: path = '' } = request
    if (path.includes('watch=1')) return response.flushHeaders()
    if (path.includes('/portforward'))
      return response.writeHead(403).end(JSON.stringify({ message: `no forwarding of ${path.split('?')[1]}` }))
    const patch = /strategic|apply/.exec(request.headers['content-type'] ?? '')?.[0]
    const [status, body] = this.api.answer({ method, path, patch, body: JSON.parse((await text(request)) || '{}') } as ApiRequest)
    return response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body))
  })

  async open(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    this.setContextNamespace(undefined)
  }

  setContextNamespace(namespace: string | undefined): void {
    const clusters = [{ name: 'prod', cluster: { server: `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}` } }]
    const contexts = ['lab', 'prod'].map((name) => ({ name, context: { cluster: name, user: 'me', namespace } }))
    this.write('config', { clusters, contexts, users: [{ name: 'me', user: { token: SECRET } }], 'current-context': 'lab' })
  }

  close(): void {
    this.#server.close().closeAllConnections()
    rmSync(this.folder, { recursive: true })
  }

  read = (name: string): Buffer => readFileSync(join(this.folder, name))
  write = (name: string, ...objects: readonly object[]): void =>
    writeFileSync(join(this.folder, name), objects.map((one) => JSON.stringify(one)).join('\n---\n'))

  /** In the line and in its transcript, `~` stands for the folder. Lines of standard error begin with `!`. */
  async run(line: string, onOutput = (_text: string) => {}): Promise<string> {
    let said = ''
    const stdout = {
      write(more: string) {
        said += more
        onOutput(more)
      },
    }
    const stderr = { write: (more: string) => (said += more.replace(/^(?=.)/gm, '! ')) }
    const whole = line.startsWith('convert') ? line : `${line} --kubeconfig ~/config --context prod`
    const code = await runCommand(
      whole.split(' ').map((word) => word.replace('~', this.folder)),
      {},
      stdout,
      stderr,
    )
    expectSafe(said)
    if (said.includes('To migrate:'))
      assertShellCheckPasses([...copyBlocks(said, 'To migrate:'), ...copyBlocks(said, 'To go back:')])
    const writes = this.api.writes.splice(0).sort()
    return this.stabilize([`$ clarion ${line}`, `${said}[exit ${code}]`, ...writes.map((write) => `[${write}]`)].join('\n'))
  }

  stabilize(said: string): string {
    return said
      .replaceAll(this.folder, '~')
      .replaceAll(VERSION, 'VERSION')
      .replace(/127\.0\.0\.1:\d+(\/\w{32})?/g, 'LOOPBACK')
      .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME')
  }
}
