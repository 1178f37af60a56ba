# Validation errors

The ConfigurationStates and the log field `fault` name these errors, and `clarion plan` finds them before you apply a change. In the messages, … stands
for names and values of your objects.

| effect | meaning |
| --- | --- |
| refused | The webhook refuses the object. If a faulty pool or L2Advertisement is stored anyway, the last valid configuration stays in force, and the webhook warns that further changes have no effect. |
| BGP refused | The same, but only for the BGP objects, and only on the nodes that use the faulty one. Changes to pools and L2Advertisements still take effect. |
| blocks changes | The webhook only warns, but the last valid configuration stays in force. |
| warning | The configuration is in force, but it may not do what you want. |

{{faults}}

## Webhooks

The controller validates pools, advertisements, BGP objects, reservations and quotas, but not Services. It reports all errors at once, also with
`--dry-run=server`.

- Pools, advertisements and BGP objects must be in Clarion's namespace.
- Errors that existed before an edit do not count, so you can fix objects one by one.
- An update that changes neither spec, labels nor Clarion's annotations is accepted. If the object is invalid, its errors come as warnings.
- A change of a pool that takes IPs away from Services is accepted. Its warnings say what happens to them, as `clarion plan` does.
- An edit that leaves a Service without an advertisement gets a warning. The deletion of an advertisement gets none.
- While no controller answers, reservations, quotas and deletions are accepted unchecked. Other changes are refused.
- While the API server throttles the controller (status 429), the webhook validates against its watch cache. If a list fails in another way, the object is
  refused with `try again`, because that cache may be out of date.
- If two controllers accept two overlapping pools at the same moment, the last valid configuration stays in force.
