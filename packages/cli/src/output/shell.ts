/** Makes a word of a printed command safe to paste. */
export const quoteForShell = (word: string): string => (/^[\w./:@=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)
