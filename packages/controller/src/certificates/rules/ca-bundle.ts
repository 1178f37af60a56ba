/** Checks the caBundles, from which API servers learn which CAs to trust. Each admission webhook has one, and so has a CRD's conversion. */

/** The `clientConfig` of one webhook: where the API server calls it, and the CAs that it trusts, in PEM. */
export interface ClientView {
  /** The name of the admission webhook, or of the CRD. */
  readonly name: string
  /** The Service that is called, as namespace/name. It is undefined for a webhook with a URL. */
  readonly service: string | undefined
  readonly caBundle: string
}

/** Returns the clientConfigs whose caBundle differs from `authorities`. Those that call another Service are not ours to change. */
export function findOutdatedClients(clients: readonly ClientView[], service: string, authorities: string): readonly ClientView[] {
  return clients.filter((client) => isOurs(client, service) && client.caBundle !== authorities)
}

/** Returns the clientConfigs that call another Service than ours. */
export function findForeignClients(clients: readonly ClientView[], service: string): readonly ClientView[] {
  return clients.filter((client) => !isOurs(client, service))
}

/** Whether every clientConfig of ours has this CA in its caBundle. That is also true if there is none. */
export function allTrust(clients: readonly ClientView[], service: string, authority: string): boolean {
  return clients.every((client) => !isOurs(client, service) || client.caBundle.includes(authority.trim()))
}

function isOurs(client: ClientView, service: string): boolean {
  return client.service === undefined || client.service === service
}
