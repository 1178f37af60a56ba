/** The alerts as a template: each can be turned off, has labels of its own, and any number of thresholds. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse, stringify } from 'yaml'
import { at, isPlainObject, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { ROOT } from '../../tools.ts'

const SOURCE = join(ROOT, 'kustomize', 'components', 'prometheus', 'rules.yaml')
const PLACE = '.Values.prometheus.prometheusRule'
const NO_POOL = 'pool!~""'
const USAGE = /^MetalLBAddressPoolUsage(\d+)Percent$/
const NUMBER = '__percent__'
const UPPER_BOUND = '__upper_bound__'
/** Sets $next to the lowest threshold above the present one, or to 100. */
const FIND_NEXT = [
  '{{- $percent := float64 .percent }}{{- $next := 100.0 }}',
  `{{- range $${PLACE}.addressPoolUsage.thresholds }}`,
  '{{- if gt (float64 .percent) $percent }}{{ $next = minf $next .percent }}{{ end }}',
  '{{- end }}',
].join('\n')
/** Without these values the alerts would fire forever. */
const NEEDS: Readonly<Record<string, string>> = {
  ClarionServiceNotAnnounced: '.Values.speaker.enabled',
  ClarionServiceNotAdvertised: '.Values.speaker.enabled',
  ClarionMetricsAbsent: '(int .Values.prometheus.metricsPort)',
}

export function alertRules(): readonly PlainObject[] {
  const [group] = listAt(parse(readFileSync(SOURCE, 'utf8')), 'spec', 'groups')
  return listAt(group, 'rules')
}

const listAt = (value: unknown, ...path: readonly string[]): readonly PlainObject[] => {
  const list = at(value, ...path)
  return Array.isArray(list) ? list.filter(isPlainObject) : []
}

/** `MetalLBStaleConfig` is staleConfig, as in MetalLB's values. */
export function valueKeyOf(alert: string): string {
  const name = USAGE.test(alert) ? 'AddressPoolUsage' : alert.replace(/^(MetalLB|Clarion)/, '')
  return name.replace(/^(BGP|BFD|.)/, (first) => first.toLowerCase())
}

export function alertsTemplate(): string {
  const [usage] = alertRules().filter((rule) => USAGE.test(String(rule.alert)))
  const single = alertRules().filter((rule) => !USAGE.test(String(rule.alert)))
  return [...single.map(one), ...(usage === undefined ? [] : [each(usage)])].join('')
}

function one(rule: PlainObject): string {
  const value = `${PLACE}.${valueKeyOf(String(rule.alert))}`
  const needed = NEEDS[String(rule.alert)]
  const condition = needed === undefined ? `${value}.enabled` : `and ${needed} ${value}.enabled`
  return `{{- if ${condition} }}\n${labelled(rule, `${value}.labels`, value)}{{- end }}\n`
}

/** One for each threshold, which ends where the next alert begins. The first one of the source is the pattern. */
function each(rule: PlainObject): string {
  const [, percent = ''] = USAGE.exec(String(rule.alert)) ?? []
  const said = (text: string) => text.replace(new RegExp(`\\b${percent}\\b|(?<=Usage)${percent}`, 'g'), NUMBER)
  const { alert, expr, annotations, ...rest } = rule
  const summary = said(textAt(annotations, 'summary') ?? '')
  const pattern = {
    alert: said(String(alert)),
    expr: said(String(expr)).replace(/ <= \d+$/, UPPER_BOUND),
    ...rest,
    annotations: { ...(isPlainObject(annotations) ? annotations : {}), summary },
  }
  const value = `$${PLACE}.addressPoolUsage`
  const text = labelled(pattern, '.labels', value).replaceAll(NUMBER, '{{ .percent }}').replace(UPPER_BOUND, upperBound)
  return `{{- if ${value}.enabled }}\n{{- range ${value}.thresholds }}\n${FIND_NEXT}\n${text}{{- end }}\n{{- end }}\n`
}

/** The highest threshold ends as that of the source does: when the alert about an exhausted pool fires. */
function upperBound(): string {
  const highest = alertRules().findLast(({ alert }) => USAGE.test(String(alert)))
  const [unlessExhausted] = / unless .*/.exec(String(highest?.expr)) ?? []
  return `{{ if lt $next 100.0 }} <= {{ $next }}{{ else }}${unlessExhausted}{{ end }}`
}

function withoutExcludedPools(text: string, value: string): string {
  return text.replaceAll(NO_POOL, `pool!~{{ ${value}.excludePools | quote }}`)
}

function labelled({ labels: _, annotations, ...rule }: PlainObject, labels: string, value: string): string {
  const { runbook_url, ...rest } = isPlainObject(annotations) ? annotations : {}
  const runbook = `__runbook__${runbook_url}`
  const text = stringify([{ ...rule, annotations: { ...rest, runbook_url: runbook } }], { version: '1.1', lineWidth: 0 })
  return withoutExcludedPools(text.replaceAll('{{', '{{ "{{" }}'), value)
    .replaceAll('"metallb-system"', '{{ $.Release.Namespace | quote }}')
    .replace('__runbook__', `{{ $${PLACE}.runbooks }}`)
    .replace(
      /^ {2}annotations:/m,
      `  {{- with ${labels} }}\n  labels:\n    {{- toYaml . | nindent 4 }}\n  {{- end }}\n  annotations:`,
    )
}
