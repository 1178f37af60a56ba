# The lane with three kubelets takes an hour, so it runs once a week. Start it by hand before a release.
name: kubernetes

on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: node:24-bookworm
      options: --privileged --init --cgroupns=host # Each node gets a cgroup below the host's root.
      volumes:
        - /tmp # containerd cannot put its overlays on the container's own overlay.
        - /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The test of the upgrade builds the last release.
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: kubernetes
      - name: Load the module that flannel needs
        run: apt-get update && apt-get install -y kmod && modprobe br_netfilter
      - run: .ci/run --full 'earlier releases' Kubernetes
