import { relative } from 'node:path'
import Sequencer from '@jest/test-sequencer'
import { readTimes, sortLongestFirst } from './times.ts'

/** Starts the longest files first. Jest would do so too, but it knows no times in a fresh clone. */
export default class LongestFirstSequencer extends Sequencer {
  async sort(tests) {
    const byFile = new Map((await super.sort(tests)).map((test) => [relative(process.cwd(), test.path), test]))
    return sortLongestFirst([...byFile.keys()], readTimes(process.env)).map((file) => byFile.get(file))
  }
}
