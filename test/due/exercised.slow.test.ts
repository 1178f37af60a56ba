import { expect, test } from '@jest/globals'
import { readRunnableParts, selectExercised } from './exercised.ts'
import { readImports } from './imports.ts'
import { listSteps } from './steps.ts'

const steps = listSteps()
const imports = await readImports(Object.values(steps).flatMap(({ entries }) => entries))
const listDue = (path: string) =>
  Object.entries(steps).flatMap(([name, step]) => (selectExercised([path], step, imports).length > 0 ? name : []))

const WITH_INSTALLATION = ['images, slow', 'apiserver, slow', 'API server, oldest', 'Kubernetes, the rest']

test.each([
  ['pnpm-lock.yaml', Object.keys(steps)],
  ['packages/heartbeat/src/rules/verdict.ts', Object.keys(steps)],
  ['charts/clarion/values.yaml', WITH_INSTALLATION],
  ['docs/install.md', WITH_INSTALLATION],
  ['test/kubernetes/flannel.test.ts', ['Kubernetes, the rest']],
  ['test/kubernetes/quick-start.test.ts', []],
  ['packages/l2/src/rules/answer-arp.test.ts', []],
  ['test/lanes/times/lan.normal.json', []],
  ['bench/results/README.md', []],
  ['CHANGELOG.md', []],
  ['.ci/passed.tsv', []],
])('a change of %s makes these steps due: %j', (path, due) => {
  expect(listDue(path)).toEqual(due)
})

test.each([
  ['packages/link/native/answers.c', 'lan, slow', 'charts/clarion/values.yaml'],
  ['packages/cli/src/program.ts', 'Kubernetes, the rest', 'test/fuzz/targets.ts'],
  ['test/chaos/judge-calm.ts', 'histories, 8 nodes', 'test/kubernetes/cluster.ts'],
  ['packages/heartbeat/src/rules/settle.ts', 'search', 'packages/cli/src/program.ts'],
])('%s concerns the step "%s", and %s does not', (exercised, step, other) => {
  expect(listDue(exercised)).toContain(step)
  expect(listDue(other)).not.toContain(step)
})

test('only the blocks and markers of a page count', () => {
  const page = (prose: string, marker: string, command: string) =>
    `${prose}\n<!-- handbook: ${marker} -->\n\`\`\`sh\n${command}\n\`\`\`\n${prose}`
  const parts = readRunnableParts(page('Run it.', 'exit 1', 'clarion doctor'))
  expect(readRunnableParts(page('Check it.', 'exit 1', 'clarion doctor'))).toBe(parts)
  expect(readRunnableParts(page('Run it.', 'exit 2', 'clarion doctor'))).not.toBe(parts)
  expect(readRunnableParts(page('Run it.', 'exit 1', 'clarion plan'))).not.toBe(parts)
})
