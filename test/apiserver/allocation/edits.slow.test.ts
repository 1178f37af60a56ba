/** Random edits end at a real API server as they do in the simulation of test/edits: with the same plan, the same losses and the same hold. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, afterEach, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { type Kind, type PlainObject, pathOf, textAt } from '@clarion/kinds'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { ipsIn } from '../../edits/judge.ts'
import { type Played, playEdits } from '../../edits/play.ts'
import { endpointsOf, fileOf, manifestsOf, NODES, type Site, TEAMS, type Write } from '../../edits/site.ts'
import { findToken, reportsHold } from '../../edits/token.ts'
import { clarion } from '../support/clarion.ts'
import { MERGE } from '../support/lane.ts'
import { AGED, type RunningProgram } from '../support/programs.ts'
import { openStage, STATES_AT, type Stage } from '../support/stage.ts'
import { statusAddresses } from './assignments.ts'

const EDITS = 16
const DELAY_SECONDS = 3
const WITHIN_MS = 60_000

/** Takes the first edit of each seed, if it is a new kind of edit or has a new outcome. A single harmless write would show little. */
async function chooseEdits(): Promise<ReadonlyMap<string, Played>> {
  const chosen = new Map<string, Played>()
  for (let seed = 1; chosen.size < EDITS; seed++) {
    const played: Played = (await playEdits(seed).next()).value
    const { names, writes, planned, after } = played
    const title = `${names.join(' and ')}: ${after.isHeld ? 'held' : `plan exits ${planned.code}`}`
    const hasOneAge = new Set(Object.values(played.site.services).map(({ isEstablished }) => isEstablished)).size === 1
    if (!hasOneAge) continue // At a real API server the programs can only take all Services to be old, or none.
    if (planned.code === 1 || (writes.length > 1 && names.length === 1)) chosen.set(title, played)
  }
  return chosen
}

const preloadFor = ({ services }: Site): readonly string[] =>
  Object.values(services).some(({ isEstablished }) => isEstablished) ? [AGED] : []

const chosen = await chooseEdits()

describe('random edits at an API server', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let controller: RunningProgram | undefined

  async function write({ verb, manifest: { status: _, ...manifest } }: Write) {
    const path = `${pathOf(manifest.kind as Kind, textAt(manifest, 'metadata', 'namespace'))}/${manifest.metadata.name}`
    if (verb === 'delete') return stage.lane.admin('DELETE', path)
    return stage.lane.admin('PATCH', `${path}?fieldManager=operator`, manifest as PlainObject, 'application/apply-patch+yaml')
  }

  async function deleteAll() {
    for (const team of TEAMS)
      for (const kind of ['Service', 'EndpointSlice'] as const) await stage.lane.admin('DELETE', pathOf(kind, team))
    for (const kind of ['AddressClaim', 'AddressReservation', 'AddressQuota'] as const)
      await stage.lane.admin('DELETE', pathOf(kind))
    for (const kind of ['IPAddressPool', 'L2Advertisement', 'ConfigurationState'] as const)
      await stage.lane.admin('DELETE', pathOf(kind, NAMESPACE))
    await stage.lane.admin('DELETE', `/api/v1/namespaces/${NAMESPACE}/configmaps`)
  }

  /** The Services get the IPs that they had in the simulation. */
  async function install({ site, before }: Played) {
    await deleteAll()
    for (const manifest of [...manifestsOf(site), ...endpointsOf(site)]) await write({ verb: 'apply', manifest })
    for (const [name, { namespace }] of Object.entries(site.services)) {
      const status = { loadBalancer: { ingress: ipsIn(before, name).map((ip) => ({ ip })) } }
      await stage.lane.admin('PATCH', `${pathOf('Service', namespace)}/${name}/status`, { status }, MERGE)
    }
    controller = await stage.programs.controller({
      preload: preloadFor(site),
      args: [`--release-delay-seconds=${DELAY_SECONDS}`],
    })
    await controller.log.message('leading', { within: WITHIN_MS })
    const isAdopted = (one: PlainObject) =>
      statusAddresses(one).length === 0 || textAt(one, 'metadata', 'annotations', 'metallb.io/ip-allocated-from-pool')
    await stage.witness.until('the adoption', () => (before.isHeld ? isHeld() : stage.services().every(isAdopted)), WITHIN_MS)
  }

  const readToken = () => findToken(stage.witness.now(STATES_AT)[0])
  const isHeld = () => reportsHold(stage.witness.now(STATES_AT)[0])
  const readIps = (name: string) =>
    statusAddresses(stage.services().find((one) => textAt(one, 'metadata', 'name') === name) ?? {})
  function run(site: Site, ...words: string[]) {
    const imports = preloadFor(site).map((module) => `--import ${module}`)
    return clarion(words, { KUBECONFIG: stage.lane.server.kubeconfig('admin'), NODE_OPTIONS: imports.join(' ') })
  }

  before(async () => {
    stage = await openStage(['192.0.2.0/24'])
    for (const name of NODES) await stage.lane.admin('POST', pathOf('Node'), { metadata: { name, labels: { name } } })
  })
  afterEach(() => controller?.stop())
  after(() => stage?.end())

  for (const [title, played] of chosen) {
    test(title, async () => {
      const { site, edited, writes, planned, before, after } = played
      await install(played)
      const file = join(stage.lane.server.folder, 'edit.json')
      writeFileSync(file, JSON.stringify({ kind: 'List', items: fileOf(site, edited) }))
      const said = await run(site, 'plan', '--prune', '-f', file)
      assert.equal(said.code, planned.code, said.printed + said.complained)

      for (const one of writes) await write(one)
      const findLosers = (ipsOf: (name: string) => readonly string[]) =>
        Object.keys(site.services).filter((name) => ipsIn(before, name).some((ip) => !ipsOf(name).includes(ip)))
      const expected = { losers: findLosers((name) => ipsIn(after, name)), isHeld: after.isHeld }
      const see = () => ({ losers: findLosers(readIps), isHeld: isHeld() })
      await stage.witness.until(JSON.stringify(expected), () => isDeepStrictEqual(see(), expected), WITHIN_MS)
      await sleep((DELAY_SECONDS + 1) * 1_000) // A wrong release would happen by then.
      assert.deepEqual(see(), expected)
      if (after.token !== undefined)
        assert.match((await run(site, 'pools')).printed, new RegExp(`confirm-release=${readToken()}`))
    })
  }
})
