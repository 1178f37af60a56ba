/** `clarion netbox` reads its options, runs one sync with NetBox (a "pass"), and prints the result. */
import { connectClient } from '@clarion/diagnosis'
import type { Conflict } from '@clarion/netbox'
import { netBoxClient, type PassOptions, type PassResult, runPass, sendOverHttp } from '@clarion/netbox'
import { CommandRefused, FlagRefused, readText } from '@clarion/program'
import type { CommonOptions } from '../../options.ts'
import { table } from '../../output/table.ts'
import { CLUSTER_ID_LENGTH, openPassCluster } from './pass-cluster.ts'

export interface NetBoxOptions extends CommonOptions, Pick<PassOptions, 'dryRun' | 'grow' | 'adopt'> {
  readonly url: string
  readonly tokenFile?: string
  readonly caFile?: string
  readonly allowHttp: boolean
}

export async function runNetBox(pools: readonly string[], options: NetBoxOptions): Promise<PassResult> {
  if (options.cluster.at !== 'api') throw new CommandRefused('clarion netbox needs an API server, not a folder.')
  const requestNetBox = netBoxClient(parseUrl(options), await readToken(options), sendOverHttp(await readCaCertificates(options)))
  const client = await connectClient(options)
  try {
    return await runPass(await openPassCluster(client, options), requestNetBox, { ...options, pools, now: Date.now })
  } finally {
    client.close()
  }
}

export function parseClusterId(text: string): string {
  if (text.length === CLUSTER_ID_LENGTH && /^[0-9a-f]+$/.test(text)) return text
  throw new FlagRefused('must be the id in the descriptions of the old records, such as 1a2b3c4d in "clarion/1a2b3c4d: shop/web"')
}

/** Returns NetBox's base URL, without a trailing /api. Errors do not quote the URL, because it may contain a password. */
function parseUrl({ url: text, allowHttp }: NetBoxOptions): URL {
  const url = URL.parse(text.trim())
  if (url === null || !['https:', 'http:'].includes(url.protocol) || url.href !== url.origin + url.pathname)
    throw new CommandRefused('The URL of NetBox must look like https://netbox.example.com, without a user, password or query.')
  if (url.protocol === 'http:' && !allowHttp)
    throw new CommandRefused('With http: the token would travel in clear text. Use https:, or add --allow-http.')
  url.pathname = url.pathname.replace(/(\/api)?\/?$/, '/')
  return url
}

async function readToken({ tokenFile }: NetBoxOptions): Promise<string> {
  const text = tokenFile === undefined ? (process.env.NETBOX_TOKEN ?? '') : await readOptionFile('--token-file', tokenFile)
  // NetBox shows a new token as part of a header, and people copy it with its keyword.
  const token = text.trim().replace(/^(Bearer|Token) +/, '')
  if (token === '') throw new CommandRefused('The token of NetBox is missing or empty. Use --token-file, or set NETBOX_TOKEN.')
  if (!/^[!-~]+$/.test(token)) throw new CommandRefused('The token of NetBox must be one word of ASCII characters.')
  return token
}

async function readCaCertificates({ caFile }: NetBoxOptions): Promise<string | undefined> {
  const pem = caFile === undefined ? undefined : await readOptionFile('--ca-file', caFile)
  if (pem?.includes('-----BEGIN CERTIFICATE-----') === false) throw new CommandRefused(`${caFile} has no certificate in PEM.`)
  return pem
}

/** An error names the option instead of the path, because a user may have passed the token itself as the path. */
async function readOptionFile(option: string, path: string): Promise<string> {
  return readText(path).catch((error: NodeJS.ErrnoException) => {
    throw new CommandRefused(`The file of ${option} cannot be read: ${error.code}.`)
  })
}

const FIXES: Partial<Record<Conflict['reason'], string>> = {
  AddressClosed:
    'Fix for AddressClosed: if the record in NetBox is about this Service, tag it. Otherwise request another IP for the Service.',
  WriteRefused:
    'Fix for WriteRefused: if the next sync reports it too, check the token’s permissions and NetBox’s required custom fields.',
}

export function renderPass({ clusterId, dryRun, changes, conflicts, notes, failures }: PassResult): string {
  const rows = changes.map(({ action, addresses, status, detail }) => [action, addresses, status ?? '-', detail])
  const count = `${changes.length} ${changes.length === 1 ? 'change' : 'changes'}`
  const outcome = dryRun ? `would make ${count}, and made none` : `made ${count}`
  return [
    ...(rows.length > 0 ? [table(['ACTION', 'ADDRESS', 'STATUS', 'DETAIL'], rows)] : []),
    ...conflicts.map(({ reason, message }) => `${reason}: ${message}`),
    ...[...new Set(conflicts.map(({ reason }) => reason))].flatMap((reason) => FIXES[reason] ?? []),
    ...notes,
    `The sync of the cluster ${clusterId} ${outcome}${failures.length > 0 ? ', but it failed' : ''}.`,
  ].join('\n')
}
