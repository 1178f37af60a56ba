name: set up
description: Prepares a privileged Debian container for the tests.

inputs:
  cache:
    description: Each job keeps the programs that it has built under its own name.
    required: true

runs:
  using: composite
  steps:
    - uses: actions/setup-go@v6
      with:
        go-version: 1.26.x # MetalLB and flannel can need a later patch than our go.mod names.
        check-latest: true
        cache: false
    - uses: mamba-org/setup-micromamba@v3 # The tests take kubectl and helm from conda-forge.
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - uses: actions/cache@v5
      with:
        path: ~/.cache/clarion
        key: clarion-${{ inputs.cache }}-${{ hashFiles('test/apiserver/kubernetes/go.*', 'test/apiserver/kubernetes/binaries.ts', 'packages/lab/src/cluster/release.ts') }}
    - shell: bash
      run: |
        chown -R root . # Git refuses a repository of another user.
        mount -o remount,exec /dev/shm # Docker mounts it with noexec, and the second kernel keeps its memory there.
        npm run build
