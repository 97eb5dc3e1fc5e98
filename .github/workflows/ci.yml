name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    name: Part ${{ matrix.part }} on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [1/6, 2/6, 3/6, 4/6, 5/6, 6/6]
        os: [ubuntu-latest, macos-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ runner.os == 'macOS' && '1.25' || '1.26' }}
          cache: false
      - name: Install the programs that some tests need
        if: ${{ runner.os == 'macOS' }}
        run: |
          brew install spin redis etcd nats-server postgresql@17
          brew link --force postgresql@17
          # Homebrew has no formula for cvc5, so this takes the build of its makers.
          cd "$RUNNER_TEMP"
          curl -fsSLO https://github.com/cvc5/cvc5/releases/download/cvc5-1.2.1/cvc5-macOS-arm64-static.zip
          echo "18e0bd283d44f720f72bf80175169ef63e985628b7ba1502aaf812f57f981461  cvc5-macOS-arm64-static.zip" | shasum -a 256 -c
          unzip -q cvc5-macOS-arm64-static.zip
          echo "$PWD/cvc5-macOS-arm64-static/bin" >> "$GITHUB_PATH"
      - run: bash .ci/run --all --shard ${{ matrix.part }}

  package:
    name: The package, installed
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run try:package

  catalogue:
    name: The catalogue, shard ${{ matrix.shard }} of 3
    runs-on: ubuntu-latest
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    env:
      SHARD: ${{ matrix.shard }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npx strategos check --all --shard "$SHARD/3" --output-file "shards/$SHARD.json"
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: shard-${{ matrix.shard }}
          path: shards/
          if-no-files-found: error

  results:
    name: The catalogue, all shards
    needs: catalogue
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
          merge-multiple: true
      # Failures are annotated here and not in each shard: only the merged result shows a rule that
      # never fires.
      - run: npx strategos merge shards/*.json --format github
      - run: npx strategos merge shards/*.json --format markdown >> "$GITHUB_STEP_SUMMARY"
        if: ${{ !cancelled() }}
      - run: npx strategos merge shards/*.json --format junit --output-file junit.xml
        if: ${{ !cancelled() }}
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: junit
          path: junit.xml
          if-no-files-found: error
