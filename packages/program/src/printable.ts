/** Text from users may contain control characters, which a terminal would obey. */

const escaped = (letter: string): string => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`

/** One line of at most `most` characters of the text. Control characters are written as JSON writes them. */
export function printable(text: string, max: number): string {
  const cut = text.length > max ? `${text.slice(0, max).toWellFormed()}…` : text
  return cut.replaceAll(/\p{Cc}/gu, escaped)
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the colours of the command line
const COLOUR_OR_CONTROL = /(\u001b\[(?:1|2|22|31|32|39)m)|[^\P{Cc}\n\t]/gu

/** Leaves only line breaks, tabs and, with `hasColours`, the few colours that the command line uses. JSON keeps its value. */
export function forTerminal(text: string, hasColours: boolean): string {
  return text.replaceAll(COLOUR_OR_CONTROL, (found, colour) =>
    colour !== undefined && hasColours ? found : escaped(found) + found.slice(1),
  )
}
