# Resources

These are the fields under `spec` of the kinds that Clarion shares with MetalLB. Create the objects in Clarion's namespace, which is `metallb-system` by
default. [Annotations](annotations.md) add further settings, and [reservations and quotas](reservations-and-quotas.md) have their own page.

A selector is a Kubernetes label selector, with `matchLabels` and `matchExpressions`. A list of selectors matches an object if any of them does.

## IPAddressPool

A pool lists the IPs that the controller may assign. [Pools and teams](../pools.md) has examples.

{{IPAddressPool}}

## L2Advertisement

An L2Advertisement announces the IPs of pools by ARP and NDP. [Layer 2](../layer2.md) has examples.

{{L2Advertisement}}

## BGPPeer

A BGPPeer is a router to which the speakers connect. [The guide](../bgp.md) and [BGP in detail](bgp.md) have examples for this kind and the next three.

{{BGPPeer}}

## BGPAdvertisement

A BGPAdvertisement sends the IPs of pools to peers, and sets the attributes of the routes.

{{BGPAdvertisement}}

## BFDProfile

A BFDProfile has the timers of BFD, for the peers that name it in `bfdProfile`.

{{BFDProfile}}

## Community

A Community gives names to BGP communities, which BGPAdvertisements can then use.

{{Community}}
