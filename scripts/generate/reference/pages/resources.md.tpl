# Resources

These are the fields under `spec` of [the kinds](../concepts.md#pools-and-advertisements) that Clarion shares with MetalLB. Create the objects in Clarion's namespace, which is `metallb-system` by
default. [Annotations](annotations.md) add further settings, and [reservations and quotas](reservations-and-quotas.md) have their own page.

A selector is a Kubernetes label selector, with `matchLabels` and `matchExpressions`. A list of selectors matches an object if any of them does.

## IPAddressPool

[Pools and teams](../pools.md) has examples.

{{IPAddressPool}}

## L2Advertisement

[Layer 2](../layer2.md) has examples.

{{L2Advertisement}}

## BGPPeer

[The guide](../bgp.md) and [BGP in detail](bgp.md) have examples for this kind and the next three.

{{BGPPeer}}

## BGPAdvertisement

{{BGPAdvertisement}}

## BFDProfile

A BFDProfile has the timers of BFD, for the peers that name it in `bfdProfile`.

{{BFDProfile}}

## Community

A Community gives names to BGP communities, which BGPAdvertisements can then use.

{{Community}}
