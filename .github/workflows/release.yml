name: Release

# A tag such as v1.0.0 makes a draft of a release. The image goes to the registry that these settings of the repository
# name, if they are set. It is also attached to the release, for `docker load`.
#
#   variable IMAGE_REPOSITORY   such as registry.example/team/engram
#   variable REGISTRY_USER and secret REGISTRY_PASSWORD
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  IMAGE: ${{ vars.IMAGE_REPOSITORY || 'engram' }}

jobs:
  packages:
    strategy:
      matrix: &architectures
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    # The oldest system that the packages are to run on.
    container: swift:6.3-bookworm
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Let git read the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install make and the other system packages
        run: scripts/install-dependencies --package
      # A release uses no cache, so that it holds nothing but this commit.
      - run: make test-package
      - name: Check that the tag is the version of the executables
        run: .build/shared/engram --version | grep "^engram ${GITHUB_REF_NAME#v} "
      - uses: actions/upload-artifact@v4
        with:
          name: release-packages-${{ matrix.architecture }}
          path: dist/engram*
      - name: Keep the executables for the image, in an archive because an artifact has no modes
        run: tar -cf out.tar -C .build/shared .
      - uses: actions/upload-artifact@v4
        with:
          name: executables-${{ matrix.architecture }}
          path: out.tar

  image:
    needs: packages
    strategy:
      matrix: *architectures
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: executables-${{ matrix.architecture }}
      - name: Build the image with the executables of the packages, and save it
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir -p "$RUNNER_TEMP/build/out"
          tar -xf out.tar -C "$RUNNER_TEMP/build/out"
          docker build --build-context "build=$RUNNER_TEMP/build" -f deploy/Dockerfile \
            -t "$IMAGE:$version" -t "$IMAGE:$version-$ARCHITECTURE" .
          docker run --rm --read-only "$IMAGE:$version" engram --version
          docker save -o "engram-$version-image-$ARCHITECTURE.tar" "$IMAGE:$version" "$IMAGE:$version-$ARCHITECTURE"
          gzip engram-*.tar
      - uses: actions/upload-artifact@v4
        with:
          name: release-image-${{ matrix.architecture }}
          path: engram-*.tar.gz

  release:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          pattern: release-*
          merge-multiple: true
          path: dist
      - name: Push the image for both architectures
        if: vars.IMAGE_REPOSITORY != ''
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          version=${GITHUB_REF_NAME#v}
          docker login --username "$REGISTRY_USER" --password-stdin "${IMAGE%%/*}" <<<"$REGISTRY_PASSWORD"
          for architecture in amd64 arm64; do
            docker load -i "dist/engram-$version-image-$architecture.tar.gz"
            docker push "$IMAGE:$version-$architecture"
          done
          docker buildx imagetools create -t "$IMAGE:$version" "$IMAGE:$version-amd64" "$IMAGE:$version-arm64"
          yq -i '.image.repository = strenv(IMAGE)' deploy/helm/engram/values.yaml
      - name: Package the chart
        run: |
          version=${GITHUB_REF_NAME#v}
          helm package deploy/helm/engram --version "$version" --app-version "$version" --destination dist
      - name: Write checksums, and make the draft
        working-directory: dist
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum engram* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." engram* SHA256SUMS
