/** Finds the installed MetalLB or Clarion by its pods, so that users need not repeat its namespace and flags as options. */

import type { Fits, MisfitsOf, V1Pod } from '@clarion/kinds'
import { containerStatus, pathOf, whyStopped } from '@clarion/kinds'
import { type ApiClient, readObjects } from '@clarion/kube'
import { CommandRefused } from '@clarion/program'
import * as z from 'zod'
import { ifRead } from './reading.ts'
import { type ClusterOptions, type Settings, USUAL_NAMESPACE } from './settings.ts'

/** A controller or a speaker. */
export interface InstalledProgram {
  readonly role: 'controller' | 'speaker'
  readonly pod: string
  /** The pod's node. It is empty while the pod is not scheduled. */
  readonly node: string
  /** The kubelet's reason why the container does not run, such as OOMKilled. */
  readonly stoppedBy: string | undefined
  readonly image: string
  readonly isClarion: boolean
  readonly namespace: string
  readonly lbClass: string | undefined
  readonly labels: Readonly<Record<string, string>>
  /** The command-line flags, by name without leading dashes. A flag without a value has "true". */
  readonly flags: ReadonlyMap<string, string>
  /** The environment variables that have a literal `value` in the pod's spec. */
  readonly env: ReadonlyMap<string, string>
}

export interface Installation {
  readonly programs: readonly InstalledProgram[]
  /** False if pods could not be listed, so that an empty `programs` proves nothing. */
  readonly isKnown: boolean
}

/**
 * Returns a warning if the installation's pods cannot be listed. A command then assumes the default namespace and class, so an
 * installation with other settings would look empty.
 */
export const whyAssumed = (installation: Installation | undefined): string | undefined =>
  installation?.isKnown === false
    ? 'the pods of the installation cannot be listed, so name its namespace and class with --namespace and --lb-class'
    : undefined

export const COMPONENT_LABELS = ['component', 'app.kubernetes.io/component']
const texts = z.array(z.string()).default([])
const container = z.object({
  name: z.string().default(''),
  image: z.string().default(''),
  command: texts,
  args: texts,
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]),
})
const pod = z.object({
  metadata: z.object({
    name: z.string().default(''),
    namespace: z.string(),
    labels: z.record(z.string(), z.string()).default({}),
  }),
  spec: z.object({ nodeName: z.string().default(''), containers: z.array(container) }),
  status: z
    .object({ phase: z.string().optional(), containerStatuses: z.array(containerStatus).optional().catch(undefined) })
    .default({}),
})
const template = z.object({ metadata: pod.shape.metadata.pick({ labels: true }), spec: pod.shape.spec })

type Client = Pick<ApiClient, 'request'>

/**
 * Finds the installation and its settings. With `acceptsServiceNamespace`, -n can name Clarion's namespace, or that of some
 * Services. If `-n shop` finds neither pods nor pools of Clarion, the search is repeated without -n. If that succeeds, `shop`
 * becomes the `serviceNamespace`.
 */
export async function locateInstallation(
  client: Client,
  options: ClusterOptions,
): Promise<{ readonly installation: Installation; readonly settings: Settings }> {
  const locate = async (searchOptions: ClusterOptions) => {
    const installation = await findInstallation(client, searchOptions)
    return { installation, settings: settingsOf(installation, searchOptions) }
  }
  const isInstalled = async ({ installation, settings }: Awaited<ReturnType<typeof locate>>) =>
    installation.programs.length > 0 || (await hasPools(client, settings.namespace))
  const asNamed = await locate(options)
  if (!mayNameServices(options) || (await isInstalled(asNamed))) return asNamed
  const given = new Set([...options.given].filter((name) => name !== 'namespace'))
  const withoutNamespace = await locate({ ...options, namespace: USUAL_NAMESPACE, given })
  return (await isInstalled(withoutNamespace))
    ? { ...withoutNamespace, settings: { ...withoutNamespace.settings, serviceNamespace: scopeOf(options) } }
    : asNamed
}

/** Whether the user gave -n to a command for which it can mean the namespace of Services, instead of Clarion's. */
export const mayNameServices = ({ acceptsServiceNamespace, given }: ClusterOptions): boolean =>
  acceptsServiceNamespace === true && given.has('namespace')

/** Returns the namespace whose Services are shown, or undefined for all. As in kubectl, -A wins over -n. */
export const scopeOf = ({ allNamespaces, namespace }: ClusterOptions): string | undefined =>
  allNamespaces ? undefined : namespace

async function hasPools(client: Client, namespace: string): Promise<boolean> {
  const path = `/apis/metallb.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/ipaddresspools?limit=1`
  return Boolean(ifRead(await readObjects(client, path))?.objects.length)
}

/**
 * Finds the pods of one installation. It looks in `options.namespace` first, and in all namespaces only if the user named none.
 * `options.given` has the names of the options on the command line.
 */
async function findInstallation(client: Client, options: ClusterOptions): Promise<Installation> {
  const hasWantedClass = ({ lbClass }: InstalledProgram) => !options.given.has('lbClass') || lbClass === options.lbClass
  const inNamespace = await listPrograms(client, options.namespace)
  const listed = inNamespace?.some(hasWantedClass) || options.given.has('namespace') ? inNamespace : await listPrograms(client)
  // If no installation has the class of --lb-class, all are candidates: the user asks what a change of the class would do.
  const candidates = listed?.some(hasWantedClass) ? listed.filter(hasWantedClass) : (listed ?? [])
  // The pods of one installation share a namespace and a class. Among several installations, the options must match one.
  const byOptions = Map.groupBy(candidates, formatOptions)
  const isChosen = byOptions.size <= 1 || (options.given.has('namespace') && options.given.has('lbClass'))
  const programs = isChosen ? candidates : byOptions.get(formatOptions(options))
  if (programs !== undefined) return { programs, isKnown: listed !== undefined }
  throw new CommandRefused(`There are several installations. Choose one: ${[...byOptions.keys()].sort().join(', or ')}.`)
}

function formatOptions({ namespace, lbClass }: Pick<Settings, 'namespace' | 'lbClass'>): string {
  return `--namespace ${namespace}${lbClass === undefined ? '' : ` --lb-class ${lbClass}`}`
}

/** Lists the controllers and speakers in one namespace, or in all. Returns undefined if pods cannot be listed. */
export async function listPrograms(client: Client, namespace?: string): Promise<readonly InstalledProgram[] | undefined> {
  const path = pathOf('Pod', namespace && encodeURIComponent(namespace))
  const programs: InstalledProgram[] = []
  for (const label of COMPONENT_LABELS) {
    const query = new URLSearchParams({ labelSelector: `${label} in (controller,speaker)` })
    const pods = z.array(pod).safeParse(ifRead(await readObjects(client, `${path}?${query}`))?.objects).data
    if (pods === undefined) return undefined
    programs.push(...pods.flatMap((pod) => viewProgram(pod, label) ?? []))
  }
  return programs
}

/** Returns the role of a pod or pod template of MetalLB or Clarion, even of an ended pod. For other projects it is undefined. */
export function findRole(podOrTemplate: unknown): string | undefined {
  const { data } = template.safeParse(podOrTemplate)
  const labels = data?.metadata.labels ?? {}
  const hasOurName = [labels.app, labels['app.kubernetes.io/name']].some((name) => name === 'metallb' || name === 'clarion')
  if (!hasOurName && !data?.spec.containers.some(isProgram)) return undefined
  return ['controller', 'speaker', 'netbox'].find((role) => COMPONENT_LABELS.some((label) => labels[label] === role))
}

/**
 * Parses a pod of MetalLB or Clarion. It skips pods of other projects, which use the same component labels, and ended pods,
 * because an evicted pod may have flags that were changed long ago.
 */
function viewProgram({ metadata, spec, status }: z.output<typeof pod>, label: string): InstalledProgram | undefined {
  const main =
    spec.containers.find((container) => container.name === metadata.labels[label] && isProgram(container)) ??
    spec.containers.find(isProgram)
  if (main === undefined || status.phase === 'Failed' || status.phase === 'Succeeded') return undefined
  const { isClarion, flags, env } = viewContainer(main)
  const mainStatus = status.containerStatuses?.find(({ name }) => name === main.name)
  return {
    role: metadata.labels[label] === 'speaker' ? 'speaker' : 'controller',
    pod: metadata.name,
    node: spec.nodeName,
    stoppedBy: mainStatus && whyStopped(mainStatus),
    image: main.image,
    isClarion,
    namespace: metadata.namespace,
    lbClass: flags.get('lb-class') || undefined,
    labels: metadata.labels,
    flags,
    env,
  }
}

type Container = z.output<typeof container>

const hasVariable = ({ env }: Container, prefix: string): boolean => env.some(({ name }) => name.startsWith(prefix))

/** Guesses from its environment variables and image name whether the container runs MetalLB or Clarion. */
export const isProgram = (container: Container): boolean =>
  hasVariable(container, 'METALLB_') || /metallb|clarion/.test(container.image)

export function viewContainer(main: Container): Pick<InstalledProgram, 'isClarion' | 'flags' | 'env'> {
  const env = new Map(main.env.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value] as const])))
  // As in the kubelet, $(NAME) in an argument stands for an environment variable.
  const expand = (word: string) => word.replace(/\$\((\w+)\)/g, (all, name: string) => env.get(name) ?? all)
  const flags = parseGoFlags([...main.command, ...main.args].map(expand))
  return { isClarion: hasVariable(main, 'CLARION_') || main.image.includes('clarion'), flags, env }
}

/** Go accepts one dash or two, and the value after `=` or as the next word. */
function parseGoFlags(words: readonly string[]): ReadonlyMap<string, string> {
  const flags = new Map<string, string>()
  for (const [i, word] of words.entries()) {
    const [, name, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? []
    const next = words[i + 1]
    if (name !== undefined) flags.set(name, value ?? (next === undefined || next.startsWith('-') ? 'true' : next))
  }
  return flags
}

/** Options that the user gave win over the installation, which wins over the defaults. */
function settingsOf({ programs }: Installation, options: ClusterOptions): Settings {
  const speaker = programs.find(({ role }) => role === 'speaker')
  const choose = <K extends keyof Settings>(name: K, installed: Settings[K] | undefined): Settings[K] =>
    options.given.has(name) ? options[name] : (installed ?? options[name])
  return {
    namespace: choose('namespace', programs[0]?.namespace),
    lbClass: choose('lbClass', programs[0]?.lbClass),
    ignoreExcludeLB: choose('ignoreExcludeLB', /^(1|t|true)$/i.test(speaker?.flags.get('ignore-exclude-lb') ?? '')),
    speakerLabels: choose('speakerLabels', speaker && selectorOf(speaker)),
    healthPort: choose('healthPort', Number(speaker?.flags.get('health-probe-port')) || undefined),
  }
}

/** Whether the controller reads the annotation for backups from Services. */
export function backsUpServices({ programs }: Installation): boolean {
  return !programs.some(({ flags }) => /^(0|f|false)$/i.test(flags.get('backup-annotation') ?? ''))
}

/** Returns the label selector of the speakers' pods: the one for gossip, or without gossip their component label. */
function selectorOf({ flags, env, labels }: InstalledProgram): string {
  const byComponent = `${COMPONENT_LABELS.find((label) => labels[label] === 'speaker')}=speaker`
  return flags.get('ml-labels') || env.get('METALLB_ML_LABELS') || byComponent
}

/** This type compiles only if the schema above agrees with Kubernetes' own type. */
export type Misfits = [Fits<MisfitsOf<typeof pod, V1Pod>>]
