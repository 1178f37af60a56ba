import type { Mutant } from './mutants.ts'

const ADDRESSES = 'packages/core/src/addresses'
const ALLOCATE = 'packages/core/src/allocate'
const POOLS = 'packages/core/src/pools'

export const RESTING_MUTANTS: readonly Mutant[] = [
  {
    name: 'a claim is freed with a mark of another time',
    file: `${ALLOCATE}/claim-rules.ts`,
    find: 'holder.releasing === since ? undefined',
    replace: "holder.releasing !== '' ? undefined",
    tests: [`${ALLOCATE}/interleaving`],
  },
  {
    name: 'a resting claim is woken by a caller that does not know of the rest',
    file: `${ALLOCATE}/claim-rules.ts`,
    find: " && edit.do === 'join-claim' && edit.wakes === true",
    replace: " && edit.do === 'join-claim'",
    tests: [`${ALLOCATE}/claim-rules`],
  },
  {
    name: 'a resting address is woken before a free one of another pool',
    file: `${ALLOCATE}/find-address.ts`,
    find: "return ['free', ...(resting",
    replace: 'return [...(resting',
    tests: [`${ADDRESSES}/resting`],
  },
  {
    name: 'an address in strict cool-down is given',
    file: `${ADDRESSES}/resting.ts`,
    find: 'return isKeptForIt ? undefined :',
    replace: 'return !isKeptForIt ? undefined :',
    tests: [`${ADDRESSES}/resting`],
  },
  {
    name: 'the last released is woken first',
    file: `${ADDRESSES}/resting.ts`,
    find: 'new Heap<RestingAddress>((a, b) => compareRelease(a, b) < 0)',
    replace: 'new Heap<RestingAddress>((a, b) => compareRelease(a, b) > 0)',
    tests: [`${ADDRESSES}/rests`],
  },
  {
    name: 'a reserved address rests',
    file: `${ADDRESSES}/address-index.ts`,
    find: 'this.restraints.reserved.of(ip) === undefined ? this.poolAt',
    replace: 'this.restraints !== undefined ? this.poolAt',
    tests: [`${ADDRESSES}/resting`],
  },
  {
    name: 'the order of released addresses is lost when their pool gains addresses',
    file: `${POOLS}/pools.ts`,
    find: 'if (home?.pool === index) index.leastRecentlyUsed(family)',
    replace: 'if (home?.pool !== index) index.leastRecentlyUsed(family)',
    tests: [`${POOLS}/least-recently-used`],
  },
  {
    name: 'the list of released addresses has no limit',
    file: `${POOLS}/least-recently-used.ts`,
    find: 'if (this.#back.size <= this.#most ||',
    replace: 'if (this.#most > 0 ||',
    tests: [`${POOLS}/least-recently-used`],
  },
  {
    name: 'the lowest address is given, whatever the order',
    file: `${ALLOCATE}/find-address.ts`,
    find: '?? pool.nextFree(family)',
    replace: '?? pool.lowestFree(family)',
    tests: ['test/sim/scenarios'],
  },
  {
    name: 'a pool is not counted again when a rest ends',
    file: 'packages/controller/src/allocation/allocator.ts',
    find: 'const outcome = await runner.perform(effect)\n    report.counted(index)\n',
    replace: 'const outcome = await runner.perform(effect)\n',
    tests: ['test/sim/scenarios'],
  },
  {
    name: 'rests end with pools that are only missing for a moment',
    file: 'packages/controller/src/allocation/resting.ts',
    find: 'const inDoubt = young > 0 ||',
    replace: 'const inDoubt = young > 60_000 ||',
    tests: ['packages/controller/src/allocation/resting'],
  },
  {
    name: 'an unreadable annotation is not reported',
    file: 'packages/core/src/config/pools.ts',
    find: 'warnings: read.flatMap((pool) => pool.warnings)',
    replace: 'warnings: read.flatMap((pool) => pool.faults)',
    tests: ['packages/core/src/config/pool-annotations'],
  },
]
