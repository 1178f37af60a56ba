/** Asks kube-proxy, or a replacement with the same health checks, on this node's own addresses. */
import { get } from 'node:http'
import { uptime } from 'node:os'
import type { Family } from '@clarion/inet'
import * as z from 'zod'
import type { ProxyChecks } from './readiness.ts'

const HEALTHZ_PORT = 10_256
/** The timeout of a health request. It is generous, because a slow proxy on a busy node is not broken. */
const ANSWER_WITHIN_MS = 3_000
const LONGEST_ANSWER = 4_096

const ofFamily = z.object({ healthy: z.boolean() }).optional()
/** The body of kube-proxy's `/healthz` since Kubernetes 1.33. `status` appears once kube-proxy has begun to write rules. */
const proxyHealth = z.object({ healthy: z.boolean(), status: z.object({ IPv4: ofFamily, IPv6: ofFamily }).optional() })
const FAMILY_NAMES = { ipv4: 'IPv4', ipv6: 'IPv6' } as const

interface Answer {
  readonly isOk: boolean
  readonly body: string
}

/**
 * Creates the checks. They ask the node's address as well as loopback, because in nftables mode kube-proxy serves a healthCheckNodePort
 * only on the node's primary address.
 */
export function proxyChecks(nodeAddress: string | undefined, healthzPort = HEALTHZ_PORT): ProxyChecks {
  const hosts = ['127.0.0.1', '::1', ...(nodeAddress === undefined ? [] : [nodeAddress])]
  const ownFamily = nodeAddress?.includes(':') ? 'ipv6' : 'ipv4'
  /**
   * The host that passed the last check. Only that host is asked next time, to save requests, because the health port is polled for as long
   * as the speaker runs.
   */
  let healthyHost: string | undefined
  return {
    uptimeMs: 1_000 * uptime(),
    async isSynced(families = [ownFamily]) {
      healthyHost = await findHost(healthyHost === undefined ? hosts : [healthyHost], healthzPort, (answer) =>
        serves(answer, families),
      )
      return healthyHost !== undefined
    },
    hasLocalEndpoint: async (port) => (await findHost(hosts, port, ({ isOk }) => isOk)) !== undefined,
  }
}

/**
 * Whether an answer of `/healthz` shows that the proxy serves these families. The body counts if it can be parsed, because the status
 * code misleads both ways: kube-proxy answers 200 before it has written a rule, and 503 when only an unused family fails, or when its
 * Node is about to be deleted.
 */
function serves({ isOk, body }: Answer, families: readonly Family[]): boolean {
  const health = parseHealth(body)
  if (health === undefined) return isOk
  const { status } = health
  return status !== undefined && (isOk || families.every((family) => status[FAMILY_NAMES[family]]?.healthy === true))
}

function parseHealth(body: string): z.infer<typeof proxyHealth> | undefined {
  try {
    return proxyHealth.safeParse(JSON.parse(body)).data
  } catch {
    return undefined
  }
}

/** Asks all hosts at once, and resolves with the first whose answer passes, or with undefined if none does. */
function findHost(hosts: readonly string[], port: number, passes: (answer: Answer) => boolean): Promise<string | undefined> {
  const check = async (host: string): Promise<string> => (passes(await fetchHealthz(host, port)) ? host : Promise.reject())
  return Promise.any(hosts.map(check)).catch(() => undefined)
}

function fetchHealthz(host: string, port: number): Promise<Answer> {
  return new Promise((resolve, reject) => {
    get({ host, port, path: '/healthz', agent: false, signal: AbortSignal.timeout(ANSWER_WITHIN_MS) }, (response) => {
      let body = ''
      response.on('data', (piece) => {
        body = (body + piece).slice(0, LONGEST_ANSWER)
      })
      response.on('error', reject)
      response.on('end', () => resolve({ isOk: response.statusCode === 200, body }))
    }).on('error', reject)
  })
}
