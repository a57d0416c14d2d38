# The lanes of .ci/run, each on a machine of its own.
name: Lanes

on:
  workflow_call:
    inputs:
      part:
        description: short, all or rest
        type: string
        required: true
      seed:
        description: The seed of property tests and simulations; that of .ci/run if empty
        type: string
        default: ''
      reruns:
        description: fail, if a file that passes only on its rerun is to fail the lane
        type: string
        default: ''

permissions:
  contents: read

jobs:
  lane:
    name: ${{ matrix.lane }} ${{ inputs.seed }}
    strategy:
      fail-fast: false
      matrix:
        lane: [own, foreign, kubernetes]
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
          cache: npm
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@v6
        with:
          go-version-file: test/go/go.mod
          cache: false
      - uses: mamba-org/setup-micromamba@v2
      - name: Run the lane as root
        env:
          PART: ${{ inputs.part }}
          LANE: ${{ matrix.lane }}
          SAMSA_CI_SEED: ${{ inputs.seed }}
          SAMSA_CI_RERUNS: ${{ inputs.reruns }}
          SAMSA_KUBE_LENGTH: full
        run: |
          sudo git config --system --add safe.directory "$PWD"
          sudo --preserve-env env "PATH=$PATH" bash .ci/run "$PART" "$LANE"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ matrix.lane }}
          path: .cache/reports
          include-hidden-files: true
