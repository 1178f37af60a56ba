/** Matches a word, or a whole shell command up to the end of its clause. A wrapped command could be pasted only in part. */
const UNBREAKABLE = /\(?(?:kubectl|helm|sysctl|tcpdump|curl|arping|ndisc6|traceroute|ip route|clarion) .*?(?:[.,;:)](?= )|$)|\S+/g

export function wrapWords(text: string, width: number): readonly string[] {
  if (text.length <= width) return [text]
  const lines: string[] = []
  for (const [word] of text.matchAll(UNBREAKABLE)) {
    const fits = (lines.at(-1)?.length ?? width) + word.length < width
    lines.push(fits ? `${lines.pop()} ${word}` : word)
  }
  return lines
}
