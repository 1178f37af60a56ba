import { join } from 'node:path'
import { SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import { DIST, type Programs } from '@clarion/lab/cluster/programs'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'

/** Returns the output of `clarion doctor -o wide`. It does not block, so the logs of other programs are read meanwhile. */
export async function runDoctor(host: Host, { folder }: Programs, lifetime: Lifetime): Promise<string> {
  const args = ['doctor', '-owide', '--cluster', `folder:${folder}`, '--speaker-labels', SPEAKER_LABELS]
  const doctor = start({ name: 'doctor', host, ...nodeProgram(join(DIST, 'clarion.mjs'), args) }, lifetime)
  await doctor.ended
  return [...doctor.log.lines, ...doctor.complaints.lines].map(({ text }) => text).join('\n')
}
