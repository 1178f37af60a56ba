/**
 * Reads YAML piece by piece. A syntax tree takes a hundred times the memory of its text, so only the tree of one object exists at a time:
 * of one document, or of one entry of `items`, as in the Lists that kubectl prints.
 */
import { Composer, CST, type Document, Lexer, type LineCounter, type ParsedNode, Parser } from 'yaml'

export type YamlPiece =
  | { readonly document: Document.Parsed }
  /** An entry of `items` comes before its document, which has an empty map at the same offset. */
  | { readonly item: ParsedNode }
  /** The text exceeds a limit, and no piece follows. */
  | { readonly exceeded: string; readonly offset: number }

export const DEEPEST = 64 // Kubernetes' own objects have at most about twenty levels
export const TOO_DEEP = `nested more than ${DEEPEST} levels deep`
/** Up to this depth the other objects of the text are still read. The parser calls itself for each level. */
const DEEPEST_PARSED = 256
/** Keys, values, punctuation and spaces are tokens. This is enough for about 50,000 lines. */
const MAX_TOKENS = 500_000
const MAX_OBJECTS = 100_000

// The check for repeated keys is quadratic in the size of a map, so the caller does it.
const OPTIONS = { prettyErrors: false, uniqueKeys: false, logLevel: 'silent' } as const
/** An entry that uses anchors, aliases or directives cannot be read without its document. */
const BINDS_ENTRIES = /^[&*%]/

export function* streamYaml(source: string, lines: LineCounter): Generator<YamlPiece> {
  const parser = new Parser(lines.addNewLine)
  const composer = new Composer(OPTIONS)
  let objects = 0
  let tokens = 0
  let areEntriesBound = false
  let lastItem: MapToken | undefined
  lines.addNewLine(0)
  for (const lexeme of new Lexer().lex(source)) {
    areEntriesBound ||= BINDS_ENTRIES.test(lexeme)
    for (const token of parser.next(lexeme)) {
      if (token.type === 'document') [objects, tokens, areEntriesBound] = [objects + 1, 0, false]
      for (const document of composer.next(token)) yield { document }
    }
    const item = lastCompleteItem(parser.stack)
    if (item !== undefined && item !== lastItem) {
      lastItem = item
      objects++
      tokens = 0
      if (!areEntriesBound) yield* takeItem(item)
    }
    const exceeded = exceededLimit(parser.stack.length, ++tokens, objects)
    if (exceeded !== undefined) return yield { exceeded, offset: parser.offset }
  }
  for (const document of composer.compose(parser.end())) yield { document }
}

function exceededLimit(depth: number, tokens: number, objects: number): string | undefined {
  if (depth > DEEPEST_PARSED) return TOO_DEEP
  if (tokens > MAX_TOKENS) return `an object is too large: the limit is ${MAX_TOKENS} YAML tokens`
  return objects > MAX_OBJECTS ? `too many objects: the limit is ${MAX_OBJECTS} in one file` : undefined
}

type MapToken = CST.BlockMap | CST.FlowCollection

const isMapToken = (token: CST.Token | null | undefined): token is MapToken =>
  token?.type === 'block-map' || (token?.type === 'flow-collection' && token.start.source === '{')

/** Returns the entry before the one that the parser reads, if it is inside the top-level `items`. */
function lastCompleteItem([, top, list]: readonly CST.Token[]): MapToken | undefined {
  if (!isMapToken(top) || !CST.isCollection(list) || isMapToken(list as CST.Token)) return undefined
  const key = top.items.at(-1)?.key
  if (!CST.isScalar(key) || (key.source !== 'items' && key.source !== '"items"')) return undefined
  const entry = list.items.at(-2)
  const token = entry?.key ?? entry?.value // the parser takes the entries of an open `[` for keys
  return isMapToken(token) ? token : undefined
}

/** An entry with a syntax error stays in its document, which then reports the error. */
function* takeItem(value: MapToken): Generator<YamlPiece> {
  const [alone] = new Composer(OPTIONS).compose([{ type: 'document', offset: value.offset, start: [], value }])
  if (!alone?.contents || alone.errors.length > 0) return
  value.items = []
  yield { item: alone.contents }
}
