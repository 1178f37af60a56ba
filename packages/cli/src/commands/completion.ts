/** Scripts that complete clarion's words in a shell. They are made of the commands themselves, and get names from `clarion names`. */
import { readFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'
import { connectCluster } from '@clarion/diagnosis'
import type { Command, Option } from 'commander'
import { parse } from 'yaml'
import * as z from 'zod'
import type { CommonOptions } from '../options.ts'

export const SHELLS = ['bash', 'zsh', 'fish'] as const
export type Shell = (typeof SHELLS)[number]

export const NAME_KINDS = ['services', 'pools', 'namespaces', 'contexts'] as const
export type NameKind = (typeof NAME_KINDS)[number]

/** The names that follow these commands and options. */
const NAMES_AFTER: Readonly<Record<string, NameKind>> = {
  explain: 'services',
  pools: 'pools',
  addresses: 'pools',
  '--namespace': 'namespaces',
  '--context': 'contexts',
}

/** A shell expands the words that it offers, so a name with any other character is left out. */
const HARMLESS = /^[\w./:@-]+$/

/** Returns one name in a line. */
export async function listNames(kind: NameKind, options: CommonOptions): Promise<string> {
  const names = kind === 'contexts' ? await listContexts(options) : await listObjects(kind, options)
  return [...new Set(names)]
    .flatMap((name) => (HARMLESS.test(name) ? `${name}\n` : []))
    .sort()
    .join('')
}

async function listObjects(kind: NameKind, options: CommonOptions): Promise<readonly string[]> {
  const connection = await connectCluster(options)
  connection.close()
  const { facts, settings } = connection
  const services = [...facts.services.values()]
  if (kind === 'pools') return facts.config.pools.map(({ name }) => name)
  if (kind === 'namespaces') return [connection.namespace, ...services.map(({ namespace }) => namespace)]
  const only = settings?.serviceNamespace
  return services.flatMap(({ key, namespace, name }) => (only === undefined ? key : namespace === only ? name : []))
}

const withContexts = z.object({ contexts: z.array(z.object({ name: z.string() })) })

async function listContexts({ kubeconfig }: CommonOptions): Promise<readonly string[]> {
  const paths = (kubeconfig ?? (process.env.KUBECONFIG || join(homedir(), '.kube', 'config'))).split(delimiter)
  const files = await Promise.allSettled(paths.map(async (path) => withContexts.parse(parse(await readFile(path, 'utf8')))))
  return files.flatMap((file) => (file.status === 'fulfilled' ? file.value.contexts.map(({ name }) => name) : []))
}

export function completion(program: Command, shell: Shell): string {
  const commands = program.createHelp().visibleCommands(program)
  return { bash: bash(commands), zsh: `autoload -Uz bashcompinit && bashcompinit\n${bash(commands)}`, fish: fish(commands) }[
    shell
  ]
}

const flagsOf = ({ short, long }: Option): string => [short ?? [], long ?? []].flat().join('|')

/** The options that choose the cluster are passed on to `clarion names`. */
function bash(commands: readonly Command[]): string {
  const offer = (after: string, words: readonly string[]) =>
    `words='${words.join(' ')}'; names=${NAMES_AFTER[after] ?? "''"} ;;\n`
  const byCommand = commands.map((command) => {
    const flags = command.options.flatMap(({ long }) => long ?? [])
    return `    ${command.name()}) ${offer(command.name(), [...flags, '--help'])}`
  })
  const withValue = commands.flatMap((command) =>
    command.options.filter(({ required }) => required).map((option) => ({ command, option })),
  )
  const byOption = withValue.map(({ command, option }) => {
    const patterns = flagsOf(option).replaceAll(/[^|]+/g, (flag) => `${option.argChoices ? command.name() : '*'}:${flag}`)
    return `    ${patterns}) ${offer(option.long ?? '', option.argChoices ?? [])}`
  })
  const all = commands.map((command) => command.name())
  return `_clarion() {
  local cur=\${COMP_WORDS[COMP_CWORD]} place='' words='${all.join(' ')} --help' names='' word before=''
  local -a line where
  # COMP_WORDS is split at = and : too. zsh spells the option of read with a capital.
  read -r -a line <<< "$COMP_LINE" 2>/dev/null || read -r -A line <<< "$COMP_LINE"
  for word in "\${line[@]}"; do
    case "$before" in --context|--kubeconfig|--cluster|-n|--namespace) [ "$word" = "$cur" ] || where+=("$before" "$word") ;; esac
    case "$word" in --context=*|--kubeconfig=*|--cluster=*|--namespace=*) where+=("$word") ;; ${all.join('|')}) place=\${place:-$word} ;; esac
    before=$word
  done
  [ "$place" != "$cur" ] || place=''
  case "$place" in
${byCommand.join('')}  esac
  case "$place:\${COMP_WORDS[COMP_CWORD-1]}" in
${[...new Set(byOption)].join('')}  esac
  if [ -n "$names" ] && [ "\${cur:0:1}" != - ]; then words=$("\${COMP_WORDS[0]}" names "$names" "\${where[@]}" 2>/dev/null); fi
  COMPREPLY=($(compgen -W "$words" -- "$cur"))
}
complete -o default -F _clarion clarion kubectl-clarion
`
}

function fish(commands: readonly Command[]): string {
  const namesAfter = (word: string) => NAMES_AFTER[word] && `(clarion names ${NAMES_AFTER[word]} 2>/dev/null)`
  const lines = commands.flatMap((command) => {
    const name = command.name()
    const when = `complete -c clarion -n '__fish_seen_subcommand_from ${name}'`
    return [
      `complete -c clarion -n '__fish_use_subcommand' -f -a ${name} -d '${quoted(command.summary() || command.description())}'`,
      ...(name in NAMES_AFTER ? [`${when} -f -a '${namesAfter(name)}'`] : []),
      ...command.options.map(({ long = '', description, argChoices }) => {
        const values = argChoices?.join(' ') ?? namesAfter(long)
        return `${when} -l ${long.slice(2)} -d '${quoted(description)}'${values ? ` -x -a '${values}'` : ''}`
      }),
    ]
  })
  return `${lines.join('\n')}\n`
}

const quoted = (text: string): string => text.replace(/['\\]/g, '\\$&')
