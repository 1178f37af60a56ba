# Command line

| exit code | meaning |
| --- | --- |
| 0 | The command did its work. `explain` exits with 0 even for a pending Service, and `doctor` even with warnings. |
| 1 | `plan`, `doctor`, `explain --connect` or `convert` found a problem, `addresses --free` found too few IPs, or `restore` or `leave` could not do everything. |
| 2 | The cluster cannot be read, or the command is wrong. |
| 130 | Ctrl-C interrupted `restore` before it had finished. |
| 141 | The reader of a pipe stopped early, as `head` does. |

## Use it in scripts

<!-- handbook: cluster -->

A pipeline can [wait until Clarion is healthy](../upgrade.md#upgrade-clarion) with `clarion doctor --wait`.
Warnings do not change the exit code, so for a stricter test read `verdict.outcome` from `-o json`. It is `Works` only after
[a reply to a machine outside the cluster](diagnosis.md#results).

<!-- handbook: run
code=0; clarion explain default/none || code=$?
[ $code = 2 ]
-->

## Run it in a pod

The image contains the command too:

<!-- handbook: not run: it needs pods -->
```sh
pod=$(kubectl -n metallb-system get pods -l component=controller -o jsonpath='{.items[0].metadata.name}')
kubectl -n metallb-system exec "$pod" -- clarion pools
```

## Namespaces

- The commands read the namespace, the class and the speakers' flags from the installed pods. With several installations, or with `plan --offline`, give
  `--namespace`, `--lb-class` and `--ignore-exclude-lb` yourself.
- `doctor`, `owners` and `addresses` cover all namespaces, so `-A` is accepted but not needed. If `-n` names a namespace without Clarion, they and `explain` take it
  as the namespace of the Services, and `doctor` still checks Clarion itself. Clarion's own namespace selects that installation, and limits nothing.
- `plan -f` places a manifest without a namespace in that of your context, as kubectl does, and cannot know of `kubectl apply -n`. `explain NAME` looks there first,
  and then in `default`.
- Suggested commands repeat your `--kubeconfig` and `--context`, but not the variable `KUBECONFIG`.
- `leave` lists the Leases of all namespaces, and refuses if a controller elsewhere has the same class, even with `--force`. Beside an installation of
  another class, it keeps the claims that have no Service.

## addresses and netbox

- `addresses -o netbox` writes NetBox's bulk import format, with the role `vip`. Used IPs are `active`, reserved ones `reserved`, and those in cool-down
  `deprecated`. NetBox permits duplicates of the role `vip`, so a second import doubles every record. [`clarion netbox`](../netbox.md) keeps records current.
- `netbox` ends with 1 after a conflict, and with 2 after a failure. It fails if an answer takes more than 30 s or has more than 16 MiB, or if a tag is on
  more than 200 prefixes and ranges, or covers more than 100,000 objects. It writes records for 40 s, and leaves the rest to the next sync. It uses no proxy.
- The action `keep` takes an IP with [your own data](netbox.md#add-your-own-data-to-a-record) out of automatic assignment.

## backup and restore

- `backup` fails if there is no pool, so that an empty cluster does not replace a good backup. It must be allowed to list BGPPeers, BFDProfiles and
  Communities, which the role `clarion-view` does not permit. `restore` creates the pools only if no claim and no reservation was refused.
- `restore` also reads the output of `kubectl get -o yaml`, and folders of such files. It leaves out an object that would make the configuration invalid, such
  as a pool that was renamed since. Its results are `Has`, `Gets`, `Awaited`, `HasOther`, `NotClaimed`, `NotOurs`, and the reasons why a Service has no IP.
  `Awaited` assumes the Service's former manifest. The result `NotMoved` means that the controller did not make a move in time.
- `restore --move` does not bring back a saved cool-down of an IP that another Service has by now. In a pool with a strict cool-down, each spare IP that a
  Service has used during a swap stays blocked until its cool-down ends.

## owners, peers and ui

- `peers`, `owners --node` and the page compute each node's routes from the objects, and from the sessions and health that the speakers report. They must list BGPPeers for
  that, and know nothing of a router's filters or policy. A lowered route counts as used if no other node gives that router a better one. The routes of held Services are not counted.
- `owners --watch -o json` prints one object on each line, with the `type` `address`, `move`, `node` or `note`. A move is printed again when more IPs join it.
- A speaker serves at most 16 clients of `owners --watch` and `ui`, and one `ui` serves at most four tabs.
- If you may list objects but not watch them, `ui` refreshes every 10 s.
- If the data is old, as after an expired login, the page turns grey and `owners --watch` prints a note within 30 s.
  A failing login plugin is restarted after up to 30 s.

## Output of clarion plan

{{changes}}

With BGP, lines that begin with `BGPPeer` say which sessions start, restart or end, which Services lose a router, and which routers need a new
configuration. They do not change the exit code. The JSON has them under `bgp`, with the prefixes that each router gains and loses.

An IP of another load balancer that enters a pool is `Silenced` for any reason that keeps Clarion from announcing it, even a lack of ready pods.

The plan asks the speakers for their nodes' interfaces, which needs [port forwarding](../command-line.md#rights). Without that, it knows only the interfaces that
answer for some IP today. It then fails with `InterfaceUnconfirmed` if an IP leaves all of those, so add a new interface first, and remove the old one in a second edit.

A [hand-over of a reserved IP](pools.md#hand-a-reserved-ip-over) gets a line that names the Service to delete, and no warning. The JSON has it under `handOvers`.

With `--strict`, warnings also cause exit code 1. Lines that begin with `Not checked:` never do. The plan has these limits:

- It shows the state after all edits. A cluster gets them one by one, so `plan` also tries up to 200 other orders, and warns if one ends worse. If one ends in a hold, it exits with 1.
  If edited Services can prevent a hold by arriving first, it shows that order.
- A Service that stays pending, or unannounced in its pool, does not count as affected. Clients can reach an unannounced Service if it shares the IP of an announced one,
  and `plan` does not warn when the announced one gives up that IP.
- After a confirmation, Services may get their new IPs in another order than the second table shows.
- If the edit fulfils an older request, as by adding the pool that a Service names, that move causes exit code 1 too.
- [The token](holds.md#parts-and-tokens) for the edit's parts of a hold is `holdToken` in JSON.
- All Services that name an edited reservation are held, even if it has room for only one.
- If you edit only Services, a hold of other Services causes only a warning.
- It assumes that a new Service has a ready pod on every node, and that the nodes' subnets are /24 and /64.
- A manifest replaces its object, whereas `kubectl apply` keeps labels and annotations that were set in another way.
- An object that your files have twice is a fault, except a Namespace with the same labels.
- It does not check your RBAC permissions, missing namespaces or other webhooks. `kubectl apply --dry-run=server` does.
- It checks BGPPeers only if you may list them, which the role `clarion-view` does not allow, and their passwords only if you may read those Secrets.
- A file can have 16 MiB and 100,000 objects, and an object 64 levels and about 50,000 lines.

## Output of clarion plan --node-failure

Each row says what new connections to a Service would see if a node lost power. Without a node's name, it is the node whose loss is worst for that
Service. `-o json` has the fields `service`, `node`, `outcome`, `seconds`, `share`, `why` and `remedy`. `seconds` is null if no end is known.

**Only a Service's own pods are judged,** as `limits` in the JSON says too. The applications behind an ingress [can fail for longer](../layer2.md#when-a-node-dies).

| outcome | meaning |
| --- | --- |
| `Unaffected` | Neither the Service's IP nor its own pods depend on the node. |
| `BackWithinSecond` | Heartbeats move the IP, and it reaches only living pods. |
| `BackAfterGossip` | A speaker sends no heartbeats, so the IP moves after about 7 s. |
| `BackAfterBFD`, `BackAfterHoldTime` | The router uses the dead node until BFD or the hold time ends the session. |
| `ShareFailsUntilMarked` | Other nodes send connections to the dead pods until the controller marks them NotReady, after about 3 s. For a control-plane node, the prediction allows up to 21 s. |
| `ShareFailsUntilNoticed` | They do so until Kubernetes notices the loss, after about 50 s. The row says why marking cannot act. |
| `ShareFailsUntilNodeReturns` | Nothing ends it: Kubernetes stops with the node, the Service has `publishNotReadyAddresses` or an EndpointSlice of your own, or the hold time is 0. |
| `DownUntilPodReplaced` | All pods run on the node. A Deployment replaces them after about six minutes. |
| `DownUntilNodeReturns` | All endpoints are on the node, and nothing replaces them: they belong to a StatefulSet, a DaemonSet or your own EndpointSlice, or Kubernetes stops too. |
| `NoOtherNode` | No other node may announce the IP. |
| `NotAnnounced` | The Service is down already. |
| `CannotTell` | You may not list something, the configuration has faults, another controller manages the EndpointSlice, or the speakers' timing is not known. |

With `--strict`, an outage above 2 s causes exit code 1, and so does `CannotTell`. The prediction has these limits:

- It holds for the present owner of each IP and the present places of the pods. Run it again after a rollout.
- It assumes the default timers of Kubernetes, and a service proxy that follows the hints of `trafficDistribution`, as kube-proxy 1.34 does.
- It cannot know that marking spares a node for ten minutes after a wrong mark.
- It assumes that etcd runs on the control planes, unless nodes have the label `node-role.kubernetes.io/etcd`.
- It takes the hold time and BFD's interval from your objects, but the router can negotiate other ones.
- It ranks routes as one router without a policy would.
- It recognises a DaemonSet only if you may list it.
- A share is an average. With session affinity, each client loses all connections or none.
- It knows nothing of the pods' own dependencies, such as a database on the dead node.
