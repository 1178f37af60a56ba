/** Lets the source show a shell script on many lines, with comments, although the plan prints each command on one line. */

/**
 * Returns the commands of a script. The plan joins them with &&.
 *
 *     # A comment is not printed.
 *     greet() (
 *       name=$1 &&            ──▶   greet() (name=$1 && echo "$name")
 *       echo "$name"                greet world
 *     )
 *
 *     greet world
 *
 * Only an empty line ends a command, so write `&&` or `;` where a shell would accept a line break. Values are inserted as they
 * are, so quote words from the cluster with `toCommand`. A line that has only an empty value is left out.
 */
export function script(texts: TemplateStringsArray, ...values: readonly (string | number)[]): readonly string[] {
  // Placeholders stand in for the values at first, so that a line break or a # in a quoted value is not taken for layout.
  const layout = String.raw({ raw: texts }, ...values.map((_, index) => `<value ${index}>`))
  const insertValues = (line: string) => line.replace(/<value (\d+)>/g, (_, index: string) => String(values[Number(index)]))
  return layout.split('\n\n').map((paragraph) => {
    const lines = paragraph.split('\n').map((line) => line.trim())
    const code = lines.filter((line) => !line.startsWith('#')).map(insertValues)
    return code.filter((line) => line !== '').reduce(appendLine)
  })
}

/** Joins two lines with a space, except just inside parentheses and before the `;;` of a `case`. */
function appendLine(command: string, line: string): string {
  const isTight = command.endsWith('(') || line.startsWith(')') || line.startsWith(';;')
  return isTight ? `${command}${line}` : `${command} ${line}`
}
