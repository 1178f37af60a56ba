/**
 * The cluster of the year. Its programs run as in the image, with the account of a pod.
 *
 *     n1, n2, n3   c        r      this namespace
 *     speakers     client   BIRD   etcd, API server, controller, and the gossip members of the passing nodes
 *    ─┴────────────┴────────┴──────┴─  the LAN
 */
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { bgpAdvertisement, metallbObject, peerWithBfd } from '@clarion/lab/bgp/objects'
import { type Router, startRouter } from '@clarion/lab/bgp/routers'
import { HTTP_PORT, NAMESPACE, SPEAKER_LABELS, UDP_PORT } from '@clarion/lab/cluster/manifests'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import { serve } from '@clarion/lab/instruments/instruments'
import { eventually } from '@clarion/lab/machine/eventually'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { type Program, start } from '@clarion/lab/machine/processes'
import { ipBatch, run, SYSTEM_ENV } from '@clarion/lab/machine/run'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { DIST, NODE_FLAG, NODE_SURROUNDINGS } from '../../scripts/build.ts'
import type { ApiServer } from '../../test/apiserver/support/apiserver.ts'
import { type ApiServerLane, openLane } from '../../test/apiserver/support/lane.ts'
import { collectionAt, inManifest } from '../../test/apiserver/support/manifest.ts'
import { makeNode } from '../../test/apiserver/support/nodes.ts'
import { openApiPrograms } from '../../test/apiserver/support/programs.ts'
import { openWebhooks } from '../../test/apiserver/webhooks/webhook-stage.ts'
import { type Account, Accounts, KUBERNETES } from './accounts.ts'
import { Admin } from './admin.ts'

export const FIXED_IP = '192.0.2.128'
export const ROUTED = { routed: 'true' }
/** This namespace has them for the passing nodes. */
export const PASSING_IPS = Array.from({ length: 64 }, (_, i) => `192.0.2.${32 + i}`)
/** A node gets its addresses back after this time, so that one failover can soon follow another. */
export const RETURN_AFTER_MS = 2_000
/** The programs remember former addresses. These pools use all of theirs in turn, within the first quarter of the year. */
const IN_TURN = { 'clarion.dev/order': 'least-recently-used' }
/** By default BIRD refuses a session for a minute after a fault, so the first sample would miss one. */
const RETRY = 'error wait time 1, 1;'
const OWN_IP = '192.0.2.1'
const READY = { within: 180_000 }

/** A program under test. */
export interface Subject {
  readonly program: Program
  readonly threads: readonly string[]
  /** Undefined: it runs in this namespace. */
  readonly host: Host | undefined
  readonly stateFolder: string | undefined
}

export interface Site {
  readonly lifetime: Lifetime
  readonly server: ApiServer
  readonly admin: Admin
  readonly accounts: Accounts
  readonly lan: Lan
  readonly router: Router
  readonly gossipSecret: Uint8Array
  readonly webhookPort: number
  readonly controller: Subject
  readonly speakers: readonly Subject[]
}

export async function openSite(lifetime: Lifetime): Promise<Site> {
  SYSTEM_ENV.GOGC = '600' // The API server's collector would take a tenth of its CPU time.
  const lane = await openLane()
  const { server } = lane
  writeFileSync(join(server.folder, 'audit.yaml'), 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n')
  const admin = new Admin(server)
  const lan = buildLan({ prefix: 'clarion-year', nodes: 3, others: ['r'], lifetime })
  joinLan(lan, server.port)
  const accounts = new Accounts(server, admin)
  await accounts.create()
  const router = await addConfiguration(lane, lan, lifetime)
  const { port } = await openWebhooks(lane, openApiPrograms(server, lifetime))
  const gossipSecret = randomBytes(16)
  writeFileSync(join(server.folder, 'secretkey'), gossipSecret)

  const startProgram = (account: Account, host: Host | undefined, flags: readonly string[]): Program => {
    const heap = ['--expose-gc', '--import', join(import.meta.dirname, 'report-heap.mjs')]
    return start(
      {
        name: host?.name ?? account,
        ...(host && { host }),
        inside: [...(host ? OWN_CPU_SHARE : []), ...accounts.mount(account)],
        command: process.execPath,
        args: [NODE_FLAG, ...heap, join(DIST, `${account}.mjs`), ...flags],
        env: { ...NODE_SURROUNDINGS, KUBECONFIG: '', KUBERNETES_SERVICE_HOST: KUBERNETES, KUBERNETES_SERVICE_PORT: '443' },
      },
      lifetime,
    )
  }
  const certificates = ['--webhook-certificate-seconds=120', '--webhook-authority-seconds=300']
  const controller = startProgram('controller', undefined, [
    `--webhook-port=${port}`,
    '--webhook-extra-names=localhost',
    ...certificates,
  ])
  const speakers = lan.nodes.map((host): Subject => {
    const stateFolder = join(server.folder, `state-${host.name}`)
    mkdirSync(stateFolder)
    const program = startProgram('speaker', host, [
      `--node-name=${host.name}`,
      `--pod-name=speaker-${host.name}`,
      `--ml-bindaddr=${host.ip}`,
      `--ml-labels=${SPEAKER_LABELS}`,
      `--ml-secret-key-path=${server.folder}`,
      `--state-dir=${stateFolder}`,
      `--failover-return-after=${RETURN_AFTER_MS / 1_000}`,
    ])
    return { program, threads: ['main', 'fast'], host, stateFolder }
  })
  await Promise.all(lan.nodes.map((node) => serve(node, { http: HTTP_PORT, udp: UDP_PORT }, lifetime)))
  const isReady = () =>
    fetch('http://127.0.0.1:17472/readyz').then(
      ({ ok }) => ok,
      () => false,
    )
  await eventually('the controller is ready', isReady, READY.within)
  for (const { program } of speakers) await program.log.message('joined', READY)
  await eventually('BFD is up', async () => router.bfdUp() === speakers.length, READY.within)
  const subject = { program: controller, threads: ['main'], host: undefined, stateFolder: undefined }
  return { lifetime, server, admin, accounts, lan, router, gossipSecret, webhookPort: port, controller: subject, speakers }
}

/** Plugs this namespace into the LAN, and leads the Service `kubernetes` to the API server on its loopback address. */
function joinLan({ switchNs, nodes }: Lan, port: number): void {
  const addresses = [OWN_IP, ...PASSING_IPS].map((address) => `address add ${address}/24 dev eth0`)
  ipBatch(undefined, [`link add eth0 type veth peer name p-servers netns ${switchNs}`, ...addresses, 'link set eth0 up'])
  ipBatch(undefined, [`address add ${KUBERNETES}/32 dev lo`])
  ipBatch(switchNs, ['link set p-servers master br0', 'link set p-servers up'])
  for (const { ns } of nodes) ipBatch(ns, [`route add ${KUBERNETES} via ${OWN_IP}`])
  writeFileSync('/proc/sys/net/ipv4/conf/eth0/route_localnet', '1')
  const chain = (hook: string) =>
    `chain ${hook} { type nat hook ${hook} priority -100; ip daddr ${KUBERNETES} tcp dport 443 dnat to 127.0.0.1:${port}; };`
  run('nft', ['-f', '-'], `table ip proxy { ${chain('prerouting')} ${chain('output')} }`)
}

/** Every Service with endpoints is announced in layer 2, and those with the label ROUTED by BGP too. */
async function addConfiguration(lane: ApiServerLane, { nodes, others: [host] }: Lan, lifetime: Lifetime): Promise<Router> {
  if (host === undefined) throw new Error('the LAN has no router')
  const objects = [
    inManifest('Secret', 'metallb-webhook-cert'),
    metallbObject('IPAddressPool', 'fixed', { addresses: [`${FIXED_IP}/32`], autoAssign: false }),
    metallbObject('IPAddressPool', 'announced', { addresses: ['198.19.0.0/24'], autoAssign: false }, IN_TURN),
    metallbObject('IPAddressPool', 'others', { addresses: ['198.18.0.0/20'] }, IN_TURN),
    metallbObject('L2Advertisement', 'all', {}),
    ...peerWithBfd(300, { peerAddress: host.ip }),
    bgpAdvertisement({ ipAddressPools: ['fixed', 'announced'], serviceSelectors: [{ matchLabels: ROUTED }] }),
  ]
  for (const object of JSON.parse(JSON.stringify(objects))) await lane.admin('POST', collectionAt(object), object)
  for (const node of nodes) await makeNode(lane, node)
  const sessions = nodes.map(
    ({ ip }) =>
      `protocol bgp { local as 64500; neighbor ${ip} as 64512; passive; bfd; ${RETRY} ipv4 { import all; export none; }; }`,
  )
  return startRouter('bird', host, ['protocol device {}', 'protocol bfd {}', ...sessions].join('\n'), lifetime)
}

export const PODS_AT = `/api/v1/namespaces/${NAMESPACE}/pods`
