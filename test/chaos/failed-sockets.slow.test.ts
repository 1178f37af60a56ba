/** The kernel takes one packet socket from a speaker. The speaker must say so, and go on as if nothing had happened. */
import type { MemoryHost } from '@clarion/link/net'
import { expect, test } from '@jest/globals'
import { servicesOf } from './cluster.ts'
import { Facts } from './history.ts'
import { nextWorld } from './play.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { World } from './stages/stage.ts'

const NODE = 'n2'
const SETTING = ['node n1', 'node n2', 'node n3', 'gateway ipv4', ...[1, 2, 3].map((n) => `service s${n} dual`)]
/** The speaker opens further sockets to test the switch, and to probe the kernel of a paused node. */
const STORY = [[5_000], [1_000, 'pause n3'], [6_000, 'end pause n3']] as const
const WHY = 'reading from eth0 failed: EIO'
const ETHERTYPES = { 2054: 'ARP', 34525: 'NDP', 34997: 'heartbeats' } as Readonly<Record<number, string>>

interface Life {
  readonly kind: string | undefined
  readonly from: number
  until?: number
}

/** The socket with this number, in the order of opening, fails when it is so old. */
interface Failure {
  readonly number: number
  readonly afterMs: number
}

async function play(failure?: Failure) {
  const lives: Life[] = []
  const errors: string[] = []
  const watchSockets = (host: MemoryHost): MemoryHost => ({
    ...host,
    openPacketSocket(link, options) {
      const socket = host.openPacketSocket(link, options)
      const life: Life = { kind: ETHERTYPES[options.etherType], from: stage.clock.now() }
      const close = (): void => {
        life.until ??= stage.clock.now()
        socket.close()
      }
      if (lives.push(life) - 1 === failure?.number) {
        stage.clock.after(failure.afterMs, () => {
          close()
          options.onClosed(WHY)
        })
      }
      return { ...socket, close }
    },
  })
  let world: World = { facts: new Facts(SETTING), speakers: new Map() }
  const stage = await openMemoryStage(world.facts, false, {
    amendHost: (node, host) => (node === NODE ? watchSockets(host) : host),
    onLog: (node, text) => void (text.startsWith('error') && errors.push(`${node} ${text}`)),
  })
  for (const [ms, change] of STORY) {
    world = nextWorld({ ...world, facts: change === undefined ? world.facts : world.facts.with(change) }, ms)
    await stage.become(world)
    await stage.pass(ms)
  }
  stage.takeClaims('c1')
  await stage.ask(servicesOf(world.facts).flatMap(({ ips }) => ips))
  const answers = stage.takeClaims('c1').flatMap(({ address, mac, isAnswer }) => (isAnswer ? `${address} ${mac}` : []))
  const open = lives.flatMap(({ kind, until }) => (until === undefined ? kind : []))
  const answering = [...stage.readAnswering(NODE).keys()]
  return { lives, errors, end: { answers: answers.sort(), answering: answering.sort(), open: open.sort() } }
}

const sound = await play()
const failures = sound.lives.map(({ kind, from, until = from + 6_000 }, number) => ({
  kind,
  number,
  afterMs: (until - from) / 2,
}))

test('without a failure, the speaker answers in both families, and has opened sockets for a short time too', () => {
  expect(sound.errors).toEqual([])
  expect(sound.end.answers).toHaveLength(6)
  expect(sound.end.answering).toEqual(['192.0.2.132', '2001:db8:1::132'])
  expect(new Set(sound.end.open)).toEqual(new Set(Object.values(ETHERTYPES)))
  expect(sound.lives.length).toBeGreaterThan(sound.end.open.length)
})

test.each(failures)('socket $number, for $kind, fails in the middle of its life', async (failure) => {
  const { errors, end } = await play(failure)
  const fault = failure.kind === 'heartbeats' ? 'HeartbeatsClosed' : 'LinkFault'
  expect(errors).toEqual([`${NODE} error ${fault} ${JSON.stringify({ link: 'eth0', why: WHY })}`])
  expect(end).toEqual(sound.end)
})
