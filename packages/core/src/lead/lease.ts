/** The fields of a Lease that the election reads. Only `version` shows a renewal, because timestamps come from other clocks. */
export interface LeaseView {
  /** The identity of the holder. It is empty after the Lease was released. */
  readonly holder: string
  /** spec.leaseDurationSeconds. The Lease is free once an observer has seen no change for this long. */
  readonly seconds: number
  /** spec.leaseTransitions */
  readonly transitions: number
  /** resourceVersion, the precondition of every write. */
  readonly version: string
  /** spec.renewTime, in milliseconds since the epoch by the holder's clock. Compare it only with another one of the same holder. */
  readonly renewedAt?: number
  /** The holder has declared that no other controller runs, and no standby has objected (lead.ts). */
  readonly alone?: boolean
}

/** A request to the API server about the Lease. Only one is in flight at a time, and each gets one LeaseAnswer. */
export type LeaseRequest =
  | { readonly do: 'read' }
  | { readonly do: 'create'; readonly holder: string; readonly seconds: number }
  /** `renew` extends our own Lease, and `take` takes a free one over, with `transitions` raised by one. */
  | {
      readonly do: 'renew' | 'take'
      readonly holder: string
      readonly seconds: number
      readonly transitions: number
      readonly version: string
      readonly alone?: boolean
    }
  /** A standby objects to the holder's flag `alone` by removing it, and changes nothing else. */
  | { readonly do: 'object'; readonly version: string }
  | { readonly do: 'release'; readonly version: string }

/**
 * The Lease as it is after the request, or a failure. `refused` means that a precondition has failed or the Lease is gone, so somebody
 * else has written. `lost` means that no useful answer came in time, and the request may have taken effect anyway.
 */
export type LeaseAnswer = { readonly lease: LeaseView | 'absent' } | { readonly failure: 'refused' | 'lost' }

// Fractions of a Lease's duration. MAY_WRITE and REQUEST add up to less than 1, with a margin for two clocks that are each off by 1 %.

/** A write may begin until this long after the last successful renewal was sent. */
export const MAY_WRITE = 2 / 3
/** Writes in flight get this much more time before they are given up. */
export const REQUEST = 0.3
/** The interval between renewals. */
export const RENEW = 1 / 4
/** The interval between renewals while no other controller stands by. */
export const RENEW_ALONE = 1 / 3

export interface LeadTimes {
  /** The usual duration of the Lease, in whole seconds. While the API server is slow, it grows up to `longest`. */
  readonly shortest: number
  readonly longest: number
  /** The duration while no other controller stands by. */
  readonly alone: number
}

/**
 * While the Lease has the shortest of these durations, a standby takes over within 4.2 s: up to 0.83 s until its poll sees the last
 * renewal, then the duration of 3 s, then up to 0.3 s of jitter.
 */
export const LEAD_TIMES: LeadTimes = { shortest: 3, longest: 12, alone: 10 }

/** Returns the name of the controllers' Lease. Each load balancer class has its own, so that their controllers work side by side. */
export function leaseName(lbClass: string): string {
  const suffix = lbClass.toLowerCase().replace(/[^a-z0-9.]+/g, '-')
  return suffix === '' ? 'clarion-controller' : `clarion-controller-${suffix}`
}
