import { availableParallelism } from 'node:os'
import vm from 'node:vm'

// Without the flags of scripts/tools.ts, as after `npx jest`, Jest would advise to set up Babel.
if (vm.SourceTextModule === undefined) {
  console.error('Jest needs the Node and the flags of this checkout: run `npm test -- FILE`.')
  process.exit(2)
}

export default {
  testEnvironment: '<rootDir>/test/lanes/jest-environment.mjs',
  roots: ['<rootDir>/packages', '<rootDir>/test'],
  testPathIgnorePatterns: [
    '/node_modules/',
    '<rootDir>/test/lan/',
    '<rootDir>/test/apiserver/',
    '<rootDir>/test/images/',
    '<rootDir>/test/servers/',
    '<rootDir>/test/kubernetes/',
  ],
  maxWorkers: Math.min(8, availableParallelism()), // Jest would leave one of two cores idle
  // This only ends a test that hangs, so give no test a shorter limit: a busy machine stretches a virtual clock too.
  testTimeout: 300_000,
  extensionsToTreatAsEsm: ['.ts'],
  transform: { '\\.ts$': '<rootDir>/test/lanes/jest-transform.mjs' },
  testSequencer: '<rootDir>/test/lanes/jest-sequencer.mjs',
  reporters: ['<rootDir>/test/lanes/jest-reporter.mjs'],
}
