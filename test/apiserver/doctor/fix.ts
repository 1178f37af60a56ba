/** How a test follows one printed fix. Each way has the pattern of the words that it follows, so a change of the advice fails the test. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { EVENTS_AT } from '../support/stage.ts'
import type { Place, Site } from './site.ts'

const ROOT = join(import.meta.dirname, '../../..')

/** One printed fix, with the Service and the node that it stands beside. */
export interface Advice {
  readonly remedy: string
  /** The machine on which it was printed. */
  readonly place: Place
  readonly service?: string | undefined
  readonly node?: string | undefined
}

export interface Fix {
  readonly words: RegExp
  /** Only a command and an edit change the cluster. After the others, a broken row heals itself. */
  readonly kind: 'command' | 'edit' | 'next test' | `by hand: ${string}`
  /** `named` has the groups of the pattern. */
  follow(site: Site, named: readonly string[], advice: Advice): Promise<unknown>
}

const runAsPrinted: Fix['follow'] = (site, [printed = 'false'], { place }) => site.runCommand(place, printed)

/** The first group of the pattern is a command that mends the fault. */
export const command = (words: RegExp): Fix => ({ words, kind: 'command', follow: runAsPrinted })

/** The first group of the pattern is a command that only reads. It must succeed. */
export const nextTest = (words: RegExp): Fix => ({ words, kind: 'next test', follow: runAsPrinted })

/** The words describe an edit of objects. Of several alternatives, `follow` takes the first. */
export const edit = (words: RegExp, follow: Fix['follow']): Fix => ({ words, kind: 'edit', follow })

/** The fix needs something that is no object of the cluster, such as a cable or a firewall. */
export const byHand = (words: RegExp, needs: string): Fix => ({ words, kind: `by hand: ${needs}`, follow: async () => {} })

export const changesCluster = ({ kind }: Fix): boolean => kind === 'command' || kind === 'edit'

/** Replaces a pointer to a page's table with the fix that the reader finds there. */
export function lookUp(remedy: string): string {
  const [, page, fault] = /^(docs\/\S+) has the fix for (\w+)$/.exec(remedy) ?? []
  if (page === undefined) return remedy
  const lines = readFileSync(join(ROOT, page), 'utf8').split('\n')
  const row = lines.find((line) => line.startsWith(`| \`${fault}\` |`))
  return row?.split('|').at(-2)?.trim() ?? assert.fail(`${page} has no fix for ${fault}`)
}

/** Returns the fixes in the output of `doctor`, in their order. */
export const readFixes = (printed: string): readonly string[] => (printed.match(/(?<=^ +Fix: ).*/gm) ?? []).map(lookUp)

/** Waits for an event of the present Service of this name, and returns its fix. The event must not offer a release too. */
export async function readFixOfEvent({ stage }: Site, service: string, reason: string): Promise<string> {
  const uid = textAt(stage.service(service), 'metadata', 'uid')
  const isIt = (event: unknown) => textAt(event, 'involvedObject', 'uid') === uid && textAt(event, 'reason') === reason
  const event = await stage.witness.until(`event ${reason} on ${service}`, () => stage.witness.now(EVENTS_AT).find(isIt))
  const message = textAt(event, 'message') ?? ''
  assert.doesNotMatch(message, /confirm|address-pool/)
  return /Fix: (.*)/.exec(message)?.[1] ?? assert.fail(`the event has no fix: ${message}`)
}

export async function follow(site: Site, fix: Fix, advice: Advice): Promise<void> {
  const [, ...named] =
    fix.words.exec(advice.remedy) ?? assert.fail(`the row follows ${fix.words}, but the fix is: ${advice.remedy}`)
  await fix.follow(site, named, advice)
}
