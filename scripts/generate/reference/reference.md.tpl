# Reference

<!-- `npm run generate` writes this page from the code and from scripts/generate/reference. Edit it there. -->

- Objects: [annotations](#annotations), [reservations and quotas](#reservations-and-quotas)
- Diagnosis: [reasons](#reasons), [configuration faults](#configuration-faults), [webhooks](#webhooks), [status objects](#status-objects), [metrics](#metrics)
- Settings: [chart values](#chart-values), [flags and variables](#flags-and-variables), [interfaces](#interfaces), [gossip](#gossip)
- Tools: [release](#release), [command line](#command-line), [`clarion plan`](#output-of-clarion-plan)
- Limits: [what is tested](#what-is-tested)

`kubectl explain` describes the fields of every kind, and `clarion COMMAND --help` lists the options of the command line.

## Annotations

The annotations of `metallb.io` also work with the older prefix `metallb.universe.tf`.

{{annotations}}

Clarion writes the following annotations itself. Do not edit them.

{{written annotations}}

## Reservations and quotas

[Pools and teams](pools.md) has examples. An AddressReservation has these fields:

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
- If you delete a reservation, its Services keep their IPs.

An AddressQuota has these fields:

{{AddressQuota}}

- A shared IP counts once, and an IP in cool-down does not count.
- An IP that `autoBind` keeps for a Service counts. A team's range counts only as far as it is used.
- If several quotas apply to a namespace, all of them must allow the IP.

## Reasons

Events, conditions, logs, metrics and the command line use the same reasons. `clarion explain` adds a remedy that fits your case.

### Why a Service has no IP

These reasons appear in the Service's condition `clarion.dev/AddressAssigned`. Some also explain why a Service lost an IP, or keeps one for now.

{{refusals}}

### Why no node announces an IP

These reasons appear in the message of the Service's condition `clarion.dev/Announced`, at most ten seconds after the fault begins.

{{service reasons}}

The next reasons describe one node. `clarion explain` lists one for each.

{{node reasons}}

### Why an IP moved

These reasons appear in `clarion owners`, in the speakers' logs and in `clarion_failover_moves_total`. A node's name after the reason is that of the
former owner.

{{moves}}

### Reasons about BGP

{{BGP reasons}}

### Why the pod of a dead node was not marked

These reasons appear in the controller's log and in the metrics `clarion_lost_node_*`, if you use `markPodsOfLostNodes`.

{{spared pods}}

## Configuration faults

The ConfigurationStates and the log field `fault` name these faults, and `clarion plan` finds them before you apply a change. In the messages, … stands
for names and values of your objects.

| effect | meaning |
| --- | --- |
| refused | The webhook refuses the object. If a faulty pool or L2Advertisement is stored anyway, the last valid configuration stays in force. |
| BGP refused | The same, but only for the BGP objects, and only on the nodes that use the faulty one. Changes to pools and L2Advertisements still take effect. |
| blocks changes | The object is accepted, but the last valid configuration stays in force until you fix it. |
| warning | The configuration is in force, but it may not do what you want. |

{{faults}}

## Webhooks

The controller validates pools, advertisements, BGP objects, reservations and quotas, but not Services. It reports all faults at once, also with
`--dry-run=server`.

- Pools, advertisements and BGP objects must be in Clarion's namespace.
- Faults that existed before an edit do not count, so you can fix objects one by one.
- A change of a pool that takes IPs away from Services is accepted. Its warnings say what happens to them, as `clarion plan` does.
- While no controller answers, reservations, quotas and deletions are accepted unchecked. Other changes are refused.
- If two controllers accept two overlapping pools at the same moment, the last valid configuration stays in force.

## Status objects

| object | content |
| --- | --- |
| AddressClaim | One assigned IP, with its pool and its Services. |
| ServiceL2Status | The node and the interfaces that announce a Service in layer 2 mode. |
| ServiceBGPStatus | The peers of one Service on one node, whether their sessions are up or not. |
| ConfigurationState | The configuration faults that one program sees. A speaker's also has a condition `bgp.clarion.dev/PEER` for each session, and `clarion.dev/GossipSecretMissing` while that Secret does not exist. The controller's has `clarion.dev/WritesRefused` while the cluster refuses its writes for a Service, and `clarion.dev/NodesBlocked` while early marking cannot reach a node. |

When another program undoes a write, Clarion repairs it four times at once, and then with pauses of up to a minute. One event names that program:
`StatusOverwritten` at a Service, or `ObjectOverwritten` at the controller's ConfigurationState. An annotation of a Service is given up instead, with the
event `AnnotationOverwritten`.

Speakers write ServiceBGPStatus objects and BGP `nodeAssigned` events only while nodes × Services is at most 5,000, and delete the objects above 6,000.

## Metrics

Metrics that begin with `metallb_` have MetalLB's meaning. frr-k8s exports its BGP and BFD metrics with the prefix `frrk8s_`, so adapt queries that you
wrote for it. Both programs also export `process_*` and `nodejs_*`.

A scrape gets 401 without a valid token, 403 if the account may not `get` the path `/metrics`, and 503 if the API server cannot check the token. An
account that was accepted before keeps its access for ten minutes of such an outage.

### Metrics of both programs

{{common metrics}}

### Metrics of the controller

{{controller metrics}}

### Metrics of the speaker

{{speaker metrics}}

## Chart values

Values that MetalLB's chart also has keep their names, defaults and meaning. The chart refuses a key that looks like a typing error, and warns about other
unknown keys, such as those of FRR.

{{values}}

### Pools in the values

The chart can be a second release that holds only your configuration. Install it in the same namespace, once the first release is ready:

```yaml
controller: {enabled: false, serviceAccount: {create: false}}
speaker: {enabled: false}
rbac: {create: false}
crds: {enabled: false}
configurationHook: never
addressPools:
  lan: {spec: {addresses: [192.0.2.128/25]}}
l2Advertisements:
  lan: {}
```

`--take-ownership` moves existing pools into a release.

One `helm install --wait` can also create both the programs and the pools. A hook then creates the pools, with these limits:

- Upgrade once without changes. The first upgrade does not delete pools that you have removed from the values, and with Helm 3 it cannot change them.
- Until you upgrade with a ready controller, changes are accepted unchecked while the controller is down.
- `helm rollback` to the first revision can delete the pools.
- Flux needs `persistentClient: false` in the HelmRelease, and sees no drift of the pools before the first upgrade.
- Argo CD needs `configurationHook: never`, and must retry until the controller accepts the pools.
- An umbrella chart must put its pools into `clarion.addressPools`, because its own templates are applied before the CRDs exist.

## Flags and variables

A flag takes precedence over its variable, and an empty variable counts as not set. In the chart, `controller.extraArgs` and `speaker.extraArgs` set
flags that have no value of their own.

### Flags of both programs

{{common flags}}

### Flags of the controller

{{controller flags}}

### Flags of the speaker

{{speaker flags}}

### Flags without effect

MetalLB's manifests can contain these flags and variables. Clarion accepts them, and logs a warning.

{{ignored flags}}

## Interfaces

The patterns in the ConfigMap `metallb-excludel2` are [Go regular expressions](https://pkg.go.dev/regexp/syntax). An empty pattern excludes every
interface, and an invalid one stops the speaker from starting. If several interfaces are on one LAN, the one in the IP's subnet announces it, or else one
that has an address.

The following interfaces announce an IP only if all its L2Advertisements have `spec.interfaces`, and one of them names the interface:

- Devices of container networks that the default patterns miss, such as `kube-bridge` or `vxlan.calico`. If you remove a default pattern, only your list counts.
- An interface in a VRF, because the VRF needs your routes to the pods.
- A macvlan, macvtap or ipvlan, because its parent announces. If only the macvlan has an IPv4 address, the two change roles.

## Gossip

Speakers find each other through their pods, and gossip at their node's address. If DHCP changes that address, the speaker follows it, and no IP moves.

While heartbeats pass, the timing of gossip does not affect failover. To change it, create the ConfigMap `metallb-memberlist-config` with JSON in the key
`config.json`, such as `{"ProbeInterval": "2s"}`, and restart all speakers.

| setting | default | setting | default |
| --- | --- | --- | --- |
| `ProbeInterval` | `1s` | `GossipInterval` | `200ms` |
| `ProbeTimeout` | `500ms` | `GossipNodes` | `3` |
| `IndirectChecks` | `3` | `GossipToTheDeadTime` | `30s` |
| `SuspicionMult` | `4` | `RetransmitMult` | `4` |
| `SuspicionMaxTimeoutMult` | `6` | `PushPullInterval` | `30s` |
| `AwarenessMaxMultiplier` | `8` | `TCPTimeout` | `10s` |
| `DisableTcpPings` | `false` | `HandoffQueueDepth` | `1024` |
| `GossipVerifyIncoming` | `true` | `UDPBufferSize` | `1400` |
| `GossipVerifyOutgoing` | `true` | `EnableCompression` | `true` |

Without gossip, heartbeats still move the IPs of a dead node. But a node whose heartbeats were never heard counts as alive while it has a speaker's pod.
Its IPs move when you give it the taint `node.kubernetes.io/out-of-service`.

## Release

`npm run release` takes these options:

| option | meaning |
| --- | --- |
| `--image NAME` | The image that the manifests and the chart name. The default is `localhost/clarion`, with the version as its tag. Without `--push`, it can have a digest. |
| `--push` | Pushes the image, with the login of skopeo, podman or Docker. |
| `--push-charts PLACE` | Pushes both charts with the same login, as `oci://PLACE/clarion` and `oci://PLACE/metallb`. |
| `--arch amd64,arm64` | The architectures of your nodes. Another than your own needs Debian's `g++-aarch64-linux-gnu` or `g++-x86-64-linux-gnu`, which root installs automatically. |
| `--insecure-registry` | Accepts plain HTTP and any certificate. |
| `--to FOLDER` | Writes to an empty folder instead of `release/`. |
| `--url URL` | The place where you publish the archives, for the krew manifest. |

| in `release/` | content |
| --- | --- |
| `images/` | An OCI archive and a CycloneDX SBOM for each architecture. |
| `manifests/` | `clarion.yaml`, and `clarion-prometheus.yaml` for the Prometheus operator. |
| `charts/` | The Helm chart `clarion`, and the same chart named `metallb` for releases that came from MetalLB. |
| `cli/` | The command line for Linux, macOS and Windows, and `clarion.yaml` for `kubectl krew install --manifest`. |
| `npm/` | The packages `clarion` and `memberlist-ts`. `npm install --global` of the first is another way to get the command line. |
| `SHA256SUMS` | The checksums of all files. |

### Release on GitHub

The tag must be `v` and the version of `package.json`. The workflow runs `npm test`, and publishes:

| what | where |
| --- | --- |
| the image for amd64 and arm64 | `OWNER/REPOSITORY` in GitHub's registry, in lower case |
| both charts | `OWNER/REPOSITORY/charts` there |
| the files of `release/` | GitHub's release, without folders. The files for krew and npm get the prefixes `krew-` and `npm-`. |

GitHub can create the three packages as private ones. For an image in another registry, set the repository's variable `IMAGE` to `REGISTRY/PATH`, and the
secrets `REGISTRY_USER` and `REGISTRY_PASSWORD`. The charts stay in GitHub's registry.

### Release in a container

Without `--target`, the Dockerfile gives a large image with the compilers:

<!-- handbook: not run: test/images/dockerfile.slow.test.ts makes a release in this image -->
```sh
docker build --tag clarion-build .
docker run -it --name clarion-build clarion-build \
  sh -c 'skopeo login registry.example && npm run release -- --image registry.example/clarion --push'
docker cp clarion-build:/clarion/release .
docker rm clarion-build
```

## Command line

| exit code | meaning |
| --- | --- |
| 0 | The command succeeded. |
| 1 | `plan`, `doctor`, `explain --connect` or `convert` found a problem, `addresses --free` found too few IPs, or `restore` or `leave` could not do everything. |
| 2 | The cluster cannot be read, or the command is wrong. |
| 141 | The reader of a pipe stopped early, as `head` does. |

- The commands read the namespace, the class and the speakers' flags from the installed pods. With several installations, or with `plan --offline`, give
  `--namespace`, `--lb-class` and `--ignore-exclude-lb` yourself.
- If `-n` names a namespace without Clarion, `explain`, `owners` and `addresses` take it as the namespace of the Services.
- `addresses -o netbox` writes NetBox's bulk import format, with the role `vip`. Used IPs are `active`, reserved ones `reserved`, and those in cool-down
  `deprecated`. NetBox permits duplicates of the role `vip`, so a second import doubles every record. [`clarion netbox`](netbox.md) keeps records current.
- `netbox` ends with 1 after a conflict, and with 2 after a failure. It fails if an answer takes more than 30 s or has more than 16 MiB, or if a tag is on
  more than 200 prefixes and ranges, or covers more than 100,000 objects. It writes records for 40 s, and leaves the rest to the next pass. It uses no proxy.
- `backup` fails if there is no pool, so that an empty cluster does not replace a good backup. It must be allowed to list BGPPeers, BFDProfiles and
  Communities, which the role `clarion-view` does not permit. `restore` creates the pools only if no claim and no reservation was refused.
- `restore` also reads the output of `kubectl get -o yaml`, and folders of such files. It leaves out an object that would make the configuration invalid, such
  as a pool that was renamed since. Its results are `Has`, `Gets`, `Awaited`, `HasOther`, `NotClaimed`, `NotOurs`, and the reasons why a Service has no IP.
  `Awaited` assumes the Service's former manifest. `restore` moves no running Service: if two have swapped their IPs, request both, which interrupts them.
- `netbox` reports `NotAdopted` if this cluster holds IPs that another cluster has recorded with the same tag. Its action `keep` takes an IP with a person's
  data out of automatic assignment. A reservation of that single IP counts as a request. Journal entries and a changed tenant do not count as such data.
- `owners --watch -o json` prints one object on each line, with the `type` `address`, `move`, `node` or `note`. A move is printed again when more IPs join it.
- A speaker serves at most 16 clients of `owners --watch` and `ui`, and one `ui` serves at most four tabs.
- If you may list objects but not watch them, `ui` refreshes every 10 s. If your login expires, the page turns grey until you log in again.

## Output of clarion plan

{{changes}}

With `--strict`, warnings also cause exit code 1. Lines that begin with `Not checked:` never do. The plan has these limits:

- It shows the state after all edits. A cluster gets them one by one, so `plan` also tries up to 200 other orders, and warns if one ends worse.
- A Service that is already pending does not count as affected.
- It assumes that a new Service has a ready pod on every node, and that the nodes' subnets are /24 and /64.
- A manifest replaces its object, whereas `kubectl apply` keeps labels and annotations that were set in another way.
- It does not check your rights, missing namespaces or other webhooks. `kubectl apply --dry-run=server` does.
- It checks BGPPeers only if you may list them, which the role `clarion-view` does not allow.
- A file can have 16 MiB and 100,000 objects, and an object 64 levels and about 50,000 lines.

## What is tested

For everything in the last column, the manual follows that project's documentation.

| topic | tested | not tested |
| --- | --- | --- |
| Kubernetes | a whole cluster of 1.36; the API server of 1.31. kine with SQLite, the datastore of K3s, was tried once with Clarion 0.5, and no test repeats that | K3s, kind, Talos, MicroK8s, OpenShift |
| container networks | kube-proxy with iptables and nftables; flannel. Calico 3.31 with VXLAN and network policies was tried once with Clarion 0.4, and no test repeats that | Cilium, kube-router, Antrea; the table for ping beside IPVS |
| network cards | virtual ones, with active-backup and LACP bonds, VLANs, bridges, Open vSwitch, macvlans and VRFs | physical cards and switches, Wi-Fi, the filters of hypervisors |
| routers | FRR, BIRD, GoBGP, OpenBGPD | hardware routers |
| migration from MetalLB | the manifest and the Helm chart of 0.16.1; the manifest of 0.13.9; with BGP, the manifest in the native and FRR modes | Helm with BGP, frr-k8s, kustomize, the MicroK8s add-on, kubespray, Bitnami's chart, the operator |
| early marking of pods | IPv4 node addresses | IPv6 node addresses; an etcd member on the dead node |
| GitOps and backups | server-side apply, and imitations of operators and mutating webhooks. Flux's helm-controller 1.6.2 was tried once with Clarion 0.5, without kubelets, and no test repeats that | Flux's other controllers, Argo CD, Velero |
| NetBox | a fake that follows recorded answers of NetBox 4.6.8. NetBox 4.6.8 and 4.2.9 were tried once with Clarion 0.5, and no test repeats that | other versions |
| ingress and DNS | | Traefik, Envoy Gateway, external-dns |
| building and installing | Linux, also in a container with buildah; the commands of the release workflow, with a local registry and an imitated `gh` | GitHub; Docker, and its emulation of another platform; the command line on macOS and Windows; krew |
