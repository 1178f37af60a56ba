/** The table of `clarion owners`. */

import { age, describeCause, type OwnerReports } from '@clarion/diagnosis'
import type { Paint } from '../output/paint.ts'
import { table } from '../output/table.ts'

export function renderOwners({ at, owners, notes, isBlind }: OwnerReports, paint: Paint): string {
  const noOwner = isBlind ? 'unknown' : paint.bad('nobody')
  const rows = owners.map((owner) => {
    const { address, service, node, interfaces, since } = owner
    const duration = since === null ? '-' : age(Date.parse(since), Date.parse(at))
    const placeholder = owner.from === 'bgp' ? '-' : noOwner
    return [address, service, node ?? placeholder, interfaces.join(',') || '-', duration, describeCause(owner)]
  })
  const head = ['ADDRESS', 'SERVICE', 'NODE', 'INTERFACES', 'SINCE', 'WHY']
  const unanswered = owners.find(({ from }) => from === 'nobody' && !isBlind)
  let text = rows.length === 0 ? 'No Service has an address.\n' : table(head, rows)
  if (unanswered !== undefined)
    text += `\n\`clarion explain ${unanswered.service}\` shows why no node answers, and how to fix it.\n`
  if (notes.length > 0) text += `\n${notes.join('\n')}\n`
  return text
}
