/** Escapes control characters in text from users, because a terminal would obey them. */

/** Besides the control characters, these reverse the text around them, break its line, or take no room. Joiners stay, because scripts need them. */
const UNPRINTABLE = String.raw`[\p{Cc}\p{Bidi_Control}\u200b\u2028\u2029\u2060\ufeff]`
const EACH_UNPRINTABLE = new RegExp(UNPRINTABLE, 'gu')

const escapeFirstChar = (text: string): string => `\\u${text.charCodeAt(0).toString(16).padStart(4, '0')}`

/** Cuts the text after `max` characters, and writes control characters, including line breaks, as `\uXXXX`. */
export function printable(text: string, max: number): string {
  const truncated = text.length > max ? `${text.slice(0, max).toWellFormed()}…` : text
  return truncated.replaceAll(EACH_UNPRINTABLE, escapeFirstChar)
}

// Captures an ANSI code for bold, dim, red, green or their resets. Otherwise it matches a control character except LF and tab.
const COLOUR_OR_CONTROL = new RegExp(String.raw`(\u001b\[(?:1|2|22|31|32|39)m)|(?![\n\t])${UNPRINTABLE}`, 'gu')

/**
 * Escapes control characters, except line breaks, tabs and, with `hasColours`, the few colour codes that the CLI uses. The
 * escapes are JSON's, so JSON output still parses to the same value.
 */
export function forTerminal(text: string, hasColours: boolean): string {
  return text.replaceAll(COLOUR_OR_CONTROL, (match, colour) =>
    colour !== undefined && hasColours ? match : escapeFirstChar(match) + match.slice(1),
  )
}
