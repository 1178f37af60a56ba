/** A cluster with MetalLB's objects, as its manifest and its controller leave it. No code of MetalLB runs. */

import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { parse, stringify } from 'yaml'
import { crdFiles } from '../../../packages/kinds/src/crd/crd-object.ts'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { openTwin } from '../install/crd-objects.ts'
import type { RunKubectl } from '../kubernetes/ask-kubectl.ts'
import { type ApiServerLane, METALLB_AT, objectOf, SERVICES_AT, serviceObject } from '../support/lane.ts'
import { METALLB_PODS } from './metallb-pods.ts'

export const SECRET_AT = `/api/v1/namespaces/${NAMESPACE}/secrets/memberlist`
const VALIDATING = 'admissionregistration.k8s.io/v1'
const RBAC = 'rbac.authorization.k8s.io'
const labels = { app: 'metallb' }
const here = (name: string) => ({ name, namespace: NAMESPACE, labels })

/** MetalLB's CRDs: its kinds, with a schema that keeps every field. */
const CRDS: readonly PlainObject[] = [...crdFiles().values()]
  .map((text) => objectOf(parse(text)))
  .filter((crd) => objectOf(crd.spec).group === 'metallb.io')
  .map(openTwin)

/** The last one was MetalLB's until 0.14.2, and no program answers for it any more. */
const WEBHOOKS = [
  ['bgppeersvalidationwebhook', 'v1beta2', 'bgppeer', 'bgppeers'],
  ['ipaddresspoolvalidationwebhook', 'v1beta1', 'ipaddresspool', 'ipaddresspools'],
  ['l2advertisementvalidationwebhook', 'v1beta1', 'l2advertisement', 'l2advertisements'],
  ['addresspoolvalidationwebhook', 'v1beta1', 'addresspool', 'addresspools'],
] as const
export const ONLY_METALLBS = 'addresspoolvalidationwebhook.metallb.io'

const WEBHOOK_CONFIGURATION: PlainObject = {
  apiVersion: VALIDATING,
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'metallb-webhook-configuration', labels },
  webhooks: WEBHOOKS.map(([name, version, path, resource]) => ({
    name: `${name}.metallb.io`,
    clientConfig: {
      service: { name: 'metallb-webhook-service', namespace: NAMESPACE, path: `/validate-metallb-io-${version}-${path}` },
    },
    failurePolicy: 'Fail',
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    rules: [{ apiGroups: ['metallb.io'], apiVersions: [version], operations: ['CREATE', 'UPDATE'], resources: [resource] }],
  })),
}

const EVERYTHING = { apiGroups: [''], resources: ['secrets', 'configmaps', 'pods'], verbs: ['get', 'list', 'watch'] }
const SUBJECTS = ['controller', 'speaker'].map((name) => ({ kind: 'ServiceAccount', name, namespace: NAMESPACE }))

const OBJECTS: readonly PlainObject[] = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } },
  ...CRDS,
  ...SUBJECTS.map(({ name }) => ({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: here(name) })),
  { apiVersion: `${RBAC}/v1`, kind: 'Role', metadata: here('pod-lister'), rules: [EVERYTHING] },
  {
    apiVersion: `${RBAC}/v1`,
    kind: 'RoleBinding',
    metadata: here('pod-lister'),
    roleRef: { apiGroup: RBAC, kind: 'Role', name: 'pod-lister' },
    subjects: SUBJECTS,
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: here('metallb-webhook-service'),
    spec: { ports: [{ port: 443, targetPort: 9443 }], selector: { component: 'controller' } },
  },
  ...METALLB_PODS,
]

/**
 * Creates the objects of its manifest; then the gossip Secret, which its controller creates. Its webhooks begin after the pools: they have
 * no answer here.
 */
export async function installMetalLB({ admin }: ApiServerLane, kubectl: RunKubectl): Promise<void> {
  kubectl(['apply', '-f', '-'], OBJECTS.map((one) => stringify(one)).join('---\n'))
  kubectl(['wait', '--for=condition=Established', 'crd', '--all', '--timeout=30s'])
  const { metadata } = await admin('GET', `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/controller`)
  const { uid = '' } = objectOf(metadata)
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'controller', uid }
  await admin('POST', SECRET_AT.replace('/memberlist', ''), {
    metadata: { name: 'memberlist', ownerReferences: [owner] },
    stringData: { secretkey: 'AAECAwQFBgcICQoLDA0ODw' },
  })
}

export const startMetalLBsWebhooks = (kubectl: RunKubectl) => kubectl(['apply', '-f', '-'], stringify(WEBHOOK_CONFIGURATION))

export function makeObject({ admin }: ApiServerLane, kind: string, name: string, spec: PlainObject): Promise<PlainObject> {
  const version = kind === 'BGPPeer' ? 'v1beta2' : 'v1beta1'
  const path = `${METALLB_AT.replace('v1beta1', version)}/${kind.toLowerCase()}s`
  return admin('POST', path, { apiVersion: `metallb.io/${version}`, kind, metadata: { name }, spec })
}

/** A Service with an address from MetalLB: status and annotation in one write, with only the ip. */
export async function makeAssigned(
  { admin }: ApiServerLane,
  name: string,
  ip: string,
  { pool = 'lan', annotations = {}, spec = {} }: { pool?: string; annotations?: PlainObject; spec?: PlainObject } = {},
): Promise<void> {
  const made = await admin('POST', SERVICES_AT, { ...serviceObject(name, spec), metadata: { name, annotations } })
  const metadata = objectOf(made.metadata)
  await admin('PUT', `${SERVICES_AT}/${name}/status`, {
    ...made,
    metadata: { ...metadata, annotations: { ...annotations, 'metallb.io/ip-allocated-from-pool': pool } },
    status: { loadBalancer: { ingress: [{ ip }] } },
  })
}
