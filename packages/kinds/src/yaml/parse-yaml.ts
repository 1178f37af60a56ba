import { isAlias, isMap, isNode, isScalar, isSeq, LineCounter, type Node, type ParsedNode } from 'yaml'
import { isPlainObject, type Plain } from '../plain.ts'
import { DEEPEST, streamYaml, TOO_DEEP } from './stream-yaml.ts'

/** One object of a file and its first line. `broken`: why its YAML is no JSON value. */
export interface ParsedObject {
  readonly line: number
  readonly value: Plain
  readonly broken?: string
  readonly misread?: readonly Misread[]
}

/** A value that is text here and something else for kubectl, at a place where the API server accepts only text. */
export interface Misread {
  readonly line: number
  readonly key: string
  readonly as: 'boolean' | 'number'
}

export interface YamlProblem {
  readonly line: number
  readonly message: string
}

export type ParsedYaml = { readonly objects: readonly ParsedObject[] } | { readonly problems: readonly YamlProblem[] }

const MAX_PROBLEMS = 10
const MARKS = /^\uFEFF/gm // byte-order marks: of the file, and of files that were joined
const JSON_IN_A_ROW = /(\}\s*\n)(?=\{)/g // as jq prints it, and as kubectl reads it: without a separator

/**
 * The objects of a YAML or JSON text, several documents and `List`s flattened, or its faults. Messages never quote the text: it may have a
 * secret.
 */
export function parseYaml(text: string): ParsedYaml {
  const source = text.replace(MARKS, '').replace(JSON_IN_A_ROW, '$1--- ')
  const parsed = parseDocuments(source)
  if ('objects' in parsed && parsed.objects.length > 0) return parsed
  // Lines that end in a lone CR are one line, which may be a comment.
  const cause = findCause(source, 'problems' in parsed ? CAUSES : [LONE_CR])
  return cause === undefined ? parsed : { problems: [cause] }
}

function parseDocuments(source: string): ParsedYaml {
  const lines = new LineCounter()
  const lineAt = (offset: number) => lines.linePos(offset).line
  const objects: (readonly ParsedObject[])[] = []
  const problems: YamlProblem[] = []
  const itemsByOffset = new Map<number | undefined, ParsedObject>()
  for (const piece of streamYaml(source, lines)) {
    if ('exceeded' in piece) problems.push({ line: lineAt(piece.offset), message: piece.exceeded })
    else if ('item' in piece) itemsByOffset.set(piece.item.range[0], objectOf(piece.item, lineAt, new Map()))
    else {
      const { contents, errors } = piece.document
      const [error] = errors // the others mostly follow from the first
      if (error !== undefined) problems.push({ line: lineAt(error.pos[0]), message: unquoted(error.message) })
      else if (contents !== null) objects.push(objectsOf(contents, lineAt, (item) => itemsByOffset.get(item.range?.[0])))
    }
    if (problems.length === MAX_PROBLEMS) break
  }
  return problems.length > 0 ? { problems } : { objects: objects.flat() }
}

type Cause = readonly [sign: RegExp, message: string]

const NO_BREAK_SPACE = 'has a no-break space (U+00A0), as text from a web page may: replace it with an ordinary space'
/** With no-break spaces, `- a` and `a: b` are valid YAML: each is one text. */
const SYNTAX_AS_TEXT = /^(-|[a-z]\w*:)?\u00A0/
const LONE_CR: Cause = [/\r[^\r\n]/, 'a line ends in a lone carriage return: save the file with LF or CRLF line ends']

/** These causes explain a syntax error better than the parser does. */
const CAUSES: readonly Cause[] = [
  LONE_CR,
  [/^(```|~~~)/m, 'has a code fence of Markdown: remove the lines that open and close it'],
  [/^[ -]*([\w./-]{1,253}:)?\u00A0/m, NO_BREAK_SPACE],
  [/\{\{-? *[.$\w]/, 'is a template: render it first, for example with `helm template`'],
]

function findCause(source: string, causes: readonly Cause[]): YamlProblem | undefined {
  for (const [sign, message] of causes) {
    const offset = source.search(sign)
    if (offset >= 0) return { line: source.slice(0, offset).split('\n').length, message }
  }
  return undefined
}

/** The parser ends some messages with the faulty text. */
function unquoted(message: string): string {
  return message.replace(/: ".*"$/s, '')
}

/** `readBefore` returns an entry of `items` that came before its document. */
function objectsOf(
  contents: ParsedNode,
  lineAt: (offset: number) => number,
  readBefore: (item: Node) => ParsedObject | undefined,
): readonly ParsedObject[] {
  const anchors = new Map<string, Node>()
  const items = isMap(contents) ? contents.get('items', true) : undefined
  if (!isMap(contents) || !isSeq(items)) {
    const object = objectOf(contents, lineAt, anchors)
    return object.value === null && object.broken === undefined ? [] : [object]
  }
  for (const { value } of contents.items) {
    if (value === items) break
    if (value !== null) plainValue(value, anchors) // the items may refer to it
  }
  const entries = items.items.filter(isNode).map((item) => readBefore(item) ?? objectOf(item, lineAt, anchors))
  if (isList(contents.get('kind', true))) return entries
  const whole = entries.find(({ broken }) => broken !== undefined) ?? objectOf(contents, lineAt, new Map())
  return [isPlainObject(whole.value) ? { ...whole, value: { ...whole.value, items: entries.map(({ value }) => value) } } : whole]
}

function isList(kind: unknown): boolean {
  return isScalar(kind) && typeof kind.value === 'string' && kind.value.endsWith('List')
}

function objectOf(node: Node, lineAt: (offset: number) => number, anchors: Map<string, Node>): ParsedObject {
  const result = plainValue(node, anchors)
  if ('broken' in result) return { line: lineAt(result.offset), value: null, broken: result.broken }
  const misread = result.misread.map(({ offset, ...details }) => ({ line: lineAt(offset), ...details }))
  return { line: lineAt(node.range?.[0] ?? 0), value: result.plain, ...(misread.length > 0 && { misread }) }
}

const MAX_FROM_ALIASES = 2_000 // nodes that an object may gain by repeated anchors

/** The value, or why the node is no JSON value and where. */
type PlainResult =
  | { readonly plain: Plain; readonly misread: readonly (Omit<Misread, 'line'> & { readonly offset: number })[] }
  | { readonly broken: string; readonly offset: number }

/**
 * A YAML node as the JSON value an API server would see. Members that are null count as left out. It is bounded: deep nesting, aliases
 * inside their own anchor and aliases of aliases end in a fault. Strings are copies, so that no view keeps a file's text in memory.
 * `anchors`: those of earlier nodes in the document; new ones are added.
 */
function plainValue(node: Node, anchors: Map<string, Node>): PlainResult {
  const misread: (Omit<Misread, 'line'> & { readonly offset: number })[] = []
  let fromAliases = 0

  /** `key` is the node's own key, and `parent` the key of the map that has it. */
  function read(node: unknown, depth: number, repeated: boolean, key = '', parent = ''): Plain {
    if (node === null || node === undefined) return null
    if (isAlias(node)) {
      const target = anchors.get(node.source)
      if (target === undefined) throw new Refused('an alias before its anchor', node)
      return read(target, depth + 1, true, key, parent)
    }
    if (!isScalar(node) && !isMap(node) && !isSeq(node)) throw new Refused('neither text, number, list nor map', node)
    if (depth > DEEPEST) throw new Refused(TOO_DEEP, node)
    if (repeated && ++fromAliases > MAX_FROM_ALIASES) throw new Refused('aliases that multiply without end', node)
    if (!repeated && node.anchor !== undefined) anchors.set(node.anchor, node)
    if (isSeq(node)) return node.items.map((item) => read(item, depth + 1, repeated))
    if (isScalar(node)) {
      if (node.type !== 'PLAIN' || typeof node.value !== 'string') return scalar(node.value, node)
      if (!TEXTS.has(parent) && SYNTAX_AS_TEXT.test(node.value)) throw new Refused(NO_BREAK_SPACE, node)
      if (FLAGS.has(key)) return flagOr(node.value)
      const as = TEXTS.has(parent) ? kubectlReads(node.value) : undefined
      if (as !== undefined) misread.push({ offset: node.range?.[0] ?? 0, key: copy(key), as })
      return copy(node.value)
    }
    const members = new Map<string, Plain>()
    const merged = new Set<string>()
    for (const pair of node.items) {
      const name = isScalar(pair.key) ? String(pair.key.value) : undefined
      if (name === undefined) throw new Refused('a key that is no text', node)
      if (name.startsWith('\u00A0')) throw new Refused(NO_BREAK_SPACE, pair.key)
      if (name === '__proto__') throw new Refused('a key named __proto__', pair.key)
      if (name === '<<' && isScalar(pair.key) && pair.key.type === 'PLAIN') {
        for (const [mergedName, value] of membersToMerge(pair.value, depth, repeated, key)) {
          members.set(mergedName, value)
          merged.add(mergedName)
        }
        continue
      }
      if (members.has(name) && !merged.delete(name)) throw new Refused(`the key ${short(name)} twice`, pair.key)
      members.set(copy(name), read(pair.value, depth + 1, repeated, name, key))
    }
    for (const [name, value] of members) if (value === null) members.delete(name)
    return Object.fromEntries(members)
  }

  /** What `<<` adds to a map, as for kubectl: it replaces earlier members, and the first of several maps counts. */
  function membersToMerge(node: unknown, depth: number, repeated: boolean, key: string): readonly [string, Plain][] {
    const maps = isSeq(node) ? node.items.toReversed() : [node]
    return maps.flatMap((map) => {
      const value = read(map, depth + 1, repeated, key)
      if (!isPlainObject(value)) throw new Refused('a merge key (<<) without a map', node)
      return Object.entries(value)
    })
  }

  try {
    return { plain: read(node, 0, false), misread }
  } catch (error) {
    if (error instanceof Refused) return { broken: error.message, offset: error.offset }
    throw error
  }
}

/** Boolean fields of the kinds that people write. */
const FLAGS: ReadonlySet<string> = new Set([
  'allocateLoadBalancerNodePorts',
  'autoAssign',
  'avoidBuggyIPs',
  'disableMP',
  'dualStackAddressFamily',
  'ebgpMultiHop',
  'echoMode',
  'enableGracefulRestart',
  'passiveMode',
  'unschedulable',
])
const TRUE = /^(y|Y|yes|Yes|YES|on|On|ON)$/
const FALSE = /^(n|N|no|No|NO|off|Off|OFF)$/

/** kubectl reads YAML 1.1, where `no` without quotes is false. In other fields it stays text here. */
function flagOr(value: string): Plain {
  return TRUE.test(value) || (FALSE.test(value) ? false : value)
}

/** Maps whose values are text in every kind. */
const TEXTS: ReadonlySet<string> = new Set(['annotations', 'labels', 'matchLabels', 'selector', 'stringData'])
/** YAML 1.1 also has binary numbers, and underscores in all of them. */
const NUMBER = /^[-+]?(?:0b[01]+|0x[\da-f]+|\d+\.?\d*(?:e[-+]?\d+)?)$/i

function kubectlReads(text: string): Misread['as'] | undefined {
  if (TRUE.test(text) || FALSE.test(text)) return 'boolean'
  return /^[-+\d]/.test(text) && NUMBER.test(text.replaceAll('_', '')) ? 'number' : undefined
}

class Refused extends Error {
  readonly offset: number

  constructor(message: string, node: unknown) {
    super(message)
    this.offset = isScalar(node) || isMap(node) || isSeq(node) || isAlias(node) ? (node.range?.[0] ?? 0) : 0
  }
}

function scalar(value: unknown, node: Node): Plain {
  if (typeof value === 'string') return copy(value)
  if (typeof value === 'number' && Number.isFinite(value)) return value
  if (typeof value === 'boolean' || value === null) return value
  throw new Refused('a number that JSON does not have', node)
}

/** A copy of a string: a substring keeps its whole source text in memory. Short ones are copies already. */
function copy(text: string): string {
  return text.length < 13 ? text : Buffer.from(text).toString()
}

function short(key: string): string {
  return key.length <= 60 ? key : `${key.slice(0, 60)}…`
}
