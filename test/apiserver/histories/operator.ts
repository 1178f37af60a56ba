/** The people of a history: they change Services, pools and reservations, restore a backup, and know what each Service may have then. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { BACKUP } from '../../../packages/kinds/src/clarion/backup.ts'
import { at, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { asRestored, type Backup, loseEverything, nameOf, RESERVATIONS_AT, saveBackup } from '../allocation/backup.ts'
import { Applier, Resetter } from '../neighbours/owners.ts'
import { clarion } from '../support/clarion.ts'
import { CLAIMS_AT, eventually, SERVICES_AT } from '../support/lane.ts'
import { makeServed } from '../support/nodes.ts'
import { listOf, POOLS_AT } from '../support/stage.ts'
import type { Dice } from './dice.ts'
import type { Wanted } from './judge.ts'
import { type Rig, startAll } from './rig.ts'

const range = (first: number, count: number): readonly string[] => Array.from({ length: count }, (_, i) => `192.0.2.${first + i}`)

/** The pool of the rig, a pool for requests, and a pool that comes and goes. */
const [LAN, MANUAL, EXTRA] = [range(128, 16), range(160, 4), range(176, 4)]
export const ALL_ADDRESSES = [...LAN, ...MANUAL, ...EXTRA]
const MAX_SERVICES = 8
const MAX_RESERVATIONS = 3
const RESET_EVERY_SERVICES = 5

export class Operator {
  /** Services that have a cause to lose their address, and addresses that every Service may lose. */
  readonly mayMove = new Set<string>()
  readonly #rig: Rig
  readonly #dice: Dice
  readonly #allowed = new Map<string, readonly string[]>()
  readonly #reservations = new Set<string>()
  readonly #applier: Applier
  readonly #resetter: Resetter
  #hasExtraPool = false
  #count = 0

  constructor(rig: Rig, dice: Dice) {
    this.#rig = rig
    this.#dice = dice
    this.#applier = new Applier(rig.stage)
    this.#resetter = new Resetter(rig.stage)
  }

  get wanted(): Wanted {
    const exists = (address: string) => this.#hasExtraPool || !EXTRA.includes(address)
    return new Map([...this.#allowed].map(([name, all]) => [name, (address) => all.includes(address) && exists(address)]))
  }

  async begin(): Promise<void> {
    await this.#rig.stage.makePool('manual', ['192.0.2.160/30'], { autoAssign: false })
    await this.#reserve()
    for (const _ of [1, 2, 3]) await this.#create()
    await this.#delete() // The gap keeps a restore from finding the former addresses by chance.
    await this.#rig.stage.assigned([...this.#allowed.keys()][0] ?? '')
    await this.#export()
  }

  assertNoDrift(): void {
    this.#applier.assertNoDrift()
  }

  /** Makes one change, and returns it in words. */
  change(keepsPools: boolean): Promise<string> {
    const isFull = this.#allowed.size >= MAX_SERVICES
    const changes = isFull
      ? [this.#delete]
      : [this.#create, this.#create, this.#delete, this.#request, this.#reserve, this.#togglePool, this.#export]
    return this.#dice.pick(changes.filter((change) => !keepsPools || change !== this.#togglePool)).call(this)
  }

  /** All Services must be served. The controllers die, the objects are lost, and the restore begins when the controllers run again. */
  restore(): Promise<string> {
    return this.#applier.pauseFor(() => this.#restore())
  }

  /** A backup tool restores the kinds in any order, which needs a true annotation on each Service. `clarion restore` needs none. */
  async #restore(): Promise<string> {
    const { stage, controllers } = this.#rig
    const backup = await this.#saveWhenComplete()
    const isSaved = (one: PlainObject) =>
      textAt(one, 'metadata', 'annotations', BACKUP)?.includes(`"${stage.address(nameOf(one))}"`)
    const byTool = this.#dice.next() < 0.75 && backup.get(SERVICES_AT)?.every(isSaved)
    const command = async (verb: string) => {
      const file = join(stage.lane.server.folder, 'backup.yaml')
      const { code, printed, complained } = await clarion([verb, file, '--kubeconfig', stage.lane.server.kubeconfig('admin')])
      assert.equal(code, 0, printed + complained)
    }
    if (!byTool) await command('backup')
    const former = new Map([...this.#allowed.keys()].map((name) => [name, stage.address(name)]))
    const choices = await this.#readChoices()
    await Promise.all(Array.from(controllers.values(), ({ program }) => program.kill()))
    await loseEverything(stage.lane)
    await stage.witness.until('the Services to be gone', () => stage.services().length === 0)
    await startAll(controllers.values())
    if (!byTool) await command('restore')
    const kinds = this.#dice.shuffle([...backup]).filter(([path]) => byTool || path === SERVICES_AT)
    for (const [path, objects] of kinds) {
      for (const one of this.#dice.shuffle(objects)) {
        const { status, text } = await stage.lane.ask('POST', path, asRestored(one))
        assert.ok(status === 201 || (status === 409 && path === CLAIMS_AT), text)
      }
    }
    for (const [name, address] of former) assert.equal(await stage.assigned(name), address, `the address of ${name}`)
    await eventually('the former choices of the reservations', async () => isDeepStrictEqual(await this.#readChoices(), choices))
    return `${byTool ? 'restore' : 'clarion restore, then'} ${kinds.map(([path]) => path.split('/').at(-1)).join(', ')}`
  }

  /** A backup has a choice only from the second of its two writes on. */
  async #saveWhenComplete(): Promise<Backup> {
    const { lane } = this.#rig.stage
    const isSaved = (one: PlainObject) => at(one, 'metadata', 'annotations', BACKUP) !== undefined
    await eventually('the choices to be saved', async () => listOf(await lane.admin('GET', RESERVATIONS_AT)).every(isSaved))
    return saveBackup(lane)
  }

  async #readChoices(): Promise<unknown> {
    return listOf(await this.#rig.stage.lane.admin('GET', RESERVATIONS_AT)).map((one) => [
      nameOf(one),
      at(one, 'status', 'chosen'),
    ])
  }

  async #create(annotations: PlainObject = {}): Promise<string> {
    const { stage, lan } = this.#rig
    const name = `s${++this.#count}`
    await makeServed({ ...stage, makeService: (_, spec) => stage.makeService(name, spec, annotations) }, name, lan.nodes)
    this.#allowed.set(name, [...LAN, ...EXTRA])
    if (this.#count % RESET_EVERY_SERVICES !== 0) return `create ${name}`
    this.#resetter.own(name)
    return `create ${name}, whose annotations are reset`
  }

  async #export(): Promise<string> {
    const isFree = (name: string) => !this.#resetter.owns(name) && !this.#applier.owns(name)
    const names = [...this.#allowed.keys()].filter((name) => isFree(name) && this.#rig.stage.address(name) !== undefined)
    if (names.length === 0) return this.#create()
    const name = this.#dice.pick(names)
    this.#applier.export(name)
    return `export ${name} to Git`
  }

  async #delete(): Promise<string> {
    const { stage } = this.#rig
    if (this.#allowed.size < 3) return this.#create()
    const name = this.#dice.pick([...this.#allowed.keys()])
    await Promise.all([this.#applier.disown(name), this.#resetter.disown(name)])
    await stage.lane.admin('DELETE', `${SERVICES_AT}/${name}`)
    this.#allowed.delete(name)
    if (this.#reservations.delete(name)) await stage.lane.admin('DELETE', `${RESERVATIONS_AT}/${name}`)
    return `delete ${name}`
  }

  async #request(): Promise<string> {
    const free = MANUAL.filter((address) => ![...this.#allowed.values()].some((all) => all.includes(address)))
    const names = [...this.#allowed.keys()].filter((name) => !this.#reservations.has(name))
    if (free.length === 0 || names.length === 0) return this.#create()
    const [name, address] = [this.#dice.pick(names), this.#dice.pick(free)]
    this.mayMove.add(name)
    this.#allowed.set(name, [address])
    await this.#rig.stage.edit(name, { metadata: { annotations: { 'metallb.io/loadBalancerIPs': address } } })
    return `${name} requests ${address}`
  }

  /** A reservation has the name of its Service. */
  async #reserve(): Promise<string> {
    if (this.#reservations.size >= MAX_RESERVATIONS) return this.#create()
    const name = `s${this.#count + 1}`
    const spec = { mode: 'Static', fromPool: { pool: 'web', ipv4: 2 }, allow: [{ namespaces: ['default'] }] }
    const reservation = { apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation', metadata: { name }, spec }
    await this.#rig.stage.lane.admin('POST', RESERVATIONS_AT, reservation)
    this.#reservations.add(name)
    return `${await this.#create({ 'clarion.dev/reservation': name })} with a reservation`
  }

  /** The pool stays while several Services have its addresses, because their release would wait for a confirmation. */
  async #togglePool(): Promise<string> {
    const { stage } = this.#rig
    const mayBeInIt = [...this.#allowed.keys()].filter((name) => !LAN.includes(stage.address(name) ?? ''))
    if (this.#hasExtraPool && mayBeInIt.length > 2) return this.#delete()
    this.#hasExtraPool = !this.#hasExtraPool
    if (this.#hasExtraPool) await stage.makePool('extra', ['192.0.2.176/30'])
    else await stage.lane.admin('DELETE', `${POOLS_AT}/extra`)
    if (!this.#hasExtraPool) for (const address of EXTRA) this.mayMove.add(address)
    return `${this.#hasExtraPool ? 'create' : 'delete'} pool extra`
  }
}
