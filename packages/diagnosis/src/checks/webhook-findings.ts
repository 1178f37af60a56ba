/** Only the API server knows whether it reaches the webhook. A dry run makes it call, and stores nothing. */
import type { ClusterConnection } from '../cluster/connection.ts'
import { type Finding, ok, problem, skipped } from './finding.ts'

/** Behind a firewall that drops, the call would outlast our client's patience. */
const WITHIN_SECONDS = 5
const TRIAL = { apiVersion: 'metallb.io/v1beta1', kind: 'L2Advertisement', metadata: { generateName: 'clarion-doctor-' } }
const REMEDY =
  'let the API server reach the controller’s pod on TCP 9443: check firewalls, NetworkPolicies, the pod network, and NO_PROXY of the API server'

export async function webhookFindings({ client, namespace }: ClusterConnection): Promise<readonly Finding[]> {
  if (client === undefined) return []
  const path = `/apis/metallb.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/l2advertisements?dryRun=All&timeout=${WITHIN_SECONDS}s`
  const answer = await client.request({ method: 'POST', path, body: TRIAL })
  if (answer.ok) return [ok('webhook', 'the API server accepts an L2Advertisement in a dry run')]
  const { status, message } = answer
  if (status === 504)
    return [
      problem(
        'webhook',
        `a webhook did not answer a dry run within ${WITHIN_SECONDS} s, so pools and advertisements may be refused`,
        REMEDY,
      ),
    ]
  const name = /failed calling webhook "([^"]*)"/.exec(message)?.[1]
  if (name === undefined) return [skipped('webhook', `the dry run of an L2Advertisement was refused: ${message}`)]
  const remedy = name.endsWith('.metallb.io') ? REMEDY : `repair the webhook ${name}, which is not Clarion’s`
  return [problem('webhook', `pools and advertisements cannot be applied: ${message}`, remedy)]
}
