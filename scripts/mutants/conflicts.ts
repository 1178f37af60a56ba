import type { Mutant } from './mutants.ts'

const CONFLICTS = 'packages/heartbeat/src/rules/lan/conflicts.ts'
const tests = ['packages/heartbeat/src/rules/lan/conflicts']

/** Other machines that answer for addresses of the cluster. */
export const CONFLICT_MUTANTS: readonly Mutant[] = [
  {
    name: 'a new address is announced before the LAN was checked',
    file: CONFLICTS,
    find: '(isFirst || (isLeft',
    replace: '(false || (isLeft',
    tests,
  },
  {
    name: 'a failover waits for a check of the LAN',
    file: CONFLICTS,
    find: 'mayBeNew && !this.before.has(address, now)',
    replace: 'true',
    tests,
  },
  {
    name: 'the successor announces an address that was left to another machine',
    file: CONFLICTS,
    find: '(isFirst || (isLeft',
    replace: '(isFirst || (false',
    tests,
  },
  {
    name: 'other speakers count as conflicts',
    file: CONFLICTS,
    find: '.filter(isMachine)',
    replace: '',
    tests,
  },
  {
    name: 'a speaker that stops during the check counts as a conflict',
    file: CONFLICTS,
    find: ' && !wasCounted(one)',
    replace: '',
    tests,
  },
  {
    name: 'a node that has an address on an interface is no conflict',
    file: CONFLICTS,
    find: "kind === 'Node' || kind === 'Proxy'",
    replace: "kind === 'Proxy'",
    tests,
  },
  {
    name: 'a Service is left to a node of its own cluster',
    file: CONFLICTS,
    find: "wanted === 'yield' && node !== undefined",
    replace: "wanted === 'warn'",
    tests,
  },
  {
    name: 'nodes that answer in turn are reported again and again',
    file: CONFLICTS,
    find: '(mac === known ? 0 : 1)',
    replace: '0',
    tests,
  },
  {
    name: 'a speaker whose addresses are not known yet counts as a conflict',
    file: 'packages/heartbeat/src/rules/failover.ts',
    find: ' || holds.differsSince !== undefined',
    replace: '',
    tests: ['packages/heartbeat/src/rules/failover'],
  },
  {
    name: 'an address is defended as often as the other machine claims it',
    file: 'packages/heartbeat/src/rules/lan/repeats.ts',
    find: 'if (last !== undefined) last.isAwaited = true',
    replace: 'if (last === null) return',
    tests,
  },
  {
    name: 'no address is announced where a proxy answers for all of them',
    file: CONFLICTS,
    find: 'return answerers.proxies.has(mac, now)',
    replace: 'return false',
    tests,
  },
  {
    name: 'a Service whose endpoints were gone for a while waits for its own address',
    file: 'packages/heartbeat/src/rules/lan/answered-before.ts',
    find: 'if (this.#gone.delete(address) && this.#services.get(address) !== service)',
    replace: 'if (this.#gone.delete(address))',
    tests,
  },
  {
    name: 'looking for conflicts sends IPv6 clients to the other machine',
    file: 'packages/l2/src/rules/question.ts',
    find: '...(source && { source, linkMac: mac }),',
    replace: '',
    tests: ['packages/l2/src/net/responder-questions'],
  },
  {
    name: 'looking for the owner of an address announces it, if an interface has it',
    file: 'packages/l2/src/rules/question.ts',
    find: ' && ip !== address',
    replace: '',
    tests: ['packages/l2/src/net/responder-questions'],
  },
  {
    name: 'a proxy of neighbour discovery prevents an announcement',
    file: 'packages/l2/src/net/responder.ts',
    find: '({ isProxy }) => !isProxy',
    replace: '() => true',
    tests: ['packages/l2/src/net/responder-questions'],
  },
  {
    name: 'a machine that gave up an address counts as its owner for ever',
    file: CONFLICTS,
    find: 'if (before !== undefined && before.mac !== mac) answerers.proxies.noteGone(before.mac, address, now)',
    replace: '',
    tests,
  },
  {
    name: 'another cluster counts as a proxy',
    file: CONFLICTS,
    find: 'if (!isAnswer) answerers.proxies.noteAnnouncement(claimant.mac, now)',
    replace: '',
    tests,
  },
]
