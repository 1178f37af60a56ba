import { expect, test } from '@jest/globals'
import { LogLines } from '../machine/log-lines.ts'
import { waitForAllocation, waitForAnnouncement, waitForLoss, waitForMembers, waitForPools } from './log-contract.ts'

const IP = '192.0.2.128'

function said(...lines: readonly object[]): LogLines {
  const log = new LogLines('program')
  for (const [i, line] of lines.entries()) log.feed(`${JSON.stringify(line)}\n`, i)
  log.end('ended with code 0')
  return log
}

test('the controller’s log lines', async () => {
  const controller = said(
    { msg: 'config loaded', pools: ['lan'] },
    { msg: 'ip allocated', service: 'shop/voice', ips: ['192.0.2.129'], pool: 'lan' },
    { msg: 'ip allocated', service: 'shop/web', ips: [IP], pool: 'lan' },
  )
  expect(await waitForPools(controller)).toEqual(['lan'])
  expect(await waitForAllocation(controller, 'shop/web')).toEqual({ ip: IP, others: [], pool: 'lan' })
  await expect(waitForAllocation(controller, 'shop/other')).rejects.toThrow('waited for an address for shop/other')
})

test('gossip is complete when its last member is known', async () => {
  const speaker = said({ msg: 'joined', members: ['n1'] }, { msg: 'member joined', member: 'n2', members: ['n1', 'n2'] })
  expect((await waitForMembers(speaker, 2)).at).toBe(1)
  await expect(waitForMembers(speaker, 3)).rejects.toThrow('a ring of 3')
})

test('a takeover counts as an announcement, and a line before the mark does not', async () => {
  const others = [{ node: 'n2', why: 'NotOwner' }]
  const speaker = said(
    { msg: 'announcing', ip: '192.0.2.129', because: 'Started' },
    { msg: 'announcing', ip: IP, because: 'Started', others },
    { msg: 'heartbeats lost', verdict: 'lost', member: 'n3' },
    { msg: 'took over', ip: IP, from: 'n3', because: 'MemberLost' },
  )
  expect(await waitForAnnouncement(speaker, IP, 0)).toEqual({ at: 1, because: 'Started', others })
  expect(await waitForAnnouncement(speaker, IP, 2)).toEqual({ at: 3, because: 'MemberLost', others: [] })
  expect(await waitForLoss(speaker, 'n3', 0, 1)).toBe(2)
  await expect(waitForLoss(speaker, 'n2', 0, 1)).rejects.toThrow('it to miss n2')
})
