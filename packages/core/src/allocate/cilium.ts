/**
 * Cilium's address management (LB IPAM) becomes active with its first pool, and then rewrites the status of every Service without a
 * class.
 */
export const CILIUM_IPAM = {
  /** The name under which LB IPAM appears in the managedFields of a Service. */
  manager: 'cilium-operator-lb-ipam',
  remedy: 'set defaultLBServiceIPAM=none for Cilium, and restart its operator',
} as const
