name: Gate

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # As root on Debian, the gate installs the rest of what it needs. Tests keep their files in /dev/shm if it has
    # 4 GiB free and allows programs, which Docker's own mount doesn't.
    container:
      image: golang:1.26-bookworm
      options: --init --tmpfs /dev/shm:rw,exec,size=6g
    env:
      GOTOOLCHAIN: auto
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # make js compares with an old commit
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-node@v5 # Debian 12 has Node.js 18, and the tests need 20
        with:
          node-version: 20
      - uses: actions/cache@v4
        with:
          path: |
            /go/pkg/mod
            ~/.cache/go-build
            ~/.cache/golangci-lint
          key: gate-${{ hashFiles('go.sum', 'Makefile', '.golangci.yml') }}
          restore-keys: gate-
      - run: .ci/run
