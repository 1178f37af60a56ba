/** The simulated speaker of the last release, loaded from that release's own source. It keeps no facts, and its reports are not read. */
import { join } from 'node:path'
import { earlierRelease } from '../../lab/release.ts'
import type { SimSpeaker, SpeakerOptions } from '../../sim/speaker.ts'

export type StartSpeaker = (options: SpeakerOptions) => SimSpeaker

export async function loadReleasedSpeaker(): Promise<StartSpeaker> {
  const { startSpeaker } = await import(join(earlierRelease(console.error).folder, 'test', 'sim', 'speaker.ts'))
  return (options) =>
    startSpeaker({
      ...options,
      heartbeats: options.args.includes('--fast-failure-detection=false') ? undefined : { intervalMs: 100, steadyMs: 90_000 },
    })
}
