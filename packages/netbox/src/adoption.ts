/**
 * Tells the operator that NetBox has records with this cluster's tag but another cluster's ID, as after a rebuild, and how to
 * adopt them. `heldCount` is how many of their IPs this cluster uses.
 */
export function describeAdoption(id: string, heldCount: number): { readonly message: string; readonly remedy: string } {
  const effect = heldCount === 0 ? 'which close their addresses' : `and this cluster holds ${heldCount} of their addresses`
  return {
    message: `NetBox has records of the cluster ${id} with this cluster’s tag, ${effect}`,
    remedy: `if that cluster still runs, it needs its own tag and addresses. If it is gone, run with your --url and --token-file: clarion netbox --adopt ${id}`,
  }
}
