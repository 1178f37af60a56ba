/** Lets `clarion controller`, `clarion speaker` and `clarion demo` start those programs, if their bundles lie beside this one. */
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { CommandRefused } from '@clarion/program'
import type { Command } from 'commander'

interface OtherProgram {
  readonly file: string
  readonly about: string
}

const PROGRAMS: ReadonlyMap<string, OtherProgram> = new Map([
  ['controller', { file: 'controller.mjs', about: 'Run the controller' }],
  ['speaker', { file: 'speaker.mjs', about: 'Run the speaker of one node' }],
  [
    'demo',
    {
      file: 'demo/main.mjs',
      about: 'Show a failover on this machine',
    },
  ],
])

const pathOf = ({ file }: OtherProgram): string => fileURLToPath(new URL(`./${file}`, import.meta.url))
const isInstalled = (program: OtherProgram): boolean => existsSync(pathOf(program))

/** Returns the path of the program that the first argument names, or undefined if it names none that can run here. */
export function otherProgram(firstArgument: string | undefined): string | undefined {
  const program = PROGRAMS.get(firstArgument ?? '')
  return program !== undefined && process.platform === 'linux' && isInstalled(program) ? pathOf(program) : undefined
}

/** Registers the programs for --help and completion. On Linux they need no action, because main.ts starts them before parsing. */
export function listPrograms(program: Command): void {
  for (const [name, other] of PROGRAMS) {
    if (process.platform !== 'linux') refuseWithoutLinux(program.command(name, { hidden: true }))
    else if (isInstalled(other)) program.command(name).description(other.about)
  }
}

function refuseWithoutLinux(command: Command): void {
  command
    .allowUnknownOption()
    .allowExcessArguments()
    .action(() => {
      throw new CommandRefused(`The ${command.name()} needs Linux.`)
    })
}
