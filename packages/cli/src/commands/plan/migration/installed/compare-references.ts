/** Compares the objects that refer to MetalLB's workloads: webhook configurations, NetworkPolicies and role bindings. */
import { isDeepStrictEqual } from 'node:util'
import { matches, parseSelector } from '@clarion/core'
import { type Difference, patch, set, show } from './difference.ts'
import { findNamesake, type Installed, type Pair, RELEASE_LABEL, ROLES } from './installed.ts'
import { type AnyObject, type Binding, type NetworkPolicy, nameOf, type WebhookConfiguration } from './objects.ts'

const WEBHOOK_PORT_NAME = 'webhook-server'
const POLICY_NAME = 'clarion-webhook'

/** Whether the object belongs to the Helm release. It then needs no fix, because the upgrade replaces or deletes it. */
const isOfRelease = ({ metadata }: AnyObject, release: string | undefined): boolean =>
  release !== undefined && [metadata.labels[RELEASE_LABEL], metadata.annotations['meta.helm.sh/release-name']].includes(release)

/** Picks MetalLB's webhooks by namespace and API group. The namespace alone would also match other programs, such as frr-k8s. */
export const hooksOfMetalLB = ({ webhooks }: WebhookConfiguration, namespace: string): WebhookConfiguration['webhooks'] =>
  webhooks.filter(
    ({ clientConfig, rules }) =>
      clientConfig.service?.namespace === namespace && rules.some(({ apiGroups }) => apiGroups.includes('metallb.io')),
  )

export function compareWebhooks(live: Installed, base: Installed, release: string | undefined): readonly Difference[] {
  return live.webhooks.flatMap((configuration) => {
    const hooks = hooksOfMetalLB(configuration, live.namespace)
    const isReplaced = findNamesake(base.webhooks, configuration) !== undefined || isOfRelease(configuration, release)
    if (isReplaced || hooks.length === 0) return []
    const name = nameOf(configuration)
    const isShared = hooks.length < configuration.webhooks.length
    const removal = { webhooks: hooks.map((hook) => ({ name: hook.name, $patch: 'delete' })) }
    return {
      why: 'WebhookStays',
      severity: 'Warning',
      message: `${name} would stay and still call MetalLB's webhook, so the API server could refuse every change of a pool`,
      remedy: isShared ? "the steps remove MetalLB's webhooks from it" : 'the steps delete it',
      first: [{ args: isShared ? ['patch', name, '--patch', JSON.stringify(removal)] : ['delete', name] }],
      changes: [configuration],
    }
  })
}

/**
 * Keeps the webhook optional if it is today. Where the API server cannot reach pods, operators delete MetalLB's webhook
 * configuration, or set its failurePolicy to Ignore.
 */
export function compareFailurePolicy(live: Installed, base: Installed): readonly Difference[] {
  const hooks = live.webhooks.flatMap((webhook) => hooksOfMetalLB(webhook, live.namespace))
  const isDisabled = live.workloads.some(({ flags }) => flags.get('webhook-mode') === 'disabled')
  // MetalLB's webhook Service without a webhook configuration suggests that somebody has deleted the configuration.
  const isDeleted = hooks.length === 0 && !isDisabled && live.objects.some(({ kind }) => kind === 'Service')
  if (!isDeleted && !hooks.some(({ failurePolicy }) => failurePolicy === 'Ignore')) return []
  const today = isDeleted ? 'no webhook configuration of MetalLB was found' : "MetalLB's webhooks have the failurePolicy Ignore"
  return [
    {
      why: 'WebhookEnforced',
      severity: 'Warning',
      message: `${today}, but with Clarion's manifest no pool could change unless the API server reaches the controller`,
      remedy: "the kustomization gives Clarion's webhooks the failurePolicy Ignore",
      patches: base.webhooks.map((ours) =>
        patch(ours, ...ours.webhooks.map((_, i) => set(`/webhooks/${i}/failurePolicy`, 'Ignore'))),
      ),
    },
  ]
}

/**
 * Checks that no NetworkPolicy would block Clarion's webhook. The fix adds a policy that opens the port, since policies are
 * additive. Deleting one might still leave a default-deny in place.
 */
export function comparePolicies({ theirs, ours }: Pair, live: Installed, release: string | undefined): readonly Difference[] {
  const port = ours.main.ports.find(({ name }) => name === WEBHOOK_PORT_NAME)?.containerPort
  const hasWebhook = live.webhooks.some((webhook) => hooksOfMetalLB(webhook, live.namespace).length > 0)
  const servesToday = theirs.flags.get('webhook-mode') !== 'disabled'
  if (port === undefined || theirs.pod.hostNetwork === true || !(servesToday || hasWebhook)) return []
  const podSelector = theirs.object.spec.selector
  // These are the labels of the pods after the migration. With a Helm release they stay as they are.
  const labels = release === undefined ? { ...theirs.labels, ...ours.labels, ...podSelector.matchLabels } : theirs.labels
  const isolatingPolicies = live.policies.filter((policy) => isolates(policy, labels))
  const isOpen = isolatingPolicies.some((policy) => isOfRelease(policy, release) || admitsApiServer(policy, port, servesToday))
  if (isolatingPolicies.length === 0 || isOpen) return []
  const input = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: POLICY_NAME, namespace: live.namespace },
    spec: { podSelector, ingress: [{ ports: [{ port }] }] },
  }
  return [
    {
      why: 'WebhookClosed',
      severity: 'Warning',
      message: `${isolatingPolicies.map(nameOf).join(' and ')} would close port ${port} of Clarion's webhook, so the API server would refuse every change of a pool`,
      remedy: `the steps add NetworkPolicy/${POLICY_NAME}, which opens that port`,
      first: [{ args: ['apply', '-f', '-'], input }],
      undo: [{ args: ['-n', live.namespace, 'delete', `NetworkPolicy/${POLICY_NAME}`] }],
    },
  ]
}

function isolates({ spec }: NetworkPolicy, labels: Readonly<Record<string, string>>): boolean {
  const selector = parseSelector(spec.podSelector)
  return spec.policyTypes.includes('Ingress') && ('fault' in selector || matches(selector, new Map(Object.entries(labels))))
}

/**
 * Whether the policy lets the API server reach the port. That server's address is unknown, so a rule with `from` counts only if
 * MetalLB's webhook is served behind it today.
 */
function admitsApiServer({ spec }: NetworkPolicy, webhookPort: number, servesToday: boolean): boolean {
  return spec.ingress.some(({ ports, from }) => {
    const hasPort = ports.some(({ protocol, port = webhookPort, endPort }) => {
      const covers =
        typeof port === 'string' ? port === WEBHOOK_PORT_NAME : port <= webhookPort && webhookPort <= (endPort ?? port)
      return protocol === 'TCP' && covers
    })
    return (ports.length === 0 || hasPort) && (from.length === 0 || servesToday)
  })
}

export function compareBindings(live: Installed, base: Installed): readonly Difference[] {
  return base.bindings.flatMap((ours) => {
    const theirs = findNamesake(live.bindings, ours)
    return theirs === undefined ? [] : compareBinding(theirs, ours, live)
  })
}

function compareBinding(theirs: Binding, ours: Binding, live: Installed): readonly Difference[] {
  if (!isDeepStrictEqual(theirs.roleRef, ours.roleRef))
    return [
      {
        why: 'OtherBinding',
        severity: 'BreaksClients',
        message: `${nameOf(theirs)} binds the role ${show(theirs.roleRef.name)}, which cannot change, so Clarion would start without its permissions`,
        remedy: "the kustomization gives Clarion's binding another name",
        patches: [patch(ours, set('/metadata/name', `${ours.metadata.name}-clarion`))],
      },
    ]
  const isAccount = ({ kind, name, namespace = live.namespace }: Binding['subjects'][number], names: readonly unknown[]) =>
    kind === 'ServiceAccount' && namespace === live.namespace && names.includes(name)
  // Clarion's ServiceAccounts are named after its roles, `controller` and `speaker`.
  const lostSubjects = theirs.subjects.filter((subject) => !isAccount(subject, ROLES))
  if (lostSubjects.length === 0) return []
  const accountsInUse = live.workloads.map(({ pod }) => pod.serviceAccountName)
  return [
    {
      why: 'OtherBinding',
      severity: lostSubjects.some((subject) => isAccount(subject, accountsInUse)) ? 'BreaksClients' : 'Warning',
      message: `Clarion's manifest would take over ${nameOf(theirs)}, so ${lostSubjects.map(({ kind, name }) => `${kind} ${show(name)}`).join(' and ')} would lose its permissions`,
      remedy: "the kustomization keeps these subjects, which then have Clarion's role",
      patches: [patch(ours, ...lostSubjects.map((subject) => set('/subjects/-', subject)))],
    },
  ]
}
