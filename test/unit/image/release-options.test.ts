import { expect, test } from '@jest/globals'
import { parseOptions } from '../../../scripts/release/options.ts'

const parse = (line: string, compilers: readonly string[] = ['amd64']) =>
  parseOptions(line.split(' ').filter(Boolean), ({ name }) => compilers.includes(name))

test.each([
  ['', ['amd64', 'arm64'], ['amd64', 'arm64'], []],
  ['', ['arm64'], ['arm64'], ['amd64']],
  ['--arch arm64', ['amd64'], ['arm64'], []],
  ['--arch arm64,amd64 --arch x64', ['amd64'], ['amd64', 'arm64'], []],
])('"%s" with compilers for %j builds %j and reports %j as left out', (line, compilers, built, reported) => {
  const { architectures, leftOut } = parse(line, compilers)
  expect(architectures.map(({ name }) => name)).toEqual(built)
  expect(leftOut.map(({ name }) => name)).toEqual(reported)
})

test('nothing is pushed and TLS is checked unless a flag says otherwise', () => {
  expect(parse('--image registry.example/clarion')).toMatchObject({ push: false, chartsAt: undefined, insecureRegistry: false })
})

test.each([
  ['--push', '--push needs --image'],
  [`--push --image registry.example/clarion@sha256:${'0'.repeat(64)}`, 'without a digest'],
  ['--push --image https://registry.example/clarion', 'no name of an image'],
  ['--push-charts charts', 'needs a place'],
  ['--push-charts https://registry.example/charts', 'needs a place'],
  ['--image registry.example/clarion --push-charts oci://registry.example/', 'would overwrite the image'],
  ['--arch riscv64', 'there are amd64, arm64'],
])('%s is refused', (line, sentence) => {
  expect(() => parse(line)).toThrow(sentence)
})
