/** `doctor`, `explain` and the page must say the same about a Service. The page only reads, so it knows nothing of connections. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { get } from 'node:http'
import type { Explanation } from '../../../packages/diagnosis/src/reports/explanation.ts'
import type { Examination } from '../../../packages/diagnosis/src/verdict.ts'
import type { View } from '../../../packages/ui/src/view.ts'
import type { Row } from './row.ts'
import type { Site } from './site.ts'

/** These checks send something from the machine of `doctor`. */
const NOT_ON_PAGE = ['connect', 'arp', 'icmp', 'route', 'webhook']

/** The first event of a stream is the whole view. */
async function readView({ address, socketPath }: Site['page']): Promise<View> {
  const request = get(`${address}events`, { socketPath, agent: false, signal: AbortSignal.timeout(30_000) })
  const [response] = await once(request, 'response')
  let text = ''
  for await (const piece of response.setEncoding('utf8')) {
    text += piece
    const data = /^data: (.*"verdict".*)\n\n/m.exec(text)?.[1]
    if (data !== undefined) return JSON.parse(data)
  }
  assert.fail(`the page has no view: ${text}`)
}

export async function assertAgreement(site: Site, { service = 'web', is, allSay }: Row): Promise<void> {
  const key = `default/${service}`
  const ask = async (...words: readonly string[]) => JSON.parse((await site.clarion('lan', ...words, '-o', 'json')).printed)
  const [doctor, explained, page]: [Examination, Explanation, View] = await Promise.all([
    ask('doctor'),
    ask('explain', service, '--connect'),
    readView(site.page),
  ])
  const said = {
    doctor: JSON.stringify(doctor),
    explain: JSON.stringify(explained),
    page: JSON.stringify(page.needs),
  }
  const problems = doctor.findings.filter(({ level }) => level === 'problem')
  const isDown = doctor.down.includes(key)

  const ofCluster = problems.filter(({ check, message }) => check !== 'connect' && message.includes(key))
  const isWarnedOf = doctor.findings.some(
    ({ level, check, message }) => level === 'warning' && check === 'services' && message.includes(key),
  )
  assert.equal(said.page.includes(`"${key}"`), isDown || isWarnedOf || ofCluster.length > 0, said.page)
  const warns = doctor.findings.some(({ level, check }) => level === 'warning' && !NOT_ON_PAGE.includes(check))
  if (is === 'healthy' || is === 'warned') assert.equal(page.verdict.level, warns ? 'unknown' : 'well', said.page)
  if (problems.some(({ check }) => !NOT_ON_PAGE.includes(check))) assert.equal(page.verdict.level, 'bad', said.page)
  const hasCause = doctor.findings.some(({ cause, message }) => cause !== undefined && message.includes(key))
  for (const need of page.needs.filter(({ names }) => ofCluster.length > 0 && names.some(({ text }) => text === key)))
    assert.ok(
      need.helps.includes('its cause')
        ? hasCause
        : ofCluster.some(({ remedy }) => remedy === [need.helps, need.command ?? []].flat().join(' ')),
      said.page,
    )

  const hasNoIp = explained.addresses.length === 0
  const attempt = isDown || hasNoIp ? { result: 'Failed', place: null } : doctor.connections.find((one) => one.service === key)
  assert.deepEqual([explained.connection?.result, explained.connection?.place], [attempt?.result, attempt?.place], said.explain)
  if (isDown) assert.equal(explained.verdict.outcome, 'Fails', said.explain)
  for (const reason of ofCluster.flatMap(({ message }) => /^[^(]*\((\w+)\): /.exec(message)?.[1] ?? []))
    assert.ok(said.explain.includes(reason), `${reason}: ${said.explain}`)

  if (allSay) for (const text of Object.values(said)) assert.match(text, allSay)
}
