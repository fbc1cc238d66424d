name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly

jobs:
  long-tests:
    # Together the parts would exceed the six hours that a job may take.
    strategy:
      fail-fast: false
      matrix:
        include:
          - { parts: tiers, cache: tiers }
          - { parts: example package simulation chaos soak, cache: optimized }
          # These parts build in folders of their own, which would push the other builds out of the cache.
          - { parts: sanitizers }
          - { parts: fuzzing }
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: swift:6.3-bookworm
      # As in changes.yml. The thread sanitizer also turns off address randomization, which seccomp would forbid.
      options: >-
        --init --cap-add NET_ADMIN --cap-add SYS_ADMIN --security-opt apparmor=unconfined
        --security-opt seccomp=unconfined
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: prepare
        uses: ./.github/actions/prepare
        with:
          cache: ${{ matrix.cache }}
      - run: make nightly PARTS='${{ matrix.parts }}'
      - &save
        name: Save the build, even if a test has failed
        if: ${{ !cancelled() && steps.prepare.outputs.key }}
        uses: actions/cache/save@v4
        with:
          key: ${{ steps.prepare.outputs.key }}
          path: |
            .build
            Package.resolved

  # Not in a container, because kind needs the runner's Docker, which also builds the images.
  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          # For the upgrade from the last release.
          fetch-depth: 0
          persist-credentials: false
      - name: Start a cluster with a node in each of three zones
        run: |
          {
            echo '{kind: Cluster, apiVersion: kind.x-k8s.io/v1alpha4, nodes: [{role: control-plane}'
            for zone in a b c; do echo ", {role: worker, labels: {topology.kubernetes.io/zone: $zone}}"; done
            echo ']}'
          } | kind create cluster --config -
      - run: Tests/System/KubernetesTests/run.py

  # Changes get only a debug build, and some errors show only with optimization.
  release-build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container: swift:6.3-bookworm
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: prepare
        uses: ./.github/actions/prepare
        with:
          cache: products
      - name: Build all products
        run: swift build -c release --static-swift-stdlib -debug-info-format none
      - *save
