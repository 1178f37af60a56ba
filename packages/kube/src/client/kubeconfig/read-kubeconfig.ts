/**
 * Reads kubeconfig files as kubectl does. The first of several files that has an entry counts, and only the entries of the context are
 * checked. Paths are relative to their file; data comes before a file, and a token's file before a token.
 */
import { basename, resolve } from 'node:path'
import { at, base64, isPlainObject, parseAs, parseYaml, stringMap, textAt } from '@clarion/kinds'
import { StartRefused } from '@clarion/program/error-of'
import * as z from 'zod'

const cluster = z.object({
  server: z.string().regex(/^https?:\/\/[^/]/, 'is not an http or https URL'),
  'certificate-authority': z.string().optional(),
  'certificate-authority-data': base64.optional(),
  'insecure-skip-tls-verify': z.boolean().default(false),
  'tls-server-name': z.string().optional(),
  'proxy-url': z
    .string()
    .regex(/^(https?|socks5h?):\/\/[^/]/, 'is not an http, https or socks5 URL')
    .optional(),
  extensions: z.array(z.unknown()).optional(),
})

const exec = z.object({
  apiVersion: z.string(),
  command: z.string(),
  args: z.array(z.string()).nullish(),
  env: z.array(z.object({ name: z.string(), value: z.string() })).nullish(),
  installHint: z.string().optional(),
  interactiveMode: z.enum(['Never', 'IfAvailable', 'Always']).default('IfAvailable'),
  provideClusterInfo: z.boolean().default(false),
})

const user = z.object({
  token: z.string().optional(),
  tokenFile: z.string().optional(),
  'client-certificate': z.string().optional(),
  'client-certificate-data': base64.optional(),
  'client-key': z.string().optional(),
  'client-key-data': base64.optional(),
  username: z.string().optional(),
  password: z.string().optional(),
  as: z.string().optional(),
  'as-uid': z.string().optional(),
  'as-groups': z.array(z.string()).optional(),
  'as-user-extra': z.record(z.string(), z.array(z.string())).optional(),
  'auth-provider': z.object({ name: z.string(), config: stringMap.default({}) }).optional(),
  exec: exec.optional(),
})

const context = z.object({ cluster: z.string(), user: z.string().optional(), namespace: z.string().optional() })

export type KubeconfigCluster = z.output<typeof cluster>
export type KubeconfigUser = z.output<typeof user>
export type LoginPlugin = z.output<typeof exec>

/** One context with its cluster and user; its paths are absolute. */
export interface KubeconfigContext {
  readonly name: string
  readonly cluster: KubeconfigCluster
  readonly user: KubeconfigUser
  readonly namespace: string | undefined
}

export interface KubeconfigFile {
  readonly path: string
  readonly folder: string
  readonly text: string
}

/** The context of that name, else the current one. Throws a sentence that names the file and the fault, never its contents. */
export function readKubeconfig(files: readonly KubeconfigFile[], wanted: string | undefined): KubeconfigContext {
  const all = files.map((file) => ({ ...file, config: configOf(file) }))
  const where = files.map(({ path }) => path).join(', ')
  const name = wanted ?? all.map(({ config }) => textAt(config, 'current-context')).find(Boolean)
  if (name === undefined) throw new StartRefused(`${where} has no current-context`)

  const find = <S extends z.ZodType>(kind: 'context' | 'cluster' | 'user', key: string, schema: S) => {
    for (const { config, path, folder } of all) {
      const list = at(config, `${kind}s`)
      const entry = Array.isArray(list) ? list.find((item: unknown) => textAt(item, 'name') === key) : undefined
      if (entry === undefined) continue
      const read = parseAs(schema, whatIsSet(at(entry, kind)))
      if ('invalid' in read) throw new StartRefused(`${path}: ${kind} ${JSON.stringify(key)}: ${read.invalid}`)
      return { entry: read.object, folder }
    }
    throw new StartRefused(`${where} has no ${kind} ${JSON.stringify(key)}`)
  }
  const { entry: chosen } = find('context', name, context)
  const home = find('cluster', chosen.cluster, cluster)
  const who = chosen.user === undefined ? { entry: user.parse({}), folder: '' } : find('user', chosen.user, user)
  return {
    name,
    cluster: { ...home.entry, 'certificate-authority': absolute(home.entry['certificate-authority'], home.folder) },
    user: {
      ...who.entry,
      tokenFile: absolute(who.entry.tokenFile, who.folder),
      'client-certificate': absolute(who.entry['client-certificate'], who.folder),
      'client-key': absolute(who.entry['client-key'], who.folder),
      exec: pluginIn(who.folder, who.entry.exec),
    },
    namespace: chosen.namespace,
  }
}

function configOf({ path, text }: KubeconfigFile): unknown {
  const parsed = parseYaml(text)
  if ('problems' in parsed)
    throw new StartRefused(`${path}:${parsed.problems[0]?.line}: is not YAML: ${parsed.problems[0]?.message}`)
  const { line, value, broken } = parsed.objects[0] ?? { line: 1, value: {} }
  if (broken !== undefined) throw new StartRefused(`${path}:${line}: ${broken}`)
  if (!isPlainObject(value)) throw new StartRefused(`${path} is not a kubeconfig`)
  return value
}

/** For Go, null and an empty text are missing values. */
function whatIsSet(entry: unknown): unknown {
  return isPlainObject(entry)
    ? Object.fromEntries(Object.entries(entry).filter(([, value]) => value !== null && value !== ''))
    : (entry ?? {})
}

const absolute = (path: string | undefined, folder: string): string | undefined =>
  path === undefined ? undefined : resolve(folder, path)

/** A command without a folder is searched on the PATH. */
function pluginIn(folder: string, plugin: LoginPlugin | undefined): LoginPlugin | undefined {
  const isPath = plugin !== undefined && basename(plugin.command) !== plugin.command
  return isPath ? { ...plugin, command: resolve(folder, plugin.command) } : plugin
}
