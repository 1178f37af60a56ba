# Chart values

Values that MetalLB's chart also has keep their names, defaults and meaning, except that `speaker.gratuitousARPInterval: 0` does not turn periodic announcements off. The chart refuses a key that looks like a typing error, and warns about other
unknown keys, such as those of FRR.

Each `livenessProbe` and `readinessProbe` also takes Kubernetes' thresholds and times, and a `port`, which must be the same for both.
[values.yaml](../../charts/clarion/values.yaml) has their defaults.

{{values}}

## Pools in the values

The chart can be a second release that holds only your configuration. To upgrade it, you must be allowed to read CRDs, reservations and quotas.
Install it in the same namespace, once the first release is ready:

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

- Without `--wait` it can fail with `no matches for kind`. `helm upgrade` repairs that.
- Upgrade once without changes. The first upgrade does not delete pools that you have removed from the values, and it cannot change them if Helm 3 or `--server-side=false` installed the release.
- Until you upgrade with a ready controller, changes are accepted unchecked while the controller is down.
- `helm rollback` to the first revision can delete the pools.
- Flux needs `persistentClient: false` in the HelmRelease, and sees no drift of the pools before the first upgrade.
- Argo CD needs `configurationHook: never`, and must retry until the controller accepts the pools.
- An umbrella chart must put its pools into `clarion.addressPools`, because its own templates are applied before the CRDs exist.
