/** Asks kube-proxy, or a replacement with the same health checks, on this node's own addresses. */
import { get } from 'node:http'
import { uptime } from 'node:os'
import * as z from 'zod'
import type { ProxyChecks } from './readiness.ts'

const HEALTHZ_PORT = 10_256
/** A slow proxy on a busy node is not broken. */
const ANSWER_WITHIN_MS = 3_000
const LONGEST_ANSWER = 4_096

/** kube-proxy answers 200 before it has written a rule. Versions that report `healthy` add a `status` once they have. */
const startingProxy = z.object({ healthy: z.boolean(), status: z.never().optional() })

/** In mode nftables kube-proxy serves a healthCheckNodePort only on the node's primary address, so loopback is not enough. */
export function proxyChecks(nodeAddress: string | undefined, healthzPort = HEALTHZ_PORT): ProxyChecks {
  const hosts = ['127.0.0.1', '::1', ...(nodeAddress === undefined ? [] : [nodeAddress])]
  const askHosts = (port: number, those = hosts) =>
    Promise.any(those.map((host) => fetchHealthz(host, port))).catch(() => undefined)
  /** The health port is asked for as long as the speaker runs, so the host that has answered is asked alone. */
  let answering: string | undefined
  return {
    uptimeMs: 1_000 * uptime(),
    async isSynced() {
      const answer = await askHosts(healthzPort, answering === undefined ? hosts : [answering])
      answering = answer?.host
      return answer !== undefined && !isStarting(answer.body)
    },
    hasLocalEndpoint: async (port) => (await askHosts(port)) !== undefined,
  }
}

function isStarting(body: string): boolean {
  try {
    return startingProxy.safeParse(JSON.parse(body)).success
  } catch {
    return false
  }
}

/** Resolves for an answer with status 200, and rejects otherwise. */
function fetchHealthz(host: string, port: number): Promise<{ readonly host: string; readonly body: string }> {
  return new Promise((resolve, reject) => {
    get({ host, port, path: '/healthz', agent: false, signal: AbortSignal.timeout(ANSWER_WITHIN_MS) }, (response) => {
      let body = ''
      response.on('data', (piece) => {
        body = (body + piece).slice(0, LONGEST_ANSWER)
      })
      response.on('error', reject)
      response.on('end', () =>
        response.statusCode === 200 ? resolve({ host, body }) : reject(new Error(`status ${response.statusCode}`)),
      )
    }).on('error', reject)
  })
}
