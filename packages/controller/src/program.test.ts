import { expect, test } from '@jest/globals'
import type { ControllerFlags } from './flags.ts'
import { openProgram } from './program.ts'

test('after a signal during the start, the parts stop in reverse, each when the later one has ended', async () => {
  const flags = { namespace: 'x', 'log-level': 'none' } as ControllerFlags
  const { use, stopped, stopParts } = await openProgram(flags, [], AbortSignal.abort())
  const ended: string[] = []
  use({ stop: () => ended.push('cluster') })
  use({ stop: () => new Promise(setImmediate).then(() => ended.push('lease')) })
  use(undefined)
  use({ stop: () => ended.push('allocator') })
  await stopped
  await stopParts()
  expect(ended).toEqual(['allocator', 'lease', 'cluster'])
})
