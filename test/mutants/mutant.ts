/** A realistic bug that one replacement plants. It proves a judge of histories or a test on real sockets; Stryker covers the rest. */
export interface Mutant {
  readonly name: string
  readonly file: string
  /** Occurs exactly once in the file. */
  readonly find: string
  readonly replace: string
  /** Patterns of test files: few and quick ones. */
  readonly tests: readonly string[]
}
