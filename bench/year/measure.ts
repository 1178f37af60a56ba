/** The course of the year. A step that fails is noted, and the steps after it still run. */

import { loadavg } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { metallbObject } from '@clarion/lab/bgp/objects'
import { UDP_PORT } from '@clarion/lab/cluster/manifests'
import { startConnections } from '@clarion/lab/instruments/instruments'
import { type Contender, FAULTS, takeovers } from '@clarion/lab/judges/takeover'
import { eventually } from '@clarion/lab/machine/eventually'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import type { LogLine } from '@clarion/lab/machine/log-lines'
import { faultsOf } from '@clarion/lab/network/faults'
import { textAt } from '../../packages/kinds/src/plain.ts'
import { CLAIMS_AT, METALLB_AT } from '../../test/apiserver/support/lane.ts'
import { measuredOn } from '../results/measured-on.ts'
import { saveIfAsked } from '../results/save.ts'
import { LINKS_AT_ONCE, passLinks, passNode } from './passing.ts'
import { describeCounts, judge, QUARTERS, type Results, renderResults, renderSamples } from './report.ts'
import { count, countAt, listAt, takeSample } from './sample.ts'
import { Services } from './services.ts'
import { FIXED_IP, openSite, RETURN_AFTER_MS, type Site } from './site.ts'

const [SERVICES, NODES, LINKS] = [20_000, 500, 5_000]
/** Before the first sample everything happens once, because many metric series begin with their first event. */
const WARM_UP = { services: 200, nodes: 2, linkGroups: 12 }
const ROTATES_IN = [1, 3]
const FAILOVERS = 3
const FAILBACK_WITHIN_MS = 180_000
const CONNECTIONS_PER_SECOND = 10
const NODES_AT_ONCE = 3
const CALL_WEBHOOK_MS = 2_000
/** The time of a sample, and of the steps after the last one. */
const [SAMPLE_MS, ENDING_MS] = [20_000, 30_000]
const PROGRESS_MS = 30_000

export interface YearOptions {
  readonly scale: number
  /** One of so many Services has endpoints. */
  readonly endpointsEvery: number
  /** To end within this time, the quarters leave Services out. */
  readonly minutes: number
}

type Amounts = typeof WARM_UP

/** Resolves with whether every step has worked, and every goal is met. */
export async function measureYear(options: YearOptions): Promise<boolean> {
  const lifetime = openLifetime()
  const year = new Year(await openSite(lifetime), options)
  await year.run()
  return year.results.failures.length === 0 && judge(year.results).every(({ isMet }) => isMet)
}

class Year {
  readonly results: Results = {
    samples: [],
    failovers: { start: [], end: [] },
    connections: undefined,
    facts: new Map(),
    failures: [],
  }
  readonly #site: Site
  readonly #options: YearOptions
  readonly #services: Services
  readonly #done = { nodes: 0, linkGroups: 0, tokens: 0, authorities: 0 }
  readonly #begun = { nodes: 0, linkGroups: 0 }
  readonly #webhookAnswers: string[] = []
  /** The end of the first failovers in each program's log. */
  #logMarks: readonly number[] = []

  constructor(site: Site, options: YearOptions) {
    this.#site = site
    this.#options = options
    this.#services = new Services(site, options.endpointsEvery)
  }

  async run(): Promise<void> {
    const { lan, lifetime, controller, speakers } = this.#site
    const share = (all: number) => Math.ceil((all * this.#options.scale) / QUARTERS)
    const quarter = { services: share(SERVICES), nodes: share(NODES), linkGroups: share(LINKS / LINKS_AT_ONCE) }
    setInterval(() => this.#say(this.#describeProgress()), PROGRESS_MS).unref()
    await this.#services.createFixed()
    await this.#step('failover at the start, and failback', () => this.#failOverAndBack())
    this.#logMarks = [controller, ...speakers].map(({ program }) => program.log.mark())
    const client = await startConnections(
      lan.client,
      { address: FIXED_IP, port: UDP_PORT, rate: CONNECTIONS_PER_SECOND },
      lifetime,
    )
    const sayBroken = async (since: number): Promise<void> => {
      const { fields } = await client.program.log.message('held', { within: 2 ** 31 - 1, since })
      this.#say(`the open connection broke: ${fields.why}`)
      await sayBroken(client.program.log.mark())
    }
    sayBroken(0).catch(() => {}) // The client has ended.
    await this.#step('warm-up', () => this.#change(WARM_UP, false, Number.POSITIVE_INFINITY))
    await this.#step('sample at the start', () => this.#sample(0))
    for (let number = 1; number <= QUARTERS; number++) {
      const leftMs = this.#options.minutes * 60_000 - ENDING_MS - performance.now()
      const deadline = performance.now() + leftMs / (QUARTERS - number + 1) - SAMPLE_MS
      await this.#step(`quarter ${number}`, () => this.#change(quarter, ROTATES_IN.includes(number), deadline))
      await this.#step(`sample of quarter ${number}`, () => this.#sample(number))
    }
    await this.#step('the client’s result', async () => {
      this.results.connections = await client.stop()
    })
    this.#logMarks = [] // The last failovers cause warnings and lost sessions on purpose.
    await this.#step('failover at the end', () => this.#measureFailover('end'))
    console.log(`\n${renderResults(this.results)}`)
  }

  async #step(name: string, work: () => Promise<void>): Promise<void> {
    this.#say(name)
    await work().catch((error: unknown) => {
      this.#say(`FAILED: ${name}: ${error}`)
      this.results.failures.push(`${name}: ${String(error).split('\n')[0]}`)
    })
    this.#noteFacts()
    const command = ['npm run bench -- year', ...process.argv.slice(2)].join(' ')
    const text = `# year\n\n\`${command}\`, ${measuredOn()}\n\n\`\`\`text\n${renderResults(this.results)}\n\`\`\`\n`
    saveIfAsked(join(import.meta.dirname, '..', 'results', 'year.md'), text)
  }

  /** Nodes and links keep pace with the Services. */
  async #change(amounts: Amounts, rotates: boolean, deadline: number): Promise<void> {
    if (rotates) await this.#rotateAuthority()
    const first = this.#services.counts.assigned
    let isOver = false
    const keepPace = async (
      kind: 'nodes' | 'linkGroups',
      atOnce: number,
      pass: (site: Site, number: number) => Promise<void>,
    ) => {
      let next = 0
      const work = async () => {
        for (let turn = next++; turn < amounts[kind]; turn = next++) {
          while (!isOver && this.#services.counts.assigned - first < (turn * amounts.services) / amounts[kind]) await sleep(50)
          await pass(this.#site, this.#begun[kind]++)
          this.#done[kind]++
        }
      }
      await Promise.all(Array.from({ length: atOnce }, work))
    }
    const callWebhook = async () => {
      for (; !isOver; await sleep(CALL_WEBHOOK_MS)) await this.#callWebhook()
    }
    const outcomes = await Promise.allSettled([
      this.#services.pass(amounts.services, deadline).finally(() => {
        isOver = true
      }),
      keepPace('nodes', NODES_AT_ONCE, passNode),
      keepPace('linkGroups', 1, passLinks),
      callWebhook(),
      rotates && this.#rotateTokens(),
    ])
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
    const passed = this.#services.counts.assigned - first
    if (passed < amounts.services) throw new Error(`the time sufficed for ${passed} of ${amounts.services} Services`)
  }

  async #rotateTokens(): Promise<void> {
    await this.#site.accounts.rotateTokens()
    this.#done.tokens++
  }

  /** No Service is created meanwhile: an API server that stops in the middle of that leaves its IPAddress behind. */
  async #rotateAuthority(): Promise<void> {
    await this.#site.accounts.rotateAuthority()
    this.#done.authorities++
  }

  /** Only the webhook knows that this pool overlaps another. */
  async #callWebhook(): Promise<void> {
    const twin = metallbObject('IPAddressPool', 'twin', { addresses: [`${FIXED_IP}/30`] })
    const answer = await this.#site.admin.tryOnce('POST', `${METALLB_AT}/ipaddresspools?dryRun=All`, twin)
    if (answer === undefined) return
    const isJudged = answer.text.includes('overlaps')
    if (!isJudged) this.#say(`the webhook has not judged a pool: ${answer.status} ${answer.text.slice(0, 400)}`)
    this.#webhookAnswers.push(
      isJudged ? 'judged' : answer.text.includes('x509') ? 'refused for the certificate' : 'failed otherwise',
    )
  }

  async #sample(number: number): Promise<void> {
    const { samples } = this.results
    if (samples.length !== number) throw new Error('an earlier sample is missing')
    const hasOnlyFixed = async (path: string) => (await countAt(this.#site, path)) <= 1
    const isTidy = async () => (await hasOnlyFixed(CLAIMS_AT)) && hasOnlyFixed(`${METALLB_AT}/servicel2statuses`)
    await eventually('the objects of deleted Services are gone', isTidy).catch(() => {}) // The sample shows what is left.
    samples.push(await takeSample(this.#site).catch(() => takeSample(this.#site)))
    console.log(renderSamples(samples))
  }

  /** A failback breaks open connections, so the client may start only when the fixed IP is back on its first node. */
  async #failOverAndBack(): Promise<void> {
    const readOwners = async (): Promise<string> => {
      const statuses = listAt(await this.#site.admin.send('GET', `${METALLB_AT}/servicel2statuses`), 'items')
      return statuses.map((status) => textAt(status, 'status', 'node')).join()
    }
    await eventually('a node announces the fixed IP', async () => (await readOwners()) !== '')
    const firstOwner = await readOwners()
    await this.#measureFailover('start')
    await eventually(`the fixed IP is back on ${firstOwner}`, async () => (await readOwners()) === firstOwner, FAILBACK_WITHIN_MS)
  }

  async #measureFailover(when: 'start' | 'end'): Promise<void> {
    const { lan } = this.#site
    const lifetime = openLifetime()
    const notNeeded = () => {
      throw new Error('a cut uplink needs no program')
    }
    const contender: Contender = {
      lan,
      lifetime,
      faults: faultsOf(lan),
      address: FIXED_IP,
      speaker: notNeeded,
      kill: notNeeded,
      start: notNeeded,
    }
    try {
      for await (const run of takeovers(contender, [FAULTS.uplinkCut], { runs: FAILOVERS, settled: RETURN_AFTER_MS + 1_500 })) {
        if (typeof run === 'string') this.#say(`a failover was not measured: ${run}`)
        else this.results.failovers[when].push(run.datagram ?? Number.POSITIVE_INFINITY)
      }
    } finally {
      lifetime.end()
    }
    await eventually('BFD is up again', async () => this.#site.router.bfdUp() === lan.nodes.length, 60_000)
  }

  #noteFacts(): void {
    const { facts } = this.results
    const { controller, speakers } = this.#site
    facts.set('minutes', (process.uptime() / 60).toFixed(1))
    if (this.#logMarks.length === 0) return
    const lines = [controller, ...speakers].flatMap(({ program }, i) => program.log.lines.slice(this.#logMarks[i]))
    const steps = lines.flatMap(({ fields }) => (fields.msg === 'webhook certificate created' ? String(fields.step) : []))
    const warnings = lines.flatMap(({ fields }) => (fields.level === 'warn' || fields.level === 'error' ? `“${fields.msg}”` : []))
    const { announced, routed } = this.#services.counts
    facts.set('passed, with the warm-up', this.#describeProgress())
    facts.set('Services with endpoints', `${announced} in layer 2, ${routed} of them also with BGP`)
    const moves = lines.filter(
      ({ fields }) => fields.msg === 'took over' && fields.ip === FIXED_IP && fields.interface === 'eth0',
    )
    const describeMove = ({ at, fields }: LogLine) =>
      `to ${fields.owner} at ${((at - performance.timeOrigin) / 1_000).toFixed(0)} s (${fields.because})`
    facts.set('moves of the fixed IP', moves.map(describeMove).join(', ') || 'none')
    facts.set('rotations', `${this.#done.tokens} of the tokens, ${this.#done.authorities} of the CA`)
    facts.set('renewals for the webhooks', describeCounts(count(steps)))
    facts.set('calls of the webhook', describeCounts(count(this.#webhookAnswers)))
    facts.set('warnings and errors', describeCounts(count(warnings)))
  }

  #describeProgress(): string {
    return `${this.#services.counts.assigned} Services, ${this.#done.nodes} nodes, ${this.#done.linkGroups * LINKS_AT_ONCE} links`
  }

  #say(text: string): void {
    console.log(`${process.uptime().toFixed(0).padStart(5)} s, load ${loadavg()[0]?.toFixed(1)}: ${text}`)
  }
}
