# Metrics

Metrics that begin with `metallb_` have MetalLB's meaning. frr-k8s exports its BGP and BFD metrics with the prefix `frrk8s_`, so adapt queries that you
wrote for it. Both components also export `process_*` and `nodejs_*`.

A scrape gets 401 without a valid token, 403 if the account may not `get` the path `/metrics`, and 503 if the API server cannot check the token. An
account that was accepted before keeps its access for ten minutes of such an outage.

## Metrics of both components

{{common metrics}}

## Metrics of the controller

{{controller metrics}}

## Metrics of the speaker

{{speaker metrics}}
