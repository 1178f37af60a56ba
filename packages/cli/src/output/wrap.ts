/** A command counts as one word up to the end of its clause, because half of it must never be pasted. */
const WORD = /\(?(?:kubectl|helm|sysctl|tcpdump|curl|arping|ndisc6|traceroute|ip route|clarion) .*?(?:[.,;:)](?= )|$)|\S+/g

export function wrapWords(text: string, width: number): readonly string[] {
  if (text.length <= width) return [text]
  const lines: string[] = []
  for (const [word] of text.matchAll(WORD)) {
    const fits = (lines.at(-1)?.length ?? width) + word.length < width
    lines.push(fits ? `${lines.pop()} ${word}` : word)
  }
  return lines
}
