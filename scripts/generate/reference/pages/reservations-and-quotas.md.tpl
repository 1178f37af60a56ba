# Reservations and quotas

There are examples of [a reservation](../pools.md#give-a-team-a-range) and [a quota](pools.md#limit-a-team). One that matches no pool stays `Ready`, and
says so in that condition's message. With two installations, its status is that of the controller that wrote last.

## AddressReservation

{{AddressReservation}}

```yaml
spec:
  mode: Static
  fromPool: {pool: lan, ipv4: 1}    # the controller lists its choice in status.chosen
  allow:
    - {namespaces: [shop], serviceSelector: {matchLabels: {app: web}}}
```

- A pool's `serviceAllocation` also applies to reserved IPs, but `autoAssign: false` does not.
- A `serviceSelector` in `allow` needs a namespace in the same entry, because a label alone would let anyone take the IP.
- If two reservations contain the same IP, an exclusion counts before a `Static` one, and otherwise the older one counts. The other gets the condition
  `Conflict`, with the reason `OlderReservation`, or `AddressExcluded` if the exclusion is younger.
- When you delete a pool, correct its reservations too, or the new Services that they bind wait.
- If you delete a reservation, its Services keep their IPs.

## AddressQuota

{{AddressQuota}}

- A shared IP counts once, and an IP in cool-down does not count.
- An IP that `autoBind` keeps for a Service counts. A team's range counts only as far as it is used.
- If several quotas apply to a namespace, all of them must allow the IP.
