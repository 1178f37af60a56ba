/** One cluster at the API server in memory, with a controller. Its speaker and its page start when a row first needs them. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { Agent, request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { awaitPageAddress } from '@clarion/lab/machine/browser'
import { eventually } from '@clarion/lab/machine/eventually'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { SimAdmin } from '@clarion/lab/sim/api/admin'
import { SimApiServer } from '@clarion/lab/sim/api/server'
import { makeAuthority } from '../../packages/controller/src/certificates/make-certificates.ts'
import { at } from '../../packages/kinds/src/plain.ts'
import { systemClock } from '../../packages/program/src/clock.ts'
import { NODE_FLAG, NODE_SURROUNDINGS } from '../../scripts/build.ts'
import { installBasics, nodeName } from './objects.ts'
import { awaitRest } from './rest.ts'
import { serveApi } from './serve-api.ts'

export const PORTS = { webhook: 9_443, metrics: 9_120 }
const WITHIN_MS = 300_000
/** `quietMs` must fit between two renewals of the Lease. */
const AFTER_START = { minMs: 2_000, quietMs: 1_000 }
const DAY_MS = 86_400_000
const KEY_PAIR = await makeAuthority({ notBefore: Date.now() - DAY_MS, notAfter: Date.now() + DAY_MS })

export interface Subject {
  /** The folder of the bundles. */
  readonly dist: string
  readonly isProfiled: boolean
}

export class Site {
  readonly server = new SimApiServer({ ...systemClock, now: Date.now })
  readonly admin = new SimAdmin(this.server)
  readonly lifetime: Lifetime = openLifetime()
  readonly folder = mkdtempSync(join(tmpdir(), 'clarion-growth-'))
  readonly profileFile = join(this.folder, 'profile.json')
  readonly subject: Subject
  /** The controller has our own certificate, on loopback. */
  readonly #agent = new Agent({ keepAlive: true, rejectUnauthorized: false })
  readonly #running = new Map<string, Promise<Program>>()

  constructor(subject: Subject) {
    this.subject = subject
    this.lifetime.onEnd(() => rmSync(this.folder, { recursive: true, force: true }))
    this.lifetime.onEnd(() => this.#agent.destroy())
  }

  start(name: 'controller' | 'speaker' | 'clarion', flags: readonly string[], env: NodeJS.ProcessEnv = {}): Program {
    const file = join(this.subject.dist, `${name}.mjs`)
    const { command, args } = nodeProgram(file, [...flags, '--kubeconfig', join(this.folder, 'kubeconfig')])
    const probe = ['--import', join(import.meta.dirname, 'report-usage.mjs')]
    const own = name === 'clarion' ? { args: [], env: {} } : { args: [NODE_FLAG], env: NODE_SURROUNDINGS }
    const surroundings = { METALLB_NAMESPACE: NAMESPACE, PROFILE_FILE: this.profileFile, ...own.env, ...env }
    return start({ name, command, args: [...own.args, ...probe, ...args], env: surroundings }, this.lifetime)
  }

  controller(): Promise<Program> {
    return this.#startOnce('controller', async () => {
      const ports = [`--port=${PORTS.metrics}`, `--webhook-port=${PORTS.webhook}`, '--health-probe-port=0']
      const program = this.start('controller', [...ports, '--disable-cert-rotation', `--cert-dir=${this.folder}`])
      await program.log.message('webhooks are served', { within: WITHIN_MS })
      const isAssigned = () => this.admin.all('Service').every((service) => !isPending(service))
      await eventually('all Services have IPs', isAssigned, WITHIN_MS, 500)
      return program
    })
  }

  speaker(): Promise<Program> {
    return this.#startOnce('speaker', async () => {
      const flags = ['--port=0', '--health-probe-port=0', `--node-name=${nodeName(0)}`, `--state-dir=${this.folder}`]
      const program = this.start('speaker', [...flags, `--pod-name=speaker-${nodeName(0)}`])
      const hasReported = () => this.admin.get('ConfigurationState', `${NAMESPACE}/speaker-${nodeName(0)}`)
      await eventually('the report of the speaker', hasReported, WITHIN_MS)
      return program
    })
  }

  /** Returns `clarion ui` with one open tab. */
  page(): Promise<Program> {
    return this.#startOnce('page', async () => {
      const program = this.start('clarion', ['ui', '--no-open'])
      const events = `${await awaitPageAddress(program)}events`
      await new Promise((resolve) => get(events, (response) => response.on('data', resolve)).on('error', () => {}))
      return program
    })
  }

  /** Sends a request to a port of the controller, and returns the body of its answer. */
  ask(port: number, path: string, body?: object): Promise<string> {
    const headers = { authorization: 'Bearer bench', 'content-type': 'application/json' }
    const options = { host: '127.0.0.1', port, path, method: body ? 'POST' : 'GET', headers, agent: this.#agent }
    return new Promise((resolve, reject) => {
      const sent = request(options, async (response) => {
        const answer = await text(response)
        if (response.statusCode === 200) resolve(answer)
        else reject(new Error(`${path}: ${response.statusCode} ${answer}`))
      })
      sent.on('error', reject).end(body && JSON.stringify(body))
    })
  }

  /** Resolves when the programs have ended, so that their ports are free. */
  async end(): Promise<void> {
    for (const started of await Promise.allSettled(this.#running.values()))
      if (started.status === 'fulfilled') await started.value.kill()
    this.lifetime.end()
  }

  #startOnce(name: string, begin: () => Promise<Program>): Promise<Program> {
    const beginAndRest = async () => {
      const program = await begin()
      await awaitRest(this.server, program, AFTER_START.minMs, AFTER_START.quietMs)
      return program
    }
    const running = this.#running.get(name) ?? beginAndRest()
    this.#running.set(name, running)
    return running
  }
}

export function isPending(service: unknown): boolean {
  assert(service !== undefined)
  return at(service, 'spec', 'type') === 'LoadBalancer' && at(service, 'status', 'loadBalancer', 'ingress') === undefined
}

export async function openSite(subject: Subject, install: (admin: SimAdmin) => void): Promise<Site> {
  const site = new Site(subject)
  installBasics(site.admin)
  install(site.admin)
  const kubeconfig = {
    clusters: [{ name: 'bench', cluster: { server: await serveApi(site.server, site.lifetime) } }],
    contexts: [{ name: 'bench', context: { cluster: 'bench', user: 'bench' } }],
    users: [{ name: 'bench', user: { token: 'bench' } }],
    'current-context': 'bench',
  }
  const files = { kubeconfig: JSON.stringify(kubeconfig), 'tls.crt': KEY_PAIR.certificate, 'tls.key': KEY_PAIR.key }
  for (const [name, content] of Object.entries(files)) writeFileSync(join(site.folder, name), content)
  await site.controller()
  return site
}
