import assert from 'node:assert/strict'

/** Returns the commands that a reader would copy from below a heading of `clarion plan`. */
export function copyCommands(printed: string, heading: 'To migrate:' | 'To go back:'): readonly string[] {
  const section = printed.split('\n\n').find((text) => text.startsWith(heading)) ?? ''
  return section.match(/(?<=^ {5})\S.*/gm) ?? assert.fail(`no commands below "${heading}" in:\n${printed}`)
}
