# SPDX-License-Identifier: Apache-2.0
#
# Produces the release directory as the artifact `release`. docs/internals/release.md lists the variables and the secret.
name: Release

on:
  workflow_dispatch:
    inputs:
      first:
        description: Nothing is published at the release URL yet
        type: boolean
        default: false

permissions:
  contents: read

concurrency: release

jobs:
  test:
    uses: ./.github/workflows/test.yml

  package:
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: sudo ./dev package --release
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: ${{ matrix.architecture }}
          path: target/packages
          if-no-files-found: error

  release:
    needs: [test, package]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          path: packages
      - name: Import the signing key
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
        run: printenv SIGNING_KEY | sudo gpg --batch --import
      - name: Sign and index the packages
        env:
          KEY: ${{ vars.SIGNING_KEY_FINGERPRINT }}
          URL: ${{ vars.RELEASE_URL }}
          DOWNLOAD: ${{ !inputs.first && '--download' || '' }}
        run: sudo ./dev release --key "$KEY" --url "$URL" ${DOWNLOAD:+"$DOWNLOAD"} packages/amd64 packages/arm64
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: target/release
          if-no-files-found: error
