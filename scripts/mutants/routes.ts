import type { Mutant } from './mutants.ts'

export const ROUTE_MUTANTS: readonly Mutant[] = [
  {
    name: 'an upgraded speaker dials before the controller has listed the old peers',
    file: 'packages/speaker/src/main/bgp/dormancy.ts',
    find: "dormant === 'unlisted' || dormant",
    replace: "dormant !== 'unlisted' && dormant",
    tests: ['packages/speaker/src/main/bgp'],
  },
  {
    name: 'a peer without its Secret is dialled unsigned',
    file: 'packages/speaker/src/main/bgp/resolve-peers.ts',
    find: "?? { fault: 'SecretMissing' }",
    replace: '?? { password }',
    tests: ['packages/speaker/src/main/bgp'],
  },
  {
    name: 'a peer of the kept configuration is dialled before the BGP objects are read',
    file: 'packages/speaker/src/main/bgp/bgp-announcer.ts',
    find: ' || this.#options.cluster.facts.config.bgp === undefined',
    replace: '',
    tests: ['packages/speaker/src/main/bgp'],
  },
  {
    name: 'a rollout goes on because the replaced pod still has its session',
    file: 'packages/speaker/src/main/bgp/bgp-announcer.ts',
    find: 'down?.isLasting',
    replace: "down?.reason === 'SessionHeldByAnother'",
    tests: ['packages/speaker/src/main/bgp'],
  },
  {
    name: 'a drained node leaves its routes at the router',
    file: 'packages/speaker/src/main/bgp/bgp-announcer.ts',
    find: ' && !self.unschedulable',
    replace: '',
    tests: ['packages/speaker/src/main/bgp'],
  },
  {
    name: 'the kept configuration has the passwords of peers',
    file: 'packages/kube/src/kinds/kept-configuration.ts',
    find: '{ password, passwordNotKept, ...spec }',
    replace: '{ passwordNotKept, ...spec }',
    tests: ['packages/kube/src/kinds/kept-configuration'],
  },
  {
    name: 'an upgraded folder has no dormant peers',
    file: 'packages/kube/src/folder/state/dormant-peers.ts',
    find: "hasRun ? 'unlisted' : []",
    replace: '[]',
    tests: ['packages/kube/src/folder/state/dormant-peers'],
  },
  {
    name: 'the wait for the proxy outlasts a graceful restart',
    file: 'packages/speaker/src/main/bgp/bgp-announcer.ts',
    find: ' && !gracefulRestart',
    replace: '',
    tests: ['packages/speaker/src/main/bgp'],
  },
]
