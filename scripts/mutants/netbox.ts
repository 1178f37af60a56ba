import type { Mutant } from './mutants.ts'

const NETBOX = 'packages/cli/src/commands/netbox'
const tests = ['test/netbox/pass']

export const NETBOX_MUTANTS: readonly Mutant[] = [
  {
    name: 'the record of another cluster opens its address',
    file: `${NETBOX}/records.ts`,
    find: "? 'former' : 'foreign'",
    replace: "? 'former' : 'given'",
    tests,
  },
  {
    name: 'a pass overwrites a record that a person has just edited',
    file: `${NETBOX}/client.ts`,
    find: "...(ifMatch && { 'if-match': ifMatch }),",
    replace: '',
    tests,
  },
  {
    name: 'a spare opens before NetBox has its record',
    file: `${NETBOX}/plan-pass.ts`,
    find: 'ours.keys().filter((ip) => uses.has(ip))',
    replace: 'uses.keys()',
    tests,
  },
  {
    name: 'a full exclusion closes the addresses of another pool',
    file: `${NETBOX}/exclusion.ts`,
    find: '.some((part) => contains(part, withEnds))',
    replace: '.length',
    tests,
  },
]
