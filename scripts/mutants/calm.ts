/** No address moves without need. */
import type { Mutant } from './mutants.ts'

const RULES = 'packages/heartbeat/src/rules'
const tests = ['test/chaos/calm']

export const CALM_MUTANTS: readonly Mutant[] = [
  {
    name: 'a speaker judges the others by the first frame after a silence',
    file: `${RULES}/reception.ts`,
    find: '    if (isResuming) this.#listenAgain(this.arrivedAt, now)\n',
    replace: '',
    tests: ['packages/heartbeat/src/rules/failover'],
  },
  {
    name: 'a speaker that pauses loses its addresses although its kernel answers',
    file: `${RULES}/kernels.ts`,
    find: '(hasGrace(member, now) && this.#isProber(node, now))',
    replace: 'false',
    tests,
  },
  {
    name: 'a frozen speaker keeps its addresses for ever',
    file: `${RULES}/member.ts`,
    find: ' && now < silentSince(member) + GRACE_MS',
    replace: '',
    tests: ['test/chaos/stand-in'],
  },
  {
    name: 'members that do not probe take the addresses of a paused speaker',
    file: `${RULES}/members.ts`,
    find: "const isVouched = member.kernel.state === 'answers' && ",
    replace: 'const isVouched = false && ',
    tests,
  },
  {
    name: 'an address returns to a pod that has only just become ready',
    file: `${RULES}/waits.ts`,
    find: 'candidateSince.get(address) ?? now,',
    replace: '',
    tests,
  },
  {
    name: 'a new address stays with the candidate that learned of it first',
    file: `${RULES}/waits.ts`,
    find: 'if (now < (this.#newUntil.get(address) ?? NEVER)) return true',
    replace: '',
    tests,
  },
  {
    name: 'a node without IPv6 keeps an IPv6 address from a node that has it',
    file: `${RULES}/ranking.ts`,
    find: "lacksIpv6 === true && familyOf(address) === 'ipv6'",
    replace: 'false',
    tests,
  },
  {
    name: 'a cordon moves an address although the operator has asked it to stay',
    file: `${RULES}/ranking.ts`,
    find: 'options.staysOnCordon === true &&',
    replace: 'false &&',
    tests,
  },
  {
    name: 'a deaf node misleads the clients five times',
    file: 'packages/l2/src/rules/beacons.ts',
    find: '(!isRepeated || mayRepeat(link))',
    replace: '(!isRepeated || link)',
    tests: ['packages/l2/src/net/responder-questions'],
  },
  {
    name: 'a speaker that stalls often never takes an address',
    file: `${RULES}/reception.ts`,
    find: 'const isSameDoubt = interruptedAt < this.listeningUntil',
    replace: 'const isSameDoubt = false',
    tests,
  },
  {
    name: 'a frame from before a cut proves the link',
    file: `${RULES}/member.ts`,
    find: 'now < kernelSilentAt(member) ? NEVER : member.kernel.answeredAt',
    replace: 'NEVER',
    tests: ['test/sim/explore'],
  },
  {
    name: 'a node that is back from a cut announces beside a paused holder',
    file: `${RULES}/announcements.ts`,
    find: ' && !this.#link.members.hasOpenVerdicts',
    replace: '',
    tests: ['test/sim/explore'],
  },
  {
    name: 'a firewall that stops all gossip isolates the node that notices it first',
    file: 'packages/speaker/src/worker/l2/lifecycle.ts',
    find: "this.#options.gossip?.contact() !== 'InTouch' || ",
    replace: '',
    tests,
  },
  {
    name: 'a node without IP waits for the verdicts of gossip',
    file: 'packages/memberlist-ts/src/net/node.ts',
    find: "effect.what === 'ProbeFailed'",
    replace: 'false',
    tests,
  },
  {
    name: 'one failed probe isolates a node',
    file: 'packages/speaker/src/worker/gossip/contact.ts',
    find: 'DOUBT_INTERVALS = 1.5',
    replace: 'DOUBT_INTERVALS = 0',
    tests,
  },
  {
    name: 'the answer of a member ends no doubt',
    file: 'packages/speaker/src/worker/gossip/contact.ts',
    find: 'hasAnswered && this.#endDoubt()',
    replace: 'hasAnswered',
    tests,
  },
  {
    name: 'the condition NetworkUnavailable moves an address at once',
    file: 'packages/speaker/src/worker/l2/election.ts',
    find: ' + NETWORK_RESTART_MS',
    replace: '',
    tests,
  },
  {
    name: 'a card without IPv6 silences its rivals',
    file: `${RULES}/lan/rivals.ts`,
    find: " && this.#onlyWithIpv6(address, other) !== 'we'",
    replace: '',
    tests: ['test/chaos/calm'],
  },
]
