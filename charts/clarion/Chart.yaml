apiVersion: v2
name: clarion
description: A load balancer for Kubernetes on bare metal that speaks MetalLB's language
type: application
version: 0.18.0
appVersion: 0.18.0
# The rules in the CRDs ask isIP and isCIDR.
kubeVersion: '>=1.31.0-0'
