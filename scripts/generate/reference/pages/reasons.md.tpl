# Reasons

Events, conditions, logs, metrics and the command line use the same reasons. `clarion explain` adds a fix that fits your case.

## Why a Service has no IP

These reasons appear in the Service's condition `clarion.dev/AddressAssigned`. Some also explain why a Service lost an IP, or keeps one for now.

{{refusals}}

## Why no node announces an IP

These reasons appear in the message of the Service's condition `clarion.dev/Announced`, at most ten seconds after the fault begins. If only one IP of a dual-stack Service
lacks endpoints or a peer, the condition stays `True`.

{{service reasons}}

The next reasons describe one node. `clarion explain` lists one for each.

{{node reasons}}

## Why an IP moved

These reasons appear in `clarion owners`, in the speakers' logs and in `clarion_failover_moves_total`. A node's name after the reason is that of the
former owner.

{{moves}}

## Reasons about BGP

{{BGP reasons}}

## Why the pod of a dead node was not marked

These reasons appear in the controller's log and in the metrics `clarion_lost_node_*`, if you use `markPodsOfLostNodes`.

{{spared pods}}
