# Annotations

The annotations of `metallb.io` also work with the older prefix `metallb.universe.tf`.

{{annotations}}

Clarion writes the following annotations itself. Do not edit them.

{{written annotations}}
