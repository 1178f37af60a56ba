name: checks

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  checks:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include: # A test compares these steps with those of .ci/run.
          - name: lint
            steps: lint types 'last release' 'kubectl and helm'
          - name: quick
            steps: >-
              'npm test' 'planted bugs, recent'
          - name: unit
            steps: >-
              'unit, the rest'
          - name: lan
            steps: >-
              'LAN, the rest'
          - name: demo
            steps: demo 'demo, simulated' 'demo, BGP' 'chaos, one history'
          - name: outages
            steps: outages
          - name: systems
            steps: servers images
          - name: apiserver
            steps: >-
              'API server'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: node:24-bookworm # The tests install Debian's packages.
      options: --privileged --init --shm-size=2g # They also make network namespaces, containers and a second kernel.
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests of upgrades build the last release.
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: ${{ matrix.name }}
      - run: .ci/run ${{ matrix.steps }}

  # This job only reports, because a gate would invite tests that assert nothing useful.
  stryker:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Mutate the changed lines
        continue-on-error: true
        timeout-minutes: 50
        run: npm run -s test:stryker -- --all-tests "$BASE" 2>&1 | tee "$RUNNER_TEMP/stryker.txt"
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
      - name: Show the report in the summary
        run: tail -c 500000 "$RUNNER_TEMP/stryker.txt" | sed 's/\x1b\[[0-9;]*m//g; s/^/    /' >> "$GITHUB_STEP_SUMMARY"
