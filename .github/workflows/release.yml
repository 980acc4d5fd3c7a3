# A tag such as v0.1.2 makes a draft of a release, with the packages for all machines and the Helm chart.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  packages:
    runs-on: ubuntu-24.04
    # The packages need the C library of the system that builds them, or a later one.
    container: rust:1.100-bookworm
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Install the cross compilers
        run: |
          apt-get update
          apt-get install -y --no-install-recommends rpm qemu-user \
            gcc-aarch64-linux-gnu libc6-dev-arm64-cross gcc-arm-linux-gnueabihf libc6-dev-armhf-cross
          rustup target add aarch64-unknown-linux-gnu armv7-unknown-linux-gnueabihf
      - name: Build the packages
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          examples/deploy/packages/build-all
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: target/packages

  release:
    needs: packages
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: packages
          path: packages
      - name: Make the draft
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          helm package examples/deploy/helm/rumormq --destination packages
          (cd packages && sha256sum -- * >../SHA256SUMS)
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes packages/* SHA256SUMS
