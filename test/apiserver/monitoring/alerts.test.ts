/** Each alert fires when it should, with its labels and a sentence, and ends: by promtool, on the rules as they are shipped. */

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { stringify } from 'yaml'
import { at } from '../../../packages/kinds/src/plain.ts'
import { alertRules } from '../../../scripts/generate/chart/alerts.ts'
import { openScrapedCluster, PODS } from '../../sim/scraped-cluster.ts'
import { type AlertCase, CASES, fillIn } from '../../unit/alert-cases.ts'
import { openHelm } from '../kubernetes/helm.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { findInPrometheus, NO_PROMETHEUS } from '../kubernetes/prometheus.ts'

/** The alert, the series that ends with the pods, what the pods of the other program report, and the summary. */
const WITHOUT_PODS = [
  ['ClarionNoLeader', 'clarion_leader', 'clarion_gossip_members', 'no controller leads in metallb-system'],
  [
    'ClarionServiceNotAnnounced',
    'clarion_gossip_members',
    'metallb_allocator_services_allocated_total',
    'Services with an address and no node that answers: 7',
  ],
] as const
/** Values of the chart, and the only alert that fires at each percentage. */
const FULL_POOLS = [
  [
    'by default',
    {},
    { 76: 'Usage75Percent', 85: 'Usage75Percent', 86: 'Usage85Percent', 99: 'Usage95Percent', 100: 'Exhausted' },
  ],
  [
    'with thresholds in any order',
    { addressPoolUsage: { thresholds: [{ percent: 90 }, { percent: 50 }, { percent: 100 }, { percent: 70 }] } },
    { 51: 'Usage50Percent', 80: 'Usage70Percent', 91: 'Usage90Percent', 100: 'Exhausted' },
  ],
  ['if the last alert is off', { addressPoolExhausted: { enabled: false } }, { 100: 'Usage95Percent' }],
  ['if the last alert excludes it', { addressPoolExhausted: { excludePools: 'la.' } }, { 100: 'Usage95Percent' }],
] as const
const SCRAPES = 3
const promtool = findInPrometheus('promtool')

describe('the alerts', { skip: promtool === undefined ? NO_PROMETHEUS : false }, () => {
  let folder: string
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'clarion-alerts-'))
    writeFileSync(join(folder, 'rules.yaml'), stringify({ groups: [{ name: 'metallb.rules', rules: alertRules() }] }))
  })
  after(() => rmSync(folder, { recursive: true }))
  const check = (...args: readonly string[]) => {
    const { status, stdout, stderr } = spawnSync(promtool ?? '', args, { cwd: folder, encoding: 'utf8' })
    assert.equal(status, 0, stdout + stderr)
  }

  test('each has its case', () => {
    assert.deepEqual(
      CASES.map(({ alert }) => alert),
      alertRules().map(({ alert }) => alert),
    )
  })
  test('are rules', () => check('check', 'rules', '--lint-fatal', 'rules.yaml'))
  for (const one of CASES) {
    test(`${one.alert} fires and ends`, () => {
      writeFileSync(join(folder, `${one.alert}.yaml`), stringify(promtoolTest(one)))
      check('test', 'rules', `${one.alert}.yaml`)
    })
  }
  for (const [alert, gone, beside, summary] of WITHOUT_PODS) {
    test(`${alert} fires also when no pod reports ${gone}`, () => {
      const rule = alertRules().find((one) => one.alert === alert)
      const labels = { namespace: 'metallb-system', job: 'clarion' }
      const fires = {
        exp_labels: { ...labels, severity: at(rule, 'labels', 'severity') },
        exp_annotations: annotationsOf(rule, summary),
      }
      const series = (name: string, values: string) => ({
        series: `${name}{namespace="metallb-system",job="clarion",pod="a"}`,
        values,
      })
      const tests = [
        {
          interval: '1m',
          input_series: [
            series(gone, `${alert === 'ClarionNoLeader' ? 1 : 3}x5 stale`),
            series(beside, '7x60'),
            series('clarion_services_not_advertised', '0x60'),
          ],
          alert_rule_test: [
            { eval_time: '5m', alertname: alert, exp_alerts: [] },
            { eval_time: '14m', alertname: alert, exp_alerts: [fires] },
          ],
        },
      ]
      writeFileSync(join(folder, 'gone.yaml'), stringify({ rule_files: ['rules.yaml'], evaluation_interval: '1m', tests }))
      check('test', 'rules', 'gone.yaml')
    })
  }
  test('ClarionServiceNotAnnounced is quiet where another program announces all Services', () => {
    const series = (name: string, labels = '') => ({
      series: `${name}{namespace="metallb-system",job="clarion",pod="a"${labels}}`,
      values: '7x60',
    })
    const input_series = [
      series('metallb_allocator_services_allocated_total'),
      series('clarion_services_not_advertised', ',reason="NotAdvertised"'),
    ]
    const alert_rule_test = [{ eval_time: '14m', alertname: 'ClarionServiceNotAnnounced', exp_alerts: [] }]
    const tests = [{ interval: '1m', input_series, alert_rule_test }]
    writeFileSync(join(folder, 'other.yaml'), stringify({ rule_files: ['rules.yaml'], evaluation_interval: '1m', tests }))
    check('test', 'rules', 'other.yaml')
  })
  test('MetalLBBGPSessionDown names the pod and the address for a speaker of MetalLB', () => {
    const alert = 'MetalLBBGPSessionDown'
    const labels = { namespace: 'metallb-system', job: 'clarion', pod: 'speaker-1', peer: '192.0.2.1:179', vrf: 'default' }
    const ofClarion = CASES.find((one) => one.alert === alert)
    assert.ok(ofClarion !== undefined)
    const summary = 'speaker-1 has no BGP session with 192.0.2.1:179'
    writeFileSync(join(folder, 'metallb.yaml'), stringify(promtoolTest({ ...ofClarion, beside: [], labels, summary })))
    check('test', 'rules', 'metallb.yaml')
  })
  for (const [when, values, alertByUse] of FULL_POOLS) {
    test(`a pool has one alert for each family ${when}`, { skip: whyNoKubectl() ?? false }, async () => {
      writeFileSync(join(folder, 'chart.yaml'), stringify({ groups: [{ name: 'chart', rules: await renderRules(values) }] }))
      const tests = Object.entries(alertByUse).map(([used, alert]) => poolTest(Number(used), `MetalLBAddressPool${alert}`))
      writeFileSync(join(folder, 'pool.yaml'), stringify({ rule_files: ['chart.yaml'], evaluation_interval: '1m', tests }))
      check('test', 'rules', 'pool.yaml')
    })
  }
  test('a pool that is exhausted again and again, each time for less than a minute, has an alert at all times', () => {
    const input_series = [{ series: 'clarion_pool_use_ratio{pool="lan",family="ipv4"}', values: '0.9 1 1 0.9 1 1 0.9' }]
    const [expr, exp_samples] = ['count(ALERTS{pool="lan",alertstate="firing"})', [{ labels: '{}', value: 1 }]]
    const promql_expr_test = [0, 30, 60, 90, 120, 150, 180].map((seconds) => ({ expr, eval_time: `${seconds}s`, exp_samples }))
    const tests = [{ interval: '30s', input_series, promql_expr_test }]
    writeFileSync(join(folder, 'busy.yaml'), stringify({ rule_files: ['rules.yaml'], evaluation_interval: '30s', tests }))
    check('test', 'rules', 'busy.yaml')
  })
  for (const [cluster, lateMs, alerts] of [
    ['a healthy simulated cluster', 2, []],
    ['one whose timers are 60 ms late', 60, ['ClarionHeartbeatsLate']],
  ] as const) {
    test(`the metrics of ${cluster} begin ${alerts.join() || 'no alert'}`, async () => {
      const expr = 'group by (alertname) (count_over_time(ALERTS[1h]))' // An alert that is still pending counts too.
      const exp_samples = alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 }))
      const promql_expr_test = [{ expr, eval_time: `${SCRAPES - 1}m`, exp_samples }]
      const tests = [{ interval: '1m', input_series: await recordSeries(lateMs), promql_expr_test }]
      writeFileSync(join(folder, 'cluster.yaml'), stringify({ rule_files: ['rules.yaml'], evaluation_interval: '1m', tests }))
      check('test', 'rules', 'cluster.yaml')
    })
  }
})

test('the chart has the same alerts', { skip: whyNoKubectl() ?? false }, async () => {
  const rules = await renderRules({})
  const missing = alertRules().filter((rule) => !rules.some((one) => isDeepStrictEqual(one, rule)))
  assert.deepEqual([rules.length, missing], [alertRules().length, []])
})

async function renderRules(ofRule: object): Promise<readonly unknown[]> {
  const lifetime: Lifetime = openLifetime()
  const values = { prometheus: { prometheusRule: { enabled: true, ...ofRule } } }
  const objects = await openHelm('metallb-system', lifetime).template('metallb', values, ['--show-only', 'templates/alerts.yaml'])
  lifetime.end()
  const groups = at(objects[0], 'spec', 'groups')
  return Array.isArray(groups) ? groups[0].rules : []
}

/** A pool with 100 addresses in each family, of which `used` are used. */
function poolTest(used: number, alert: string) {
  const families = ['ipv4', 'ipv6']
  const input_series = families.map((family) => ({
    series: `clarion_pool_use_ratio{pool="lan",family="${family}"}`,
    values: `${used / 100}x10`,
  }))
  const exp_samples = families.map((family) => ({ labels: `{alertname="${alert}",family="${family}"}`, value: 1 }))
  const expr = 'count by (alertname, family) (ALERTS{pool="lan"})'
  return { interval: '1m', input_series, promql_expr_test: [{ expr, eval_time: '5m', exp_samples }] }
}

/** Scrapes all pods of a simulated cluster once a minute. */
async function recordSeries(lateMs: number): Promise<readonly { readonly series: string; readonly values: string }[]> {
  const { sim, scrape } = await openScrapedCluster(lateMs)
  const recorded = new Map<string, string[]>()
  for (let minute = 0; minute < SCRAPES; minute++) {
    if (minute > 0) await sim.after(60_000)
    for (const pod of PODS) {
      for (const [, name, labels, value = ''] of (await scrape(pod)).matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
        const series = `${name}{namespace="metallb-system",job="clarion",pod="${pod}",${labels ?? ''}}`
        recorded.set(series, (recorded.get(series) ?? Array(SCRAPES).fill('_')).with(minute, value))
      }
    }
  }
  return Array.from(recorded, ([series, values]) => ({ series, values: values.join(' ') }))
}

const annotationsOf = (rule: unknown, summary: string) => ({
  summary,
  description: fillIn(String(at(rule, 'annotations', 'description')), {}),
  runbook_url: at(rule, 'annotations', 'runbook_url'),
})

function valuesOf({ while: bad, after: good, counts }: AlertCase): string {
  if (bad === 'absent') return `${good}x5 stale _x10 ${good}x30`
  return counts ? `0+${good}x5 ${good}+${bad}x10 ${bad * 11}+${good}x30` : `${good}x5 ${bad}x10 ${good}x30`
}

/** Quiet for five minutes, then ten in which it fires at the end, then thirty in which it is quiet at the end. */
function promtoolTest(alertCase: AlertCase) {
  const { alert, beside = [], series, alike = [], while: bad, shown = bad, labels, severity, summary } = alertCase
  const rule = alertRules().find((one) => one.alert === alert)
  const changing = [series, ...alike].map((name) => ({ series: name, values: valuesOf(alertCase) }))
  const none = { alertname: alert, exp_alerts: [] }
  const description = fillIn(String(at(rule, 'annotations', 'description')), labels, shown)
  const annotations = { summary, description, runbook_url: at(rule, 'annotations', 'runbook_url') }
  return {
    rule_files: ['rules.yaml'],
    evaluation_interval: '1m',
    tests: [
      {
        interval: '1m',
        input_series: [...changing, ...beside.map(([name, value]) => ({ series: name, values: `${value}x60` }))],
        alert_rule_test: [
          { eval_time: '5m', ...none },
          {
            eval_time: '14m',
            alertname: alert,
            exp_alerts: [{ exp_labels: { ...labels, severity }, exp_annotations: annotations }],
          },
          { eval_time: '40m', ...none },
        ],
      },
    ],
  }
}
