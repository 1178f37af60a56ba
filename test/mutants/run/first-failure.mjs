import FastGlobalsEnvironment from '../../lanes/jest-environment.mjs'

/** One failure shows that a bug is noticed, so the further tests of the file are skipped. Jest's `--bail` skips only further files. */
export default class FirstFailureEnvironment extends FastGlobalsEnvironment {
  #hasFailed = false

  handleTestEvent({ name, test }) {
    if (name === 'test_fn_failure') this.#hasFailed = true
    if (name === 'test_start' && this.#hasFailed) test.mode = 'skip'
  }
}
