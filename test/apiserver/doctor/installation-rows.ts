/** Faults of the controller, the speakers and the network. */

import { readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import { run, succeeds } from '@clarion/lab/machine/run'
import type { Host } from '@clarion/lab/network/topology'
import { parseAllDocuments } from 'yaml'
import { MERGE, SERVICES_AT } from '../support/lane.ts'
import { inManifest } from '../support/manifest.ts'
import { WEBHOOK_CONFIGURATION, webhooksOf } from '../webhooks/webhook-stage.ts'
import { byHand, command, edit, nextTest } from './fix.ts'
import { addShop, type Heal, type Row, workload } from './row.ts'
import { NODES, type Site } from './site.ts'

const HEARTBEATS = 0x88b5
const MARKING_ROLES = join(import.meta.dirname, '../../../kustomize/components/mark-pods-of-lost-nodes/rbac.yaml')

/** Drops the host's packets that match, as a NetworkPolicy does. */
function deny({ ns }: Host, match: string): Heal {
  const nft = (script: string) => run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], script)
  nft(`table ip deny {\n chain out {\n type filter hook output priority 0\n ${match} drop\n }\n}\n`)
  return () => nft('delete table ip deny\n')
}

const FROZEN = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'frozen' } }

async function refuseUpdates(site: Site, group: string, resource: string): Promise<Heal> {
  const resourceRules = [{ apiGroups: [group], apiVersions: ['v1'], operations: ['UPDATE'], resources: [resource] }]
  const validations = [{ expression: 'false', message: 'ask the platform team' }]
  const binding = {
    ...FROZEN,
    kind: 'ValidatingAdmissionPolicyBinding',
    spec: { policyName: 'frozen', validationActions: ['Deny'] },
  }
  await site.apply({ ...FROZEN, kind: 'ValidatingAdmissionPolicy', spec: { matchConstraints: { resourceRules }, validations } })
  await site.apply(binding)
  return () => site.remove(binding)
}

function exemptController(site: Site): Promise<void> {
  const expression = `request.userInfo.username != 'system:serviceaccount:${NAMESPACE}:controller'`
  return site.apply({ ...FROZEN, kind: 'ValidatingAdmissionPolicy', spec: { matchConditions: [{ name: 'others', expression }] } })
}

const SPEAKER_BINDING = inManifest('ClusterRoleBinding', 'metallb-system:speaker')

/** Adds a second Service to a row about `web`, so that the test sees whether the fix harms others. */
async function addBystander(site: Site): Promise<void> {
  await addShop(site)
  await site.stage.assigned('shop')
}

const crashAll = (reason: string, exitCode: number): Row['arrange'] =>
  async function arrange(site) {
    await Promise.all(NODES.map((node) => site.crash(node, 'CrashLoopBackOff', { reason, exitCode })))
    return () => site.startSpeakers()
  }

/** Stops the controller in some way, and creates a Service. */
const withoutController = (end: (site: Site) => Promise<void>): Row['arrange'] =>
  async function arrange(site) {
    await end(site)
    await addShop(site)
    return () => site.startController()
  }

export const INSTALLATION_ROWS: readonly Row[] = [
  {
    name: 'the controller is scaled to 0',
    is: 'down',
    service: 'shop',
    says: /controller +no controller leads.* The controller has no pod.*Deployment/s,
    explains: /no controller leads.* The controller has no pod/,
    fix: nextTest(/^install it, or see why its Deployment has no pod: (kubectl .*)/),
    arrange: withoutController((site) => site.deletePod('controller')),
  },
  {
    name: 'the controller has died, its Lease stays, and its new image cannot be pulled',
    is: 'down',
    service: 'shop',
    says: /controller +no controller .*image cannot be pulled.*imagePullSecrets/s,
    fix: byHand(/^push or import the image/, 'a registry'),
    arrange: withoutController((site) => site.crash('controller', 'ImagePullBackOff')),
  },
  {
    name: 'a default-deny policy keeps the controller from the API server, so there is no gossip key',
    is: 'down',
    says: /controller +no controller .*does not reach the API server.*networkpolicies\.enabled=true/s,
    fix: byHand(/^check the API servers.*set networkpolicies\.enabled=true/, 'a CNI that enforces the chart’s policies'),
    async arrange(site) {
      await Promise.all(['controller', ...NODES].map(site.deletePod))
      await site.remove({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'memberlist', namespace: NAMESPACE } })
      const allow = deny(site.podNetwork, `tcp dport ${site.stage.lane.server.port}`)
      await Promise.all([site.startController(), site.startSpeakers(), addShop(site)])
      const waits = async () => /n1, n2, n3: .*waits for the Secret/.test((await site.clarion('laptop', 'doctor')).printed)
      await eventually('doctor names the missing key', waits, 60_000)
      return allow
    },
  },
  {
    name: 'the controller reads its Lease, and cannot renew it',
    is: 'at risk',
    says: /controller +no controller leads.*cannot take the free Lease.*etcd is full/s,
    fix: byHand(/^read the reason in its log/, 'a kubelet that serves logs'),
    arrange: (site) => refuseUpdates(site, 'coordination.k8s.io', 'leases'),
  },
  {
    name: 'the ServiceLB of K3s handles the Service too',
    is: 'warned',
    says: /WARNING +neighbours +the load balancer of K3s handles web.*--disable=servicelb/s,
    onLaptop: 'neighbours',
    fix: byHand(/^start every K3s server with --disable=servicelb/, 'a flag of K3s'),
    async arrange(site) {
      const serviceLb = workload('DaemonSet', 'svclb-web', { 'svccontroller.k3s.cattle.io/svcname': 'web' })
      await site.apply(serviceLb)
      return () => site.remove(serviceLb)
    },
  },
  {
    name: 'a policy refuses the controller’s writes',
    is: 'down',
    service: 'shop',
    says: /controller +default\/shop: not written \(WriteRefused\).*ask the platform team.*exempt the controller’s account/s,
    explains: /WriteRefused.*ask the platform team/,
    fix: edit(/^exempt the controller’s account from the webhook or policy/, exemptController),
    async arrange(site) {
      const allow = await refuseUpdates(site, '', 'services/status')
      const tryWrite = () => site.stage.lane.ask('PATCH', `${SERVICES_AT}/web/status?dryRun=All`, { status: {} }, MERGE)
      await eventually('the policy is in force', async () => (await tryWrite()).status !== 200)
      await addShop(site)
      return allow
    },
  },
  {
    name: 'a host firewall drops the kubelet’s probes, so it ends all speakers',
    isQuick: true,
    is: 'down',
    says: /speakers +n1, n2, n3: speaker down: .*CrashLoopBackOff.*port 17472 of 127\.0\.0\.1/s,
    explains: /n1, n2, n3: speaker down/,
    fix: byHand(/^let the kubelet’s probes reach TCP port 17472/, 'a firewall'),
    arrange: crashAll('Completed', 0),
  },
  {
    name: 'all speakers run out of memory, and leave their reports behind',
    is: 'down',
    says: /speakers +n1, n2, n3: speaker down: .*out of memory.*raise the memory limit/s,
    fix: byHand(/^raise the memory limit in speaker\.resources/, 'a kubelet that enforces limits'),
    arrange: crashAll('OOMKilled', 137),
  },
  {
    name: 'PodSecurity refuses the pods of the speakers',
    is: 'down',
    says: /speakers +n1, n2, n3: no speaker.*PodSecurity/s,
    fix: nextTest(/^see the DaemonSet’s events for causes such as PodSecurity: (kubectl .*?)(?:\. |$)/),
    async arrange(site) {
      await Promise.all(NODES.map(site.deletePod))
      return () => site.startSpeakers()
    },
  },
  {
    name: 'the speakers lack their role',
    is: 'down',
    says: /speakers +n1, n2, n3: speaker not ready: it may not list .*Service.*roles of this release/s,
    onLaptop: /speakers +n1, n2, n3: speaker not ready: .*read its log/s,
    fix: edit(/^give its account the roles of this release/, (site) => site.restore(SPEAKER_BINDING)),
    async arrange(site) {
      await addBystander(site)
      await site.remove(SPEAKER_BINDING)
      await site.startSpeakers()
      return () => site.restore(SPEAKER_BINDING)
    },
  },
  {
    name: 'the node with the only pod of a Local Service has lost its cable',
    is: 'down',
    service: 'shop',
    says: /speakers +n2: lost: none of its interfaces has a carrier.*check the cable/s,
    onLaptop: /health +n2: isolated .*cable/s,
    fix: byHand(/^check the cable/, 'a cable'),
    async arrange(site) {
      await addShop(site, { externalTrafficPolicy: 'Local' }, {}, ['n2'])
      site.faults.pullCable(site.lan.node('n2'))
      return () => site.faults.plugCable(site.lan.node('n2'))
    },
  },
  {
    name: 'the node with the only pod of a Local Service has lost power',
    is: 'down',
    service: 'shop',
    says: /speakers +n3: lost: .*check the node/s,
    allSay: /Kubernetes reports the node as not ready/,
    fix: byHand(/^check the node: its power/, 'power'),
    async arrange(site) {
      const setReady = (status: string) =>
        site.stage.lane.admin('PATCH', '/api/v1/nodes/n3/status', { status: { conditions: [{ type: 'Ready', status }] } }, MERGE)
      await addShop(site, { externalTrafficPolicy: 'Local' }, {}, ['n3'])
      await eventually('n3 answers', () => site.isReached('shop'))
      await site.stop('n3', 'kill')
      await setReady('Unknown')
      return () => Promise.all([setReady('True'), site.startSpeakers(['n3'])])
    },
  },
  {
    name: 'a node with pods and the controller has just lost power, and Kubernetes has not noticed',
    is: 'at risk',
    says: /speakers +n1: lost/,
    onLaptop: 'connect',
    allSay: /n1 is lost, and connections to the pods there fail.*about 50 s.*plan --kubeconfig=\S+ --node-failure/,
    fix: byHand(/^check the node’s power and cable|^bring the node back/, 'power'),
    async arrange(site) {
      const n1 = site.lan.node('n1')
      site.faults.pullCable(n1)
      await Promise.all([site.stop('n1', 'kill'), site.stop('controller', 'kill')])
      const blamesNode = async () => /Pod controller: its node n1 is lost/.test((await site.clarion('lan', 'doctor')).printed)
      await eventually('doctor names the node of the controller', blamesNode, 60_000)
      return () => Promise.all([site.faults.plugCable(n1), site.startSpeakers(['n1']), site.startController()])
    },
  },
  {
    name: 'a speaker has crashed on a node with pods, and its kubelet has not said so yet',
    is: 'at risk',
    says: /speakers +n3: lost: the other nodes do not hear its speaker/,
    onLaptop: 'connect',
    fix: byHand(/then that its speaker runs/, 'a kubelet that restarts the speaker'),
    async arrange(site) {
      await site.stop('n3', 'kill')
      return () => site.startSpeakers(['n3'])
    },
  },
  {
    name: 'the switch filters the ARP replies of the nodes',
    is: 'unreachable',
    says: /arp +no machine answers ARP for 192\.0\.2\.128.*let ARP pass/s,
    onLaptop: 'arp',
    fix: byHand(/let ARP pass in the switch/, 'a switch'),
    async arrange({ faults, lan }) {
      for (const { port } of lan.nodes) faults.drop(`iifname "${port}" arp saddr ip 192.0.2.128`)
      return faults.mendAll
    },
  },
  {
    name: 'another machine has the IP',
    is: 'unreachable',
    says: /owners +default\/web: conflict: another machine \(02:00:00:00:00:07\) answers for 192\.0\.2\.128/,
    explains: /^default\/web .*, but another machine \(02:00:00:00:00:07\)/,
    allSay: /another machine \(02:00:00:00:00:07\)/,
    fix: byHand(/^give that machine another address/, 'another machine'),
    async arrange({ stranger }) {
      const setAddress = (how: string) => run('ip', ['-n', stranger.ns, 'address', how, '192.0.2.128/32', 'dev', 'eth0'])
      setAddress('add')
      // A machine announces its address when it starts.
      succeeds('ip', ['netns', 'exec', stranger.ns, 'arping', '-U', '-c1', '-i', 'eth0', '-S', '192.0.2.128', '192.0.2.128'])
      return () => setAddress('del')
    },
  },
  {
    name: 'the calls of the API server to the webhook get no answer',
    is: 'at risk',
    says: /webhook +.*webhook.*TCP 9443/s,
    onLaptop: 'webhook',
    fix: byHand(/TCP 9443/, 'a firewall'),
    async arrange(site) {
      const silent = createServer((socket) => socket.on('error', () => {}).unref()).listen(9443, '127.0.0.1')
      const webhooks = webhooksOf(WEBHOOK_CONFIGURATION).map((one) => ({
        ...one,
        clientConfig: { url: 'https://127.0.0.1:9443' },
      }))
      await site.apply({ ...WEBHOOK_CONFIGURATION, webhooks })
      return () => site.remove(WEBHOOK_CONFIGURATION).finally(() => silent.close())
    },
  },
  {
    name: 'a firewall closes the gossip port of one node',
    is: 'at risk',
    says: /ring +n3: outside gossip.*open port 7946, TCP and UDP/s,
    onLaptop: 'ring',
    fix: byHand(/^open port 7946/, 'a firewall'),
    async arrange(site) {
      await site.deletePod('n3')
      const { port } = site.lan.node('n3')
      site.faults.drop(...['iifname', 'oifname'].map((way) => `${way} "${port}" meta l4proto { tcp, udp } th dport 7946`))
      await site.startSpeakers(['n3'])
      return site.faults.mendAll
    },
  },
  {
    name: 'the switch filters heartbeats',
    is: 'at risk',
    says: /heartbeats +n\d(, n\d)*: no heartbeats.*let EtherType 0x88B5 pass/s,
    onLaptop: 'heartbeats',
    fix: byHand(/let EtherType 0x88B5 pass/, 'a switch'),
    async arrange(site) {
      await Promise.all(NODES.map(site.deletePod))
      const mend = site.faults.filter(HEARTBEATS)
      await site.startSpeakers()
      return mend
    },
  },
  {
    name: 'one speaker has another gossip key',
    is: 'at risk',
    says: /speakers +n3: other gossip key.*restart its speaker/s,
    onLaptop: /speakers +.*n3: speaker not ready.*read its log/s,
    fix: edit(/^restart its speaker, and check that it mounts the same Secret/, (site) => site.startSpeakers(['n3'])),
    async arrange(site) {
      await addBystander(site)
      const metadata = { name: 'former', namespace: NAMESPACE }
      const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata }
      const subjects = [{ kind: 'ServiceAccount', name: 'speaker', namespace: NAMESPACE }]
      await site.apply({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { secretkey: 'a key of last year' } })
      await site.apply({
        ...rbac,
        kind: 'Role',
        rules: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get', 'list', 'watch'] }],
      })
      await site.apply({ ...rbac, kind: 'RoleBinding', roleRef: { kind: 'Role', name: 'former' }, subjects })
      await site.startSpeakers(['n3'], ['--ml-secret-name=former'])
      return () => site.startSpeakers(['n3'])
    },
  },
  {
    name: 'an upgrade has turned early marking off, and has left its role',
    is: 'healthy',
    says: /marking +marking pods NotReady is off.*clarion-marking\.yaml/s,
    onLaptop: /^default\/web accepts no connection to port 80 from here/m, // Its account may not read roles.
    fix: command(/or remove the permission: (kubectl .*)/),
    async arrange(site) {
      for (const document of parseAllDocuments(readFileSync(MARKING_ROLES, 'utf8'))) await site.apply(document.toJS())
      return undefined
    },
  },
  {
    name: 'a policy keeps a controller with early marking from the nodes',
    is: 'at risk',
    says: /marking +n1, n2, n3: not reached.*TCP 7946/s,
    fix: byHand(/^let the controller’s pods reach the gossip port/, 'a firewall'),
    async arrange(site) {
      for (const document of parseAllDocuments(readFileSync(MARKING_ROLES, 'utf8'))) await site.apply(document.toJS())
      const allow = deny(site.podNetwork, 'tcp dport 7946')
      await site.startController(['--ml-secret-name=memberlist', '--mark-pods-of-lost-nodes'])
      site.afterRow(() => site.startController())
      return allow
    },
  },
  {
    name: 'a speaker has the limits that were chosen for MetalLB',
    is: 'warned',
    says: /WARNING +limits +the speaker’s CPU limit on n1 is 100m.*remove the CPU limit/s,
    fix: edit(/^remove the CPU limit/, (site) => site.startSpeakers(['n1'], [], { limits: { memory: '100Mi' } })),
    async arrange(site) {
      await addBystander(site)
      await site.startSpeakers(['n1'], [], { limits: { cpu: '100m', memory: '100Mi' } })
      return () => site.startSpeakers(['n1'], [], { limits: { memory: '128Mi' } })
    },
  },
]
