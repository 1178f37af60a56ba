/** Compiles patterns for interface names. They have the syntax of Go's regular expressions (pkg.go.dev/regexp/syntax), as in MetalLB. */
import type { NamePattern } from '@clarion/link/rules'

/** Matches simple patterns such as `^docker.*` and `^lo$`, which mean the same in Go and in JavaScript. */
const PLAIN_NAME = /^\^?[\w-]*(\.\*)?\$?$/

/** Compiles a pattern, and rejects if Go would refuse it. re2js costs about 1 MB in each thread, so it is loaded only when needed. */
export async function compileGoPattern(pattern: string): Promise<NamePattern> {
  if (PLAIN_NAME.test(pattern)) return new RegExp(pattern)
  const { RE2JS } = await import('re2js')
  const compiled = RE2JS.compile(pattern)
  return (name) => compiled.matcher(name).find()
}
