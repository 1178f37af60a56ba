/** The guards and the verdict of `clarion ui`. */
import type { Mutant } from './mutants.ts'

export const PAGE_MUTANTS: readonly Mutant[] = [
  {
    name: 'the address in the browser’s command line works twice',
    file: 'packages/cli/src/commands/ui/server.ts',
    find: '    codeEndsAt = clock.now()\n',
    replace: '',
    tests: ['packages/cli/src/commands/ui/server'],
  },
  {
    name: 'any host name that begins with localhost reaches the page',
    file: 'packages/cli/src/commands/ui/server.ts',
    find: '(:\\d+)?$/i',
    replace: '(:\\d+)?/i',
    tests: ['packages/cli/src/commands/ui/server'],
  },
  {
    name: 'a page on another local port reads the data',
    file: 'packages/cli/src/commands/ui/server.ts',
    find: " || from === 'same-site'",
    replace: '',
    tests: ['packages/cli/src/commands/ui/server'],
  },
  {
    name: 'a page that does not read fills the memory',
    file: 'packages/cli/src/commands/ui/view-stream.ts',
    find: 'page.writableLength > MOST_UNSENT_BYTES',
    replace: 'false',
    tests: ['packages/cli/src/commands/ui/view-stream'],
  },
  {
    name: 'a new login at another server is sent to the first one',
    file: 'packages/kube/src/client/connect.ts',
    find: '? present : first',
    replace: '? present : present',
    tests: ['packages/kube/src/client/connect'],
  },
  {
    name: 'the page advises an L2Advertisement for a Service of BGP',
    file: 'packages/cli/src/troubles/service-troubles.ts',
    find: '? announcement.no : bgp?.no',
    replace: '? announcement.no : announcement.no',
    tests: ['packages/cli/src/commands/ui/view/build-view'],
  },
  {
    name: 'the page is green although no speaker is heard',
    file: 'packages/cli/src/commands/ui/view/build-view.ts',
    find: 'if (!speakers.isLive)',
    replace: 'if (false)',
    tests: ['packages/cli/src/commands/ui/view/build-view'],
  },
  {
    name: 'addresses seem to move to a stand-in',
    file: 'packages/cli/src/commands/ui/view/survey.ts',
    find: 'standsInFor ?? node',
    replace: 'node',
    tests: ['packages/cli/src/commands/ui/view/build-view'],
  },
  {
    name: 'the page trusts its watches after the machine has slept',
    file: 'packages/cli/src/cluster/follow-lease.ts',
    find: ' || Date.now() - followed.answeredAt > READ_EVERY_MS + ANSWER_WITHIN_MS',
    replace: '',
    tests: ['packages/cli/src/cluster/follow-lease'],
  },
]
