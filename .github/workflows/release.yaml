# Builds what a tag vVERSION releases. The release stays a draft until a maintainer publishes it.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yaml

  release:
    needs: ci
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - uses: azure/setup-helm@v4
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}

      - name: Check the tag, and name the image
        run: |
          version=$(node -p 'require("./package.json").version')
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::package.json has version $version: tag the commit v$version"
            exit 1
          fi
          echo "VERSION=$version" >>"$GITHUB_ENV"
          echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"

      # The packages suit every architecture: the C module is compiled where it is installed.
      - name: Pack the packages, the chart and the manifests
        run: |
          npm ci --no-audit --no-fund
          mkdir "$RUNNER_TEMP/release"
          npm pack --pack-destination "$RUNNER_TEMP/release"
          npm pack -w client --pack-destination "$RUNNER_TEMP/release"
          yq -i '.image.repository = strenv(IMAGE)' charts/samsa/values.yaml
          npm run gen -- manifests
          cp manifests/*.yaml "$RUNNER_TEMP/release"
          # Helm names the chart's archive as npm names the package's.
          helm package charts/samsa --destination "$RUNNER_TEMP"
          mv "$RUNNER_TEMP/samsa-$VERSION.tgz" "$RUNNER_TEMP/release/samsa-chart-$VERSION.tgz"

      - uses: docker/build-push-action@v6
        with:
          platforms: linux/amd64,linux/arm64
          tags: ${{ env.IMAGE }}:${{ env.VERSION }}
          push: true

      - name: Push the chart, and draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm push "$RUNNER_TEMP/release/samsa-chart-$VERSION.tgz" "oci://$IMAGE/charts"
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Samsa $VERSION" \
            --notes 'docs/CHANGELOG.md has the changes and the steps of the upgrade.' "$RUNNER_TEMP"/release/*
