/**
 * Two API servers behind one address, of which the one fails that all programs use. The Service `kubernetes` goes on listing it. Both share
 * one etcd that never fails, so the cluster accepts writes from the first moment.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { epoch } from '@clarion/lab/instruments/epoch'
import { watchArp } from '@clarion/lab/instruments/instruments'
import { type Summary, summarize } from '@clarion/lab/judges/measure'
import { eventually } from '@clarion/lab/machine/eventually'
import { freeze } from '@clarion/lab/machine/processes'
import { parseAllDocuments } from 'yaml'
import { ROOT } from '../../scripts/tools.ts'
import { listMarked, makeBackend, makeSlice, setReady } from '../../test/apiserver/announcing/marking-stage.ts'
import { openRig, type Rig, SERVERS } from '../../test/apiserver/histories/rig.ts'
import { collectionAt } from '../../test/apiserver/support/manifest.ts'
import { makeServed } from '../../test/apiserver/support/nodes.ts'
import type { Stage } from '../../test/apiserver/support/stage.ts'

const RUNS = 5
const SETTLE_MS = 8_000
const WITHIN_MS = 400_000
const [FAILING, LIVING] = SERVERS

/** In milliseconds. `fresh`: from the freeze until a Service that is created then is answered on the LAN. */
export async function controlPlaneFails(): Promise<{ readonly fresh: Summary; readonly marked: Summary }> {
  const rig = await openRig({ controllerArgs: ['--mark-pods-of-lost-nodes'], speakerArgs: ['--report-lost-nodes'], prepare })
  try {
    const { stage, lan, faults } = rig
    const addresses = Array.from({ length: RUNS }, (_, i) => `192.0.2.${129 + i}`)
    const watch = await watchArp(lan.watcher, addresses, 50, stage.lifetime)
    const [fresh, marked]: [number[], number[]] = [[], []]
    for (const [i, address] of addresses.entries()) {
      await moveToFailing(rig)
      const thaw = freeze(serverAt(rig, FAILING))
      const frozenAt = epoch()
      await makeServed(stage, `new-${i}`, lan.nodes)
      fresh.push((await watch.waitFor(({ ip }) => ip === address, `an answer for ${address}`, WITHIN_MS)).at - frozenAt)
      thaw()

      await moveToFailing(rig)
      const mend = rig.cutOff(FAILING)
      faults.pullCable(lan.node('n1'))
      const deadAt = epoch()
      await eventually('the pod to be marked', async () => (await listMarked(stage.lane)).includes('web-n1'), WITHIN_MS)
      marked.push(epoch() - deadAt)
      mend()
      faults.plugCable(lan.node('n1'))
      await sleep(SETTLE_MS)
      await setReady(stage.lane, 'web-n1')
    }
    return { fresh: summarize(fresh), marked: summarize(marked) }
  } finally {
    await rig.stage.end()
  }
}

async function prepare(stage: Stage): Promise<void> {
  const roles = readFileSync(join(ROOT, 'kustomize/components/mark-pods-of-lost-nodes/rbac.yaml'), 'utf8')
  for (const role of parseAllDocuments(roles)) await stage.lane.admin('POST', collectionAt(role.toJS()), role.toJS())
  await stage.makeService('web')
  await makeSlice(
    stage.lane,
    'web',
    await Promise.all(['n1', 'n2', 'n3'].map((node) => makeBackend(stage.lane, `web-${node}`, node))),
  )
}

/** The programs leave the other server while it is frozen. */
async function moveToFailing(rig: Rig): Promise<void> {
  rig.listServers([FAILING])
  const thaw = freeze(serverAt(rig, LIVING))
  await sleep(SETTLE_MS / 2)
  thaw()
  rig.listServers(SERVERS)
  await sleep(SETTLE_MS * (1 + Math.random() / 8))
}

function serverAt({ servers }: Rig, address: string) {
  const server = servers.get(address)
  if (server === undefined) throw new Error(`there is no server at ${address}`)
  return server.program
}
