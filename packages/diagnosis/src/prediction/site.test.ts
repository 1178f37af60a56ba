import { expect, test } from '@jest/globals'
import type { InstalledProgram } from '../cluster/installation.ts'
import { readMovePolicy, type Site, sendsHeartbeats, stopsControlPlane } from './site.ts'

test.each([
  ['a', 'xyz', '', true],
  ['ab', 'xyz', '', false],
  ['ab', 'xyz', 'b', true],
  ['x', 'ab', '', true],
  ['x', 'abc', '', false],
  ['x', 'abc', 'b', true],
  ['x', 'abcd', 'b', true],
  ['x', 'abcde', 'b', false],
  ['', '', '', false],
])(
  'with API servers on "%s", etcd on "%s" and "%s" down, the death of node a stops Kubernetes: %s',
  (servers, etcd, down, stops) => {
    const nodes: ReadonlyMap<string, object> = new Map(Array.from(servers + etcd, (name) => [name, { notReady: name === down }]))
    const site: object = { facts: { nodes }, controlPlanes: [...servers], etcdMembers: [...etcd] }
    expect(stopsControlPlane(site as Site, 'a')).toBe(stops)
  },
)

test.each([
  [undefined, undefined, true],
  [undefined, '', true],
  [undefined, 'false', false],
  ['T', 'false', true],
  ['0', 'true', false],
])('a speaker with the flag %j and the variable %j sends heartbeats: %s', (flag, variable, sends) => {
  const speaker: object = {
    isClarion: true,
    flags: new Map([['fast-failure-detection', flag]]),
    env: new Map([['CLARION_FAST_FAILURE_DETECTION', variable]]),
  }
  expect(sendsHeartbeats(speaker as InstalledProgram)).toBe(sends)
})

test.each([
  [{}, {}, 'Preferred', false],
  [{ 'failover-return-after': 'preferred', 'move-on-cordon': 'true' }, {}, 'Preferred', true],
  [{ 'failover-return-after': '90' }, { CLARION_FAILOVER_RETURN_AFTER: 'never' }, 'ByHash', false],
  [{}, { CLARION_FAILOVER_RETURN_AFTER: 'never', CLARION_MOVE_ON_CORDON: 'true' }, 'Never', true],
  [{ 'fast-failure-detection': 'false', 'move-on-cordon': 'true' }, {}, 'ByHash', false],
])('speakers with the flags %j and the variables %j have the failback %s', (flags, env, failback, movesOnCordon) => {
  const speaker = { role: 'speaker', isClarion: true, flags: new Map(Object.entries(flags)), env: new Map(Object.entries(env)) }
  expect(readMovePolicy([{ role: 'controller' }, speaker] as never)).toEqual({ failback, movesOnCordon })
})
