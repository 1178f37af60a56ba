/** One API server with Clarion's kinds, roles, a node and a pool, and the programs as they are shipped: bundles, started as processes. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { parse } from 'yaml'
import { crdFiles } from '../../packages/kinds/src/crd/crd-object.ts'
import type { PlainObject } from '../../packages/kinds/src/plain.ts'
import { bundle, NODE_FLAG, NODE_SURROUNDINGS } from '../../scripts/build.ts'
import { metallbModule } from '../../test/apiserver/metallb/module.ts'
import { CONTROLLER_POD, metallbController, PODS_AT } from '../../test/apiserver/metallb/programs.ts'
import { type ApiServer, startApiServer } from '../../test/apiserver/support/apiserver.ts'
import { type BareClient, bareClient } from '../../test/apiserver/support/bare-client.ts'
import { collectionAt } from '../../test/apiserver/support/manifest.ts'
import { ROLES } from '../../test/apiserver/support/roles.ts'
import { type AddressWatch, watchAddresses } from './address-watch.ts'
import type { Options } from './options.ts'
import { ADDRESSES, BENCH_NAMESPACE, BENCH_POOL, CLAIMS, NODE, well } from './services.ts'

export const SYSTEM = 'metallb-system'
const METALLB = `/apis/metallb.io/v1beta1/namespaces/${SYSTEM}`
export const L2_STATUSES = `${METALLB}/servicel2statuses`
const STOPPED_WITHIN = 30_000
const FOLLOWS_WITHIN = 30_000

export interface Setting {
  readonly server: ApiServer
  readonly admin: BareClient
  readonly watch: AddressWatch
  /** A temporary folder with the bundles of this commit. */
  readonly dist: string
  /** `podName` distinguishes controllers, and `bundles` is the folder of another release. */
  controller(podName?: string, bundles?: string): Program
  speaker(): Program
  /** MetalLB's own controller, if requested; as administrator, so that priority and fairness do not slow it down. */
  readonly metallb: (() => Program) | undefined
  /** The baseline; it resolves when it has written everything, or when it has begun to follow. */
  bareWriter(): Program
  bareFollower(): Promise<Program>
  /** Another client at the same server, with priority and fairness for all. */
  bystander(): Program
  end(): Promise<void>
}

export async function openSetting({ metallb }: Pick<Options, 'metallb'>): Promise<Setting> {
  const module = metallb ? await metallbModule((line) => console.log(line)) : undefined
  const lifetime = openLifetime()
  const dist = mkdtempSync(join(tmpdir(), 'clarion-bench-'))
  lifetime.onEnd(() => rmSync(dist, { recursive: true, force: true }))
  await bundle(dist)
  const server = await startApiServer(lifetime, (line) => console.log(line))
  const admin = bareClient(server)
  await install(admin)
  if (metallb) await well(admin, 'POST', PODS_AT, CONTROLLER_POD)
  const watch = await watchAddresses(server)
  const env = { METALLB_NAMESPACE: SYSTEM, ...NODE_SURROUNDINGS }
  const run = (user: 'controller' | 'speaker', more: readonly string[], bundles = dist) => {
    const common = ['--kubeconfig', server.kubeconfig(user), '--port', '0', '--health-probe-port', '0']
    const { command, args } = nodeProgram(join(bundles, `${user}.mjs`), [...common, ...more])
    return start({ name: user, command, args: [NODE_FLAG, ...args], env }, lifetime)
  }
  const bare = (more: readonly string[]) => {
    const args = [server.url, server.certificate, server.token('controller'), ...more]
    return start({ name: 'bare client', ...nodeProgram(join(import.meta.dirname, 'bare-writer.ts'), args) }, lifetime)
  }
  return {
    server,
    admin,
    watch,
    dist,
    controller: (podName = 'controller-0', bundles) => run('controller', ['--pod-name', podName], bundles),
    speaker: () => run('speaker', ['--node-name', NODE]),
    metallb: module && (() => metallbController({ module, kubeconfig: server.kubeconfig('admin'), lifetime })),
    bareWriter: () => bare([]),
    bareFollower: async () => {
      const program = bare(['follow'])
      await program.log.waitFor(() => true, { what: 'that it follows', within: FOLLOWS_WITHIN })
      return program
    },
    bystander: () => {
      const args = [
        server.url,
        server.certificate,
        server.token('stranger'),
        `/api/v1/namespaces/${BENCH_NAMESPACE}/configmaps/bystander`,
      ]
      return start({ name: 'bystander', ...nodeProgram(join(import.meta.dirname, 'bystander.ts'), args), urgent: true }, lifetime)
    },
    async end() {
      watch.close()
      admin.close()
      await server.end()
      lifetime.end()
    },
  }
}

async function install(admin: BareClient): Promise<void> {
  for (const name of [SYSTEM, BENCH_NAMESPACE]) await well(admin, 'POST', '/api/v1/namespaces', { metadata: { name } })
  for (const text of crdFiles().values()) {
    await well(admin, 'POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', parse(text))
  }
  for (const role of ROLES) await well(admin, 'POST', collectionAt(role), role)
  await well(admin, 'POST', '/api/v1/nodes', { metadata: { name: NODE } })
  await well(admin, 'POST', `/api/v1/namespaces/${BENCH_NAMESPACE}/configmaps`, { metadata: { name: 'bystander' } })
  const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${BENCH_NAMESPACE}`
  const [name, apiGroup] = ['bystander', 'rbac.authorization.k8s.io']
  const rules = [{ apiGroups: [''], resources: ['configmaps'], resourceNames: [name], verbs: ['patch'] }]
  await well(admin, 'POST', `${rbac}/roles`, { metadata: { name }, rules })
  const subjects = [{ kind: 'User', name: 'stranger', apiGroup }]
  await well(admin, 'POST', `${rbac}/rolebindings`, { metadata: { name }, subjects, roleRef: { kind: 'Role', name, apiGroup } })
  const config: readonly (readonly [string, string, PlainObject])[] = [
    ['ipaddresspools', 'IPAddressPool', { addresses: [ADDRESSES] }],
    ['l2advertisements', 'L2Advertisement', {}],
  ]
  for (const path of [CLAIMS, L2_STATUSES, ...config.map(([plural]) => `${METALLB}/${plural}`)]) {
    while ((await admin('GET', path)).status !== 200) await sleep(50) // a CRD is served a moment after it was created
  }
  for (const [plural, kind, spec] of config) {
    const object = { apiVersion: 'metallb.io/v1beta1', kind, metadata: { name: BENCH_POOL, namespace: SYSTEM }, spec }
    await well(admin, 'POST', `${METALLB}/${plural}`, object)
  }
}

/** Stops it, and waits for its end. */
export async function stop(program: Program): Promise<void> {
  await program.stop(STOPPED_WITHIN)
}
