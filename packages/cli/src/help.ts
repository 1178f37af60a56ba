/** The help of a command has an example, then its own options, then those that all commands share. */
import type { Command } from 'commander'
import { SHARED_OPTIONS } from './options.ts'

const EXAMPLES: Readonly<Record<string, string>> = {
  ui: '--no-open --port 8470',
  explain: 'web -n shop --connect',
  pools: '-o wide',
  addresses: 'lan --free 3',
  owners: '--watch',
  peers: '--router-config frr',
  doctor: '-o wide',
  plan: '-f pools.yaml',
  backup: 'clarion-backup.yaml',
  restore: 'clarion-backup.yaml --dry-run',
  leave: '--context staging',
  diagnose: '--archive help.tar.gz',
  netbox: '--url https://netbox.example.com --dry-run',
  convert: '-f cilium-pools.yaml',
  completion: 'bash',
  version: '',
}

export function arrangeHelp(command: Command): void {
  const name = command.name()
  const example = name in EXAMPLES ? `\n\nExample: clarion ${name} ${EXAMPLES[name]}`.trimEnd() : ''
  const files = command.options.some(({ long }) => long === '--filename') ? 'each file or folder needs its own -f; ' : ''
  command.showHelpAfterError(`(${files}clarion ${name} --help lists the options)`).configureHelp({
    commandDescription: () => command.description() + example,
    groupItems(_, visible, groupOf) {
      const groups = [...Map.groupBy(visible, groupOf)]
      return new Map(groups.sort(([a], [b]) => Number(a === SHARED_OPTIONS) - Number(b === SHARED_OPTIONS)))
    },
  })
}
