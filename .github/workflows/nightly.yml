name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      checks: ${{ steps.list.outputs.checks }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
          cache: false
      - id: list
        shell: bash # with pipefail
        run: make --silent list-checks | jq --raw-input --null-input --raw-output '"checks=\([inputs])"' >>"$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.check }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        check: ${{ fromJSON(needs.list.outputs.checks) }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # The checks of disks, links and packages create namespaces, mounts and loop devices.
    container:
      image: golang:1.26-bookworm
      options: --init --privileged --tmpfs /dev/shm:rw,exec,size=6g
    env:
      GOTOOLCHAIN: auto
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the checks build the released commits
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-node@v5 # Debian 12 has Node.js 18, and the tests need 20
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2 # for Kubernetes, Terraform and Mailpit
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: make check-all CHECKS=${{ matrix.check }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: ${{ matrix.check }}
          path: .tools/check-all
          include-hidden-files: true

  simulate:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: sudo apt-get update && sudo apt-get install -y postgresql
      - run: make simulate FOR=1h
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: simulate
          path: .tools/simulate
          include-hidden-files: true

  converge:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: make converge CASES=10000

  vulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: make vulncheck
