import { expect, test } from '@jest/globals'
import type { CommanderError } from 'commander'
import { makeProgram } from './program.ts'
import { runCommand } from './run.ts'

const program = makeProgram(() => {})
const commands = program.commands.filter((command) => command.name() !== 'names')

const names = commands.map((command) => command.name())

async function helpOf(name: string): Promise<string> {
  let help = ''
  const out = { write: (text: string) => (help += text) }
  expect(await runCommand([name, '--help'], {}, out, out)).toBe(0)
  return help
}

/** Parses the words with a fresh program, and returns the command that they would run. */
async function parseExample(words: readonly string[]): Promise<string> {
  const ran: string[] = []
  const fresh = makeProgram(() => {})
  fresh.exitOverride().configureOutput({ writeOut: () => {} })
  for (const command of fresh.commands) command.exitOverride().action(() => void ran.push(command.name()))
  await fresh.parseAsync(words, { from: 'user' }).catch((error: CommanderError) => {
    if (error.code !== 'commander.version') throw error
    ran.push('version')
  })
  return ran.join()
}

test.each(names)('the help of %s has two to four commented examples that parse, and its own options first', async (name) => {
  const help = await helpOf(name)
  expect(help.match(/^[\w ]*options:$/gim)?.[0]).toBe('Options:')
  const [, section = ''] = /^Examples:\n(.*)\n\nExit codes:\n {2}0 /ms.exec(help) ?? []
  const examples = section.split('\n\n')
  expect([2, 3, 4]).toContain(examples.length)
  for (const example of examples) {
    expect(example).toMatch(/^ {2}# [A-Z].{0,75}\n {2}.{1,78}$/)
    const words = /\n.*\bclarion ([^|>)]*)/.exec(example)?.[1]?.trim().split(' ') ?? []
    expect(await parseExample(words)).toBe(name)
  }
})

test('a footer appears only under the commands that use its options', async () => {
  const helps = await Promise.all(names.map(helpOf))
  const having = (text: string) => names.filter((_, i) => helps[i]?.includes(text))
  expect(having('--speaker-sockets')).toEqual(['ui', 'explain', 'owners', 'doctor', 'diagnose'])
  expect(names.filter((name) => !having('installed pods').includes(name))).toEqual(['convert', 'completion', 'version'])
})

test('the list of commands is grouped, and has one line for each', () => {
  const [, ...groups] = program.helpInformation().split(/^\w+ Commands:\n/m)
  expect(groups).toHaveLength(5)
  expect(groups.join('').match(/^ .*/gm)).toHaveLength([...commands, 'help'].length)
})
