name: Prepare
description: Installs what make needs in the Swift image, and restores the last build. Each make target installs the rest.

inputs:
  cache:
    description: The name of the cached build. Without a name, nothing is restored.
    default: ""

outputs:
  key:
    description: The key under which the job saves .build and Package.resolved; empty if there is nothing to save.
    value: ${{ steps.restore.outputs.cache-hit != 'true' && steps.restore.outputs.cache-primary-key || '' }}

runs:
  using: composite
  steps:
    - name: Let git read the checkout, which belongs to another user
      shell: bash
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    # The cache is compressed with zstd if that is installed, and is then found only if zstd is installed again.
    - name: Install make, zstd and the libraries of the build
      shell: bash
      run: |
        apt-get update -qq
        apt-get install -y -qq --no-install-recommends zstd
        scripts/install-dependencies
    - name: Install micromamba, which installs actionlint, Helm and MinIO
      uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
        generate-run-shell: false
    # Modules of another compiler, of other system headers or of removed targets must not be reused.
    - id: basis
      shell: bash
      run: |
        hash=$({ swift --version && dpkg-query -W 'lib*-dev' && cat Package.swift; } | sha256sum)
        echo "hash=${hash:0:16}" >>"$GITHUB_OUTPUT"
    - id: restore
      if: inputs.cache != ''
      uses: actions/cache/restore@v4
      with:
        key: ${{ inputs.cache }}-${{ steps.basis.outputs.hash }}-${{ github.sha }}
        restore-keys: ${{ inputs.cache }}-${{ steps.basis.outputs.hash }}-
        path: |
          .build
          Package.resolved
    - name: Give unchanged files the modification times that the cached build knows
      shell: bash
      run: scripts/restore-source-times.py
