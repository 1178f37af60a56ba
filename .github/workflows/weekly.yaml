# All tests together take hours, so they run once a week. A release needs one such run since the last release, and then only the steps
# that `npm run test:due -- COMMIT` lists for the commit of that run.
name: weekly

on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include: # A test compares these steps with those of .ci/run --full.
          - name: quick
            steps: lint types 'last release' 'kubectl and helm' 'npm test'
          - name: unit
            steps: >-
              'unit, the rest' 'unit, slow'
          - name: lan
            steps: >-
              'LAN, the rest' 'lan, slow'
          - name: demo
            steps: demo 'demo, simulated' 'demo, BGP' 'chaos, one history' chaos
          - name: systems
            steps: servers 'servers, slow' images 'images, slow'
          - name: apiserver
            steps: >-
              'API server' 'API server, oldest'
          - name: apiserver-slow
            steps: >-
              'apiserver, slow'
          - name: bugs
            steps: >-
              'planted bugs' fuzzing
          - name: outages
            steps: outages 'outages, more'
          - name: search
            steps: search
          - name: histories
            steps: histories 'histories, unwell' 'histories, no address' 'histories, 8 nodes' 'histories, 17 nodes'
          - name: kubernetes
            steps: Kubernetes 'Kubernetes, the rest'
    env:
      CLARION_SECOND_TRY: fails # Otherwise nobody would notice a flaky test.
    runs-on: ubuntu-24.04
    timeout-minutes: 300 # GitHub ends a job after six hours.
    container:
      image: node:24-bookworm
      options: --privileged --init --shm-size=2g --cgroupns=host # Each kubelet gets a cgroup below the host's root.
      volumes:
        - /tmp # containerd cannot put its overlays on the container's own overlay.
        - /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests of upgrades build the last release.
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: weekly-${{ matrix.name }}
      - name: Load the module that flannel needs
        if: contains(matrix.steps, 'Kubernetes')
        run: apt-get update && apt-get install -y kmod && modprobe br_netfilter
      - run: .ci/run --full ${{ matrix.steps }}
