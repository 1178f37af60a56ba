/**
 * Reads YAML piece by piece, because a syntax tree takes a hundred times the memory of its text. A piece is one document or,
 * where possible, one entry of `items`, as in the Lists that kubectl prints.
 */
import { Composer, CST, type Document, Lexer, type LineCounter, type ParsedNode, Parser } from 'yaml'

export type YamlPiece =
  | { readonly document: Document.Parsed }
  /** One entry of `items`. It is yielded before its document, which then has an empty map at the entry's offset. */
  | { readonly item: ParsedNode }
  /** The text exceeds a limit, and no piece follows. */
  | { readonly exceeded: string; readonly offset: number }

export const MAX_DEPTH = 64 // Kubernetes' own objects have at most about twenty levels
export const TOO_DEEP = `nested more than ${MAX_DEPTH} levels deep`
/**
 * Beyond this depth the whole text is given up, because the parser is recursive. An object between MAX_DEPTH and this
 * depth is refused alone.
 */
const MAX_PARSER_DEPTH = 256
/** The limit of one object, enough for about 50,000 lines. Keys, values, punctuation and spaces are tokens. */
const MAX_TOKENS = 500_000
const MAX_OBJECTS = 100_000

// The check for repeated keys is quadratic in the size of a map, so the caller does it.
const OPTIONS = { prettyErrors: false, uniqueKeys: false, logLevel: 'silent' } as const
/** An entry that uses anchors, aliases or directives cannot be read without its document. */
const ANCHOR_ALIAS_OR_DIRECTIVE = /^[&*%]/

export function* streamYaml(source: string, lines: LineCounter): Generator<YamlPiece> {
  const parser = new Parser(lines.addNewLine)
  const composer = new Composer(OPTIONS)
  let objectCount = 0
  let tokenCount = 0
  let itemsNeedDocument = false
  let lastItem: MapToken | undefined
  lines.addNewLine(0)
  for (const lexeme of new Lexer().lex(source)) {
    itemsNeedDocument ||= ANCHOR_ALIAS_OR_DIRECTIVE.test(lexeme)
    for (const token of parser.next(lexeme)) {
      if (token.type === 'document') {
        objectCount++
        tokenCount = 0
        itemsNeedDocument = false
      }
      for (const document of composer.next(token)) yield { document }
    }
    const item = lastCompleteItem(parser.stack)
    if (item !== undefined && item !== lastItem) {
      lastItem = item
      objectCount++
      tokenCount = 0
      if (!itemsNeedDocument) yield* detachItem(item)
    }
    const exceeded = exceededLimit(parser.stack.length, ++tokenCount, objectCount)
    if (exceeded !== undefined) return yield { exceeded, offset: parser.offset }
  }
  for (const document of composer.compose(parser.end())) yield { document }
}

function exceededLimit(depth: number, tokenCount: number, objectCount: number): string | undefined {
  if (depth > MAX_PARSER_DEPTH) return TOO_DEEP
  if (tokenCount > MAX_TOKENS) return `an object is too large: the limit is ${MAX_TOKENS} YAML tokens`
  return objectCount > MAX_OBJECTS ? `too many objects: the limit is ${MAX_OBJECTS} in one file` : undefined
}

type MapToken = CST.BlockMap | CST.FlowCollection

const isMapToken = (token: CST.Token | null | undefined): token is MapToken =>
  token?.type === 'block-map' || (token?.type === 'flow-collection' && token.start.source === '{')

/**
 * Returns the entry before the one that the parser reads, if it is inside the top-level `items`. The parser's stack then begins
 * with the document, its top-level map, and that list.
 */
function lastCompleteItem([, top, list]: readonly CST.Token[]): MapToken | undefined {
  if (!isMapToken(top) || !CST.isCollection(list) || isMapToken(list as CST.Token)) return undefined
  const key = top.items.at(-1)?.key
  if (!CST.isScalar(key) || (key.source !== 'items' && key.source !== '"items"')) return undefined
  const entry = list.items.at(-2)
  const token = entry?.key ?? entry?.value // the parser takes the entries of an open `[` for keys
  return isMapToken(token) ? token : undefined
}

/**
 * Yields an entry, and empties it in the syntax tree to free its memory. One with a syntax error stays, so that its document
 * reports it.
 */
function* detachItem(value: MapToken): Generator<YamlPiece> {
  const [itemDocument] = new Composer(OPTIONS).compose([{ type: 'document', offset: value.offset, start: [], value }])
  if (!itemDocument?.contents || itemDocument.errors.length > 0) return
  value.items = []
  yield { item: itemDocument.contents }
}
