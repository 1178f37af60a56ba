/**
 * The instructions in a page of the handbook: files to write, commands to run, expected output. Readers see the code blocks. Whatever only
 * the test needs stands in HTML comments that begin with `handbook:`. test/README.md#test-the-manual has the convention.
 */
export type HandbookStep =
  | { readonly do: 'write'; readonly line: number; readonly file: string; readonly text: string }
  /** The expected output is the text block that follows. */
  | {
      readonly do: 'run'
      readonly line: number
      readonly script: string
      readonly expected: string | undefined
      readonly code: number
    }
  | { readonly do: 'leave'; readonly line: number; readonly script: string; readonly reason: string }

export interface HandbookPage {
  readonly steps: readonly HandbookStep[]
  /** Blocks that no test would run or that readers should not see, `12: …`. */
  readonly faults: readonly string[]
}

interface Piece {
  readonly line: number
  /** The language of a code block, `comment`, or `prose` for any other line. */
  readonly kind: string
  readonly text: string
}

/** Blocks and comments are indented where they belong to a step of a list. */
const PIECE = /^(?<indent> *)(?:```(?<language>\w*)\n(?<code>.*?)^ *```|<!-- handbook: (?<comment>.*?)\s*-->)$|^[^\n]+/gms
const FILE = /^# file: ([\w.-]+\.yaml)\n/
const HIDDEN = /^run\s(.+)/s
const NOT_RUN = /^not run: (.+)/
const EXIT = /^exit (\d+)$/

const ONLY_FOR_TESTS: readonly (readonly [RegExp, string])[] = [
  [/# not run/, 'the marker "not run"'],
  [/\b(until|while) .*; do\b|\bsleep \d/, 'a waiting loop'],
  [/kubectl .*wait .*jsonpath=\S+'=/, 'waiting for a value of the example'],
  [/\|\| (true|echo)/, 'an expected exit code'],
  [/\| grep -c/, 'counting lines'],
  [/kubectl .*delete (crds?\b|customresourcedefinition|namespace|.*--all\b)/, 'deleting all objects of a kind'],
]

export function readPage(markdown: string): HandbookPage {
  const pieces = splitPage(markdown)
  const steps = pieces.flatMap((piece, i) => readStep(piece, pieces[i - 1], pieces[i + 1]) ?? [])
  const isCovered = (step: HandbookStep) => step.do === 'leave' || hasCluster(pieces, step.line)
  const untested = steps
    .filter((step) => !isCovered(step))
    .map(({ line }) => `${line}: neither <!-- handbook: cluster --> nor <!-- handbook: not run: REASON --> is above it`)
  return { steps: steps.filter(isCovered), faults: [...untested, ...pieces.flatMap(findFaults)] }
}

function splitPage(markdown: string): readonly Piece[] {
  return [...markdown.matchAll(PIECE)].map(({ 0: whole, index, groups: { indent, language, code, comment } = {} }) => ({
    line: markdown.slice(0, index).split('\n').length,
    kind: language ?? (comment === undefined ? 'prose' : 'comment'),
    text: (code ?? comment ?? whole).replace(new RegExp(`^${indent ?? ''}`, 'gm'), ''),
  }))
}

const matchPiece = (piece: Piece | undefined, kind: string, pattern: RegExp) =>
  piece?.kind === kind ? pattern.exec(piece.text)?.[1] : undefined

function readStep(piece: Piece, above: Piece | undefined, below: Piece | undefined): HandbookStep | undefined {
  const { line, kind, text } = piece
  const file = matchPiece(piece, 'yaml', FILE)
  if (file !== undefined) return { do: 'write', line, file, text }
  const hidden = matchPiece(piece, 'comment', HIDDEN)
  if (hidden !== undefined) return { do: 'run', line, script: hidden, expected: undefined, code: 0 }
  if (kind !== 'sh') return undefined
  const reason = matchPiece(above, 'comment', NOT_RUN)
  if (reason !== undefined) return { do: 'leave', line, script: text, reason }
  const expected = below?.kind === 'text' ? below.text : undefined
  return { do: 'run', line, script: text, expected, code: Number(matchPiece(above, 'comment', EXIT) ?? 0) }
}

/** The comment `cluster` counts for the whole page if it stands before the first section, else for its section. */
function hasCluster(pieces: readonly Piece[], line: number): boolean {
  const above = pieces.filter((piece) => piece.line < line)
  const isHeading = ({ kind, text }: Piece) => kind === 'prose' && text.startsWith('## ')
  const [first, last] = [above.findIndex(isHeading), above.findLastIndex(isHeading)]
  return above.some(({ kind, text }, i) => kind === 'comment' && text === 'cluster' && (i < first || i > last))
}

function findFaults({ line, kind, text }: Piece): readonly string[] {
  if (kind === 'prose') return []
  if (kind === 'comment') {
    const isKnown = text === 'cluster' || [HIDDEN, NOT_RUN, EXIT].some((pattern) => pattern.test(text))
    return isKnown ? [] : [`${line}: unknown comment "${text}"`]
  }
  return ONLY_FOR_TESTS.filter(([pattern]) => pattern.test(text)).map(([, what]) => `${line}: ${what} belongs in a comment`)
}
