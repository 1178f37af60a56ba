/** The rights of each program: the roles and bindings of the manifest, and the admission policy that narrows them. */
import { MANIFEST } from './manifest.ts'

export const ROLES = MANIFEST.filter(
  ({ apiVersion, kind }) => apiVersion === 'rbac.authorization.k8s.io/v1' || String(kind).includes('AdmissionPolicy'),
)
