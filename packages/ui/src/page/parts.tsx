/** The components that the main page, the search and the details dialog share. */
import { createContext, type VNode } from 'preact'
import { useContext, useState } from 'preact/hooks'
import { countOf, escapeInvisible, formatAge, formatCount, formatSentence } from '../format.ts'
import { writeRoute } from '../route.ts'
import type { AttentionItem, Cell, SessionCount, Table } from '../view.ts'
import { useAgeMs } from './hooks.ts'
import { Message } from './manual.tsx'
import { currentRoute, linkTo, linkToServices } from './navigation.ts'

export function Text({ text, kind, look }: Cell): VNode {
  const shown = look === 'code' || kind === 'address' ? allowBreaks(escapeInvisible(text)) : formatSentence(text)
  if (kind === undefined) return <span class={look}>{shown}</span>
  return (
    <a class={`${kind === 'address' ? 'code' : 'name'} ${look ?? ''}`} href={linkTo(kind, text)}>
      {shown}
    </a>
  )
}

/** Lets a line break between the groups of an IPv6 address, so that it need not break inside one. */
const allowBreaks = (text: string): readonly (string | VNode)[] =>
  text.split(/(?<=:)(?!:)/).flatMap((group, i) => (i === 0 ? group : [<wbr key={i} />, group]))

export const Names = ({ names }: { names: readonly Cell[] }): VNode => (
  <>
    {names.map((name, i) => (
      <span key={name.text}>
        {i > 0 && ', '}
        <Text {...name} />
      </span>
    ))}
  </>
)

interface RowsProps extends Omit<Table, 'more'> {
  readonly more?: number
  readonly head?: readonly VNode[]
  /** The names of the columns. A phone has no room for columns, and shows the name in each cell instead. */
  readonly labels?: readonly string[]
  /** The link to the rows that were left out. */
  readonly moreAt?: string
}

export function Rows({ title, rows, more = 0, rest, head, labels, moreAt = rest && linkToServices(rest) }: RowsProps): VNode {
  return (
    <>
      <table aria-label={title}>
        {head !== undefined && (
          <thead>
            <tr>{head}</tr>
          </thead>
        )}
        <tbody>
          {rows.map((cells) => (
            <tr key={`${cells[0]?.text} ${cells[1]?.text} ${cells[2]?.text}`}>
              {cells.map((cell, column) => (
                <td key={column} class={cell.after && 'followed'} data-label={labels?.[column]}>
                  <Text {...cell} />
                  {cell.after !== undefined && <Text look="soft" text={cell.after} />}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {more > 0 && <More count={more} href={moreAt} />}
    </>
  )
}

export function More({ count, href }: { count: number; href: string | undefined }): VNode {
  const text = `and ${formatCount(count)} more`
  return <p class="more soft">{href === undefined ? text : <a href={href}>{text}</a>}</p>
}

export const Sessions = ({ up, all, isBad }: SessionCount): VNode => (
  <p class={isBad ? 'bad' : 'soft'}>
    {up} of {countOf(all, 'BGP session')} up
  </p>
)

const Age = ({ since }: { since: string }): VNode => <> {formatAge(useAgeMs(since))}</>

/** Lists the entries of "Needs attention", each with its reason and its fix. */
export function Needs({ needs }: { needs: readonly AttentionItem[] }): VNode {
  return (
    <ul class="needs">
      {needs.map(({ names, others, state, since, why, helps, command }) => (
        <li key={`${state} ${why} ${helps}`}>
          <p>
            <b>
              <Names names={names} />
            </b>
            {others > 0 && ` and ${formatCount(others)} more`}{' '}
            <span class="soft">
              {state}
              {since !== null && <Age since={since} />}
            </span>
          </p>
          <dl>
            <dt>Why</dt>
            <dd>{formatSentence(why)}</dd>
            <dt>Fix</dt>
            <dd>
              <Message text={helps} />
              {command !== undefined && <Command command={command} />}
            </dd>
          </dl>
        </li>
      ))}
    </ul>
  )
}

/**
 * Shows a shell command with a copy button. Each word has its own span, so that it is broken only if it is longer than a line.
 */
export function Command({ command }: { command: string }): VNode {
  return (
    <div class="command">
      <code class="code">
        {command.split(/(?<= )/).map((word, i) => (
          <span key={i}>{escapeInvisible(word)}</span>
        ))}
      </code>
      <CopyButton text={command} label="Copy" done="Copied" />
    </div>
  )
}

function CopyButton({ text, label, done }: { text: string; label: string; done: string }): VNode {
  const [copied, setCopied] = useState('')
  return (
    <button type="button" title={text} onClick={() => navigator.clipboard.writeText(text).then(() => setCopied(text))}>
      {copied === text ? done : label}
    </button>
  )
}

export const UiCommand = createContext('clarion ui')

/** Copies a command that opens the same view. The URL cannot be shared, because it contains a secret and points to localhost. */
export const ShareButton = (): VNode => (
  <CopyButton text={`${useContext(UiCommand)} --view '${writeRoute(currentRoute())}'`} label="Share" done="Command copied" />
)

interface FoldedProps {
  /** One element for each thing, however many rows it takes, because the summary counts them. */
  readonly things: readonly VNode[]
  readonly shown: number
  readonly summarySuffix: string
}

/** Shows the first `shown` things, and collapses the others under a summary that ends with `summarySuffix`. */
export const Folded = ({ things, shown, summarySuffix }: FoldedProps): VNode => (
  <>
    <ul class="rows">{things.slice(0, shown)}</ul>
    {things.length > shown && (
      <details>
        <summary>
          {formatCount(things.length - shown)} more, {summarySuffix}
        </summary>
        <ul class="rows">{things.slice(shown)}</ul>
      </details>
    )}
  </>
)
