name: checks

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: node:24-bookworm # The tests install Debian's packages.
      options: --privileged --init --shm-size=2g # They also make network namespaces, containers and a second kernel.
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests of upgrades build earlier releases.
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: test/apiserver/kubernetes/go.mod
          cache: false
      - uses: mamba-org/setup-micromamba@v2 # The tests take kubectl and helm from conda-forge.
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: ~/.cache/clarion
          key: clarion-${{ hashFiles('test/apiserver/kubernetes/go.*', 'test/apiserver/kubernetes/binaries.ts', 'packages/lab/src/cluster/release.ts') }}
      - run: chown -R root . # Git refuses a repository of another user.
      - run: mount -o remount,exec /dev/shm # Docker mounts it with noexec, and the second kernel keeps its memory there.
      - run: .ci/run
