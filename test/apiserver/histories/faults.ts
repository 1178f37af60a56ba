/** The faults of a history. Each function begins one, and returns the way to end it. */
import { setTimeout as sleep } from 'node:timers/promises'
import { freeze } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { nameOf } from '../allocation/backup.ts'
import { MERGE } from '../support/lane.ts'
import { collectionAt } from '../support/manifest.ts'
import { ROLES } from '../support/roles.ts'
import type { Dice } from './dice.ts'
import { type Rig, SERVERS, startAll, type Unit, unitsOn } from './rig.ts'

export interface Fault {
  readonly words: string
  mend(): unknown
  /** The addresses may move to other nodes. */
  readonly hitsSpeaker?: boolean
  /** A speaker answers by old facts, so the LAN is judged only afterwards. */
  readonly blindsSpeaker?: boolean
}

const ADMISSION_AT = '/apis/admissionregistration.k8s.io/v1'
/** API servers read their policies every second. */
const POLICY_APPLIES_MS = 2_000
const WRITTEN_RESOURCES = [
  'services',
  'addressclaims',
  'addressreservations',
  'ipaddresspools',
  'configmaps',
  'configurationstates',
  'servicel2statuses',
  'servicebgpstatuses',
]

export function breakServer(rig: Rig, dice: Dice): Promise<Fault> | Fault {
  const [address, server] = dice.pick([...rig.servers])
  const cutOff = (): Fault => ({ words: `cut off ${server.name}`, mend: rig.cutOff(address) })
  return dice.pick([() => kill(server), () => stop(server), cutOff, () => stallServers(rig, dice)])()
}

/** As when etcd waits for its disk. It is over before the operator goes on. */
async function stallServers(rig: Rig, dice: Dice): Promise<Fault> {
  const ms = dice.pick([1_000, 3_000, 7_000])
  const thaws = SERVERS.flatMap((address) => rig.servers.get(address) ?? []).map(({ program }) => freeze(program))
  await sleep(ms)
  for (const thaw of thaws) thaw()
  return { words: `both servers stalled for ${ms} ms`, mend() {} }
}

export async function breakNode(rig: Rig, dice: Dice): Promise<readonly Fault[]> {
  const node = dice.pick(rig.lan.nodes)
  const units = unitsOn(rig, [node])
  const hit = async (how: (unit: Unit) => Fault | Promise<Fault>): Promise<Fault> => {
    const unit = dice.pick(units)
    return { ...(await how(unit)), hitsSpeaker: unit === rig.speakers.get(node.name) }
  }
  const blind = (): Fault => ({ words: `cut ${node.name} off from the servers`, mend: rig.cutOff(node.ip), blindsSpeaker: true })
  const fault = await dice.pick([() => undefined, () => hit(kill), () => hit(stop), blind, () => pullCable(rig, node)])()
  return fault === undefined ? [] : [fault]
}

export async function kill(unit: Unit): Promise<Fault> {
  await unit.program.kill()
  return { words: `kill ${unit.name}`, mend: unit.start }
}

const stop = (unit: Unit): Fault => ({ words: `freeze ${unit.name}`, mend: freeze(unit.program) })

function pullCable({ faults }: Rig, node: Host): Fault {
  faults.pullCable(node)
  return { words: `pull the cable of ${node.name}`, mend: () => faults.plugCable(node), hitsSpeaker: true }
}

/** Leaves the cluster with one API server. */
export async function removeServer(rig: Rig, [address, server]: readonly [string, Unit]): Promise<Fault> {
  rig.listServers(SERVERS.filter((other) => other !== address))
  await server.program.kill()
  return { words: `remove ${server.name}`, mend: () => server.start().then(() => rig.listServers(SERVERS)) }
}

export async function powerOff(rig: Rig, node: Host): Promise<Fault> {
  const setReady = (status: string) =>
    rig.stage.lane.admin(
      'PATCH',
      `/api/v1/nodes/${node.name}/status`,
      { status: { conditions: [{ type: 'Ready', status }] } },
      MERGE,
    )
  rig.faults.pullCable(node)
  await Promise.all(unitsOn(rig, [node]).map(({ program }) => program.kill()))
  await setReady('Unknown')
  return {
    words: `power off ${node.name}`,
    async mend() {
      rig.faults.plugCable(node)
      await setReady('True')
      await startAll(unitsOn(rig, [node]))
    },
  }
}

/** The program starts amid the other faults, and may become ready only after them. */
export async function crash(unit: Unit): Promise<Fault> {
  await unit.program.kill()
  const started = unit.start()
  started.catch(() => {}) // `mend` reports it.
  return { words: `crash ${unit.name}`, mend: () => started }
}

export async function cordon({ stage }: Rig, { name }: Host): Promise<Fault> {
  const set = (unschedulable: boolean) => stage.lane.admin('PATCH', `/api/v1/nodes/${name}`, { spec: { unschedulable } }, MERGE)
  await set(true)
  return { words: `cordon ${name}`, mend: () => set(false) }
}

export async function revokePermissions({ stage }: Rig, dice: Dice): Promise<Fault> {
  const all = ROLES.filter((one) => textAt(one, 'kind')?.endsWith('RoleBinding'))
  const bindings = dice.shuffle(all).slice(0, dice.pick([2, 3, all.length]))
  for (const one of bindings) await stage.lane.admin('DELETE', `${collectionAt(one)}/${nameOf(one)}`)
  return {
    words: `delete the bindings ${bindings.map(nameOf).join(', ')}`,
    mend: () => Promise.all(bindings.map((one) => stage.lane.admin('POST', collectionAt(one), one))),
  }
}

export async function refuseByPolicy({ stage: { lane } }: Rig, dice: Dice): Promise<Fault> {
  const refused = dice.shuffle(WRITTEN_RESOURCES).slice(0, dice.pick([3, 5, WRITTEN_RESOURCES.length]))
  const resources = refused.flatMap((name) => [name, `${name}/status`])
  const specs = Object.entries({
    validatingadmissionpolicies: {
      matchConstraints: { resourceRules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources }] },
      validations: [
        { expression: '!request.userInfo.username.contains(":metallb-system:")', reason: dice.pick(['Invalid', 'Forbidden']) },
      ],
    },
    validatingadmissionpolicybindings: { policyName: 'strict', validationActions: ['Deny'] },
  })
  for (const [kind, spec] of specs) await lane.admin('POST', `${ADMISSION_AT}/${kind}`, { metadata: { name: 'strict' }, spec })
  await sleep(POLICY_APPLIES_MS)
  return {
    words: `a policy refuses ${refused.join(', ')}`,
    mend: () => Promise.all(specs.map(([kind]) => lane.admin('DELETE', `${ADMISSION_AT}/${kind}/strict`))),
  }
}
