# All suites with a new seed. `SAMSA_TEST_SEED=N` repeats a test that has failed.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seed:
    runs-on: ubuntu-24.04
    outputs:
      seed: ${{ steps.seed.outputs.seed }}
    steps:
      - id: seed
        run: echo "seed=$(shuf -i 1-2000000000 -n 1)" >>"$GITHUB_OUTPUT"

  lanes:
    needs: seed
    uses: ./.github/workflows/lanes.yaml
    with:
      part: all
      reruns: fail
      seed: ${{ needs.seed.outputs.seed }}

  # No release waits for these. The integration tests need Linux, with /proc and all of 127.0.0.0/8.
  elsewhere:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: macos-15, node: '26' }
          - { os: ubuntu-24.04, node: latest }
    runs-on: ${{ matrix.os }}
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
