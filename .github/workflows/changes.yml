name: Changes

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A new push to a pull request cancels the run before it.
concurrency:
  group: changes-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # Debian, as in deploy/Dockerfile. Ubuntu has Chromium only as a snap, which does not run in a container.
      image: swift:6.3-bookworm
      # Tests kill servers, whose children need a process that reaps them. Some make network namespaces.
      options: --init --cap-add NET_ADMIN --cap-add SYS_ADMIN --security-opt apparmor=unconfined
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: prepare
        uses: ./.github/actions/prepare
        with:
          cache: changes
      - run: .ci/run
      - name: Save the build, even if a test has failed
        if: ${{ !cancelled() && steps.prepare.outputs.key }}
        uses: actions/cache/save@v4
        with:
          key: ${{ steps.prepare.outputs.key }}
          path: |
            .build
            Package.resolved
