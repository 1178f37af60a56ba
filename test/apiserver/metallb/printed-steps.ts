import assert from 'node:assert/strict'

type Heading = 'To migrate:' | 'To go back:'

/** Returns the blocks that a reader would copy from below a heading of `clarion plan`, one for each step with commands. */
export function copyBlocks(printed: string, heading: Heading): readonly string[] {
  const section = printed.split('\n\n').find((text) => text.startsWith(heading)) ?? ''
  return section.match(/(^ {5}\S.*\n?)+/gm) ?? assert.fail(`no commands below "${heading}" in:\n${printed}`)
}

/** `bash -e` overlooks a failure before `&&`, so this returns the commands one by one. */
export const copyCommands = (printed: string, heading: Heading): readonly string[] =>
  copyBlocks(printed, heading).flatMap((block) => block.trim().split(/ &&\n +/))

/** Takes the output of `kubectl get -o name`. The way back leaves these objects, because a newer MetalLB may need them. */
export const omitSpared = (names: string, before: string): string =>
  names.replace(/^(customresource\S+\.metallb\.io|(service|configmap)\/metallb-\S+)\n/gm, (line) =>
    before.includes(line) ? line : '',
  )
