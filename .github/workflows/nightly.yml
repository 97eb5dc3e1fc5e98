name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stages }}
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        # Together they take longer than one job may run.
        stages:
          - catalogue two-phase paxos bench package
          - mutants
          - tests --shard 1/2
          - tests --shard 2/2
          - fuzz --shard 1/2
          - fuzz --shard 2/2
          - laws --shard 1/4
          - laws --shard 2/4
          - laws --shard 3/4
          - laws --shard 4/4
    steps:
      - uses: actions/checkout@v5
        with:
          # The benchmarks compare with an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 20
          cache: npm
      - run: bash .ci/programs
      - run: npm run nightly -- ${{ matrix.stages }}
