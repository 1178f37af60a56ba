/**
 * An API server in memory that answers without delay and never fails. The programs reach it through their real client, watches and
 * writes, and a test fills it with files of manifests. For a server with delays and faults, see cluster.ts.
 */
import type { Cluster, ClusterFacts } from '@clarion/cluster'
import {
  CONTROLLER_KINDS,
  isPlainObject,
  KINDS,
  type Kind,
  mergePatch,
  type PlainObject,
  parseYaml,
  SERVICE_OF_SLICE,
  SPEAKER_LABELS,
  textAt,
} from '@clarion/kinds'
import type { Clock, Log } from '@clarion/program'
import { openApiCluster } from '../../../../kube/src/api-cluster.ts'
import type { ApiClient } from '../../../../kube/src/client/client.ts'
import { ApiFacts } from '../../../../kube/src/facts/api-facts.ts'
import type { ApiLog } from '../../../../kube/src/write/open-writes.ts'
import { connectServer as connectSpeaker, type ServerHost } from '../../../../speaker/src/main/cluster.ts'
import { NAMESPACE } from '../../cluster/manifests.ts'
import { dice } from '../dice.ts'
import { readSpeakerFlags, type SpeakerCommandLine } from '../speaker.ts'
import { SimAdmin } from './admin.ts'
import { SimApiNetwork } from './network.ts'
import { SimApiServer } from './server.ts'

interface ManifestFile {
  readonly text: string
  /** The objects by their kind and key. */
  readonly objects: ReadonlyMap<string, PlainObject>
}

export class InstantApi {
  readonly server: SimApiServer
  readonly admin: SimAdmin
  readonly network: SimApiNetwork
  /** The clients have random numbers of their own, so that their jitter does not shift those of the LAN. */
  readonly #random = dice(1)
  readonly #files = new Map<string, ManifestFile>()

  constructor(clock: Clock) {
    this.server = new SimApiServer(clock)
    this.admin = new SimAdmin(this.server)
    this.network = new SimApiNetwork({ server: this.server, clock, random: this.#random, isInstant: true })
  }

  /** Applies the objects of a file, and deletes those that it no longer has. Without a text, it deletes them all. */
  write(file: string, text = ''): void {
    const former = this.#files.get(file)
    if (text === former?.text) return
    const objects = new Map(parseObjects(file, text).map((object) => [`${object.kind} ${keyOf(object)}`, object]))
    for (const [id, old] of former?.objects ?? []) {
      const isKept = objects.has(id) && uidOf(objects.get(id)) === uidOf(old)
      if (!isKept) this.admin.delete(old.kind as Kind, keyOf(old))
    }
    for (const object of objects.values()) this.#apply(object)
    this.#files.set(file, { text, objects })
  }

  read(file: string): string | undefined {
    return this.#files.get(file)?.text
  }

  /** Opens the cluster as a controller that needs no Lease. It syncs without any time passing. */
  openForController(clock: Clock, log: Log): Cluster {
    const writer = 'controller'
    const host = this.#openHost(writer, clock, log)
    const onLog = ({ level, msg, ...fields }: ApiLog): void => log[level](msg, fields)
    const cluster = openApiCluster({ ...host, writer, kinds: CONTROLLER_KINDS, speakerSelector: SPEAKER_LABELS, onLog })
    return closingClient(cluster, host.client)
  }

  /** Opens the cluster as the speaker with this command line does. It syncs without any time passing. */
  openForSpeaker(commandLine: SpeakerCommandLine, clock: Clock, log: Log): Cluster {
    const pod = `speaker-${commandLine.node}`
    const host = this.#openHost(pod, clock, log)
    const flags = readSpeakerFlags({ ...commandLine, args: ['--pod-name', pod, ...commandLine.args] })
    return closingClient(connectSpeaker(flags, host).cluster, host.client)
  }

  #openHost(program: string, clock: Clock, log: Log): ServerHost {
    const client = this.network.connect(program, clock)
    return { client, clock, log, namespace: NAMESPACE, wallNow: clock.now, random: this.#random }
  }

  /** A Service's namespace is created with it, so that a test need not write one. */
  #apply(object: PlainObject): void {
    const kind = object.kind as Kind
    const namespace = kind === 'Service' ? textAt(object, 'metadata', 'namespace') : undefined
    if (namespace !== undefined && this.admin.get('Namespace', namespace) === undefined) this.admin.create('Namespace', namespace)
    this.admin.apply(kind, keyOf(object), kind === 'Service' ? withClusterIps(object) : object)
  }
}

/** Returns facts that have each stored object at once, for a test that looks at the cluster between two steps of a program. */
export function followFacts(server: SimApiServer): ClusterFacts {
  const ignore = (): void => {}
  /** The facts drop the EndpointSlices of a Service that they do not know yet. */
  const droppedSlices = new Map<string, Map<string, PlainObject>>()
  const facts = new ApiFacts({
    namespace: NAMESPACE,
    changed: ignore,
    emptied: ignore,
    lookUp: undefined,
    newService(key) {
      for (const slice of droppedSlices.get(key)?.values() ?? []) facts.stores.EndpointSlice.put(slice)
    },
  })
  const stores = new Map(Object.entries(facts.stores).map(([kind, store]) => [KINDS[kind as Kind].plural, store]))
  const noteSlice = (slice: PlainObject, exists: boolean): void => {
    const service = `${textAt(slice, 'metadata', 'namespace')}/${textAt(slice, 'metadata', 'labels', SERVICE_OF_SLICE)}`
    const slices = droppedSlices.get(service) ?? new Map()
    if (exists) slices.set(keyOf(slice), slice)
    else slices.delete(keyOf(slice))
    droppedSlices.set(service, slices)
  }
  for (const [plural, store] of stores) for (const object of server.all(plural)) store.put(object)
  facts.beginBgp()
  server.onWrite(({ plural, before, after }) => {
    if (plural === KINDS.EndpointSlice.plural) noteSlice(after ?? before ?? {}, after !== undefined)
    if (after === undefined) stores.get(plural)?.remove(before)
    else stores.get(plural)?.put(after)
  })
  return facts
}

const closingClient = (cluster: Cluster, client: ApiClient): Cluster => ({
  ...cluster,
  async close() {
    const closed = cluster.close()
    client.close()
    await closed
  },
})

const uidOf = (object: PlainObject | undefined): string | undefined => textAt(object, 'metadata', 'uid')

export const keyOf = (object: PlainObject): string =>
  ['namespace', 'name'].flatMap((field) => textAt(object, 'metadata', field) ?? []).join('/')

function parseObjects(file: string, text: string): readonly PlainObject[] {
  const parsed = parseYaml(text)
  if ('problems' in parsed) throw new Error(`${file}: ${parsed.problems[0]?.message}`)
  return parsed.objects.map(({ value }) => value).filter(isPlainObject)
}

/** Gives a Service the cluster IPs that its families and policy ask for, as a dual-stack cluster does. */
function withClusterIps(service: PlainObject): PlainObject {
  const spec = isPlainObject(service.spec) ? service.spec : {}
  if (spec.clusterIPs !== undefined) return service
  if (spec.clusterIP !== undefined) return mergePatch(service, { spec: { clusterIPs: [spec.clusterIP] } })
  const families = [spec.ipFamilies ?? []].flat()
  const both = families[0] === 'IPv6' ? ['fd96::10', '10.96.0.10'] : ['10.96.0.10', 'fd96::10']
  const ipFamilyPolicy = spec.ipFamilyPolicy ?? (families.length === 2 ? 'RequireDualStack' : 'SingleStack')
  const clusterIPs = ipFamilyPolicy === 'SingleStack' ? both.slice(0, 1) : both
  return mergePatch(service, { spec: { ipFamilyPolicy, clusterIP: clusterIPs[0] ?? '', clusterIPs } })
}
