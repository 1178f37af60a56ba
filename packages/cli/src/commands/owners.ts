/** The table of `clarion owners`. */

import { age, describeCause, type OwnerReports } from '@clarion/diagnosis'
import type { Paint } from '../output/paint.ts'
import { table } from '../output/table.ts'

export function renderOwners({ at, owners, notes, isBlind }: OwnerReports, paint: Paint): string {
  const rows = owners.map((owner) => {
    const { address, service, node, interfaces, since } = owner
    const long = since === null ? '-' : age(Date.parse(since), Date.parse(at))
    return [
      address,
      service,
      node ?? (owner.from === 'bgp' ? '-' : isBlind ? 'unknown' : paint.bad('nobody')),
      interfaces.join(',') || '-',
      long,
      describeCause(owner),
    ]
  })
  const head = ['ADDRESS', 'SERVICE', 'NODE', 'INTERFACES', 'SINCE', 'WHY']
  const unanswered = owners.find(({ from }) => from === 'nobody' && !isBlind)
  return [
    rows.length === 0 ? 'No Service has an address.\n' : table(head, rows),
    ...(unanswered === undefined
      ? []
      : [`\n\`clarion explain ${unanswered.service}\` shows why no node answers, and how to fix it.\n`]),
    ...(notes.length > 0 ? ['\n', ...notes.map((note) => `${note}\n`)] : []),
  ].join('')
}
