# What a change must pass. CONTRIBUTING.md describes the scripts.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  without-root:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run check
      # As on a contributor's laptop: a test whose tools are missing is skipped. The lanes run them all.
      - run: env -u CI npm test
      - run: env -u CI npm run test:integration

  # The oldest and the newest Node that package.json admits.
  other-nodes:
    strategy:
      fail-fast: false
      matrix:
        node: ['26.0.0', '26']
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci --no-audit --no-fund
      # Or npm's scripts would run the Node that the checkout brings.
      - run: rm -f node_modules/.bin/node
      - run: env -u CI npm test

  lanes:
    uses: ./.github/workflows/lanes.yaml
    with:
      part: short
