import { expect, test } from '@jest/globals'
import { makeProgram } from './program.ts'

const program = makeProgram(() => {})
const commands = program.commands.filter((command) => command.name() !== 'names')

test.each(commands.map((command) => [command.name(), command] as const))(
  'the help of %s has an example that parses, and its own options first',
  async (name, command) => {
    const help = command.helpInformation()
    expect(help.match(/^[\w ]*options:$/gim)?.[0]).toBe('Options:')
    expect(help).toMatch(/^Exit codes:\n {2}0 /m)
    const words = /^Example: clarion (.*)\n\n/m.exec(help)?.[1]?.split(' ') ?? []
    const ran: string[] = []
    command.exitOverride().action(() => void ran.push(name))
    await program.exitOverride().parseAsync(words, { from: 'user' })
    expect(ran).toEqual([name])
  },
)

test('the list of commands is grouped, and has one line for each', () => {
  const [, ...groups] = program.helpInformation().split(/^\w+ Commands:\n/m)
  expect(groups).toHaveLength(5)
  expect(groups.join('').match(/^ .*/gm)).toHaveLength([...commands, 'help'].length)
})
