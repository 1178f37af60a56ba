import { spawnSync } from 'node:child_process'
import { describe, expect, test } from '@jest/globals'
import { makeProgram } from '../program.ts'
import { completion } from './completion.ts'

const program = makeProgram(() => {})
const BASH = completion(program, 'bash')

/** The completions of bash after these words, the last of them unfinished. */
function offered(...words: readonly string[]): readonly string[] {
  const line = `COMP_WORDS=(${['clarion', ...words].map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length}; COMP_LINE="\${COMP_WORDS[*]}"`
  const { stdout, stderr, status } = spawnSync(
    'bash',
    ['-c', `${BASH}\nclarion() { echo "$*" | tr ' ' ,; }; ${line}; _clarion; printf '%s\\n' "\${COMPREPLY[@]}"`],
    {
      encoding: 'utf8',
    },
  )
  expect([status, stderr]).toEqual([0, ''])
  return stdout.split('\n').filter((word) => word !== '')
}

describe('completion', () => {
  test('in bash: commands, subcommands, options, and their values', () => {
    expect(offered('')).toEqual(expect.arrayContaining(['explain', 'pools', 'owners', 'plan', 'doctor', 'leave', 'completion']))
    expect(offered('pl')).toEqual(['plan'])
    expect(offered('explain', 'service', '--name')).toEqual(['--namespace'])
    expect(offered('plan', '--off')).toEqual(['--offline'])
    for (const flag of ['--output', '-o'])
      expect(offered('pools', flag, '')).toEqual(['table', 'wide', 'json', 'yaml', 'nftables'])
    expect(offered('plan', '-f', '')).toEqual([]) // the shell offers files then
  })

  test('in bash: names come from the cluster that the line has chosen', () => {
    expect(offered('--context', 'lab', 'explain', '-n', 'shop', '')).toEqual(['names,services,--context,lab,-n,shop'])
    expect(offered('addresses', '')).toEqual(['names,pools'])
    expect(offered('--context', '')).toEqual(['names,contexts'])
  })

  test('in zsh as in bash, in fish line by line', () => {
    expect(completion(program, 'zsh')).toBe(`autoload -Uz bashcompinit && bashcompinit\n${BASH}`)
    const fish = completion(program, 'fish')
    expect(fish).toContain(
      "complete -c clarion -n '__fish_use_subcommand' -f -a pools -d 'Show how full the address pools are'\n",
    )
    expect(fish).toContain(
      "complete -c clarion -n '__fish_seen_subcommand_from plan' -l offline -d 'check the manifests alone, without a cluster'\n",
    )
    expect(fish.split('\n').every((line) => line === '' || line.startsWith('complete -c clarion -n '))).toBe(true)
  })
})
