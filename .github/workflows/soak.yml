name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-latest
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        machine: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with:
          # The mutants of recently changed files come first.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26"
          cache: false
      # The commit may be the same as last night, so the seed comes from the number of this run.
      # A soak also takes the seeds that follow its own, so the seeds are 1,000 apart.
      - run: bash .ci/run --soak 300 --seed "${{ github.run_number }}${{ matrix.machine }}000"

  bench:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          # The benchmarks compare with an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26"
          cache: false
      - run: bash .ci/programs
      - run: npm run bench
