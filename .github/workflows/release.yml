# For a tag such as v0.3.0: packages, archives, images and SDKs, attached to a draft release with their checksums.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - name: The tag is the project's version
        run: |
          grep -F "version: '${GITHUB_REF_NAME#v}'," meson.build

  node:
    needs: version
    strategy:
      matrix:
        debian: ["12", "13"]
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    env:
      DEBIAN: ${{ matrix.debian }}
    steps:
      - uses: actions/checkout@v7
      - name: Build the package and the archive
        run: |
          docker run --rm --volume "$PWD:/waggle" --workdir /waggle --env "RELEASE_VERSION=${GITHUB_REF_NAME#v}" \
            --env GIT_CONFIG_COUNT=1 --env GIT_CONFIG_KEY_0=safe.directory --env GIT_CONFIG_VALUE_0=/waggle \
            "debian:$DEBIAN" ./waggle package
          mkdir dist
          for file in build/package/*.deb; do
            cp "$file" "dist/$(basename "$file" .deb)_debian$DEBIAN.deb"
          done
      # The older release's archive runs on more systems.
      - name: Try the archive on the runner's own system
        if: matrix.debian == '12'
        run: |
          cp build/package/waggle-*.tar.gz dist
          tar --extract --file dist/waggle-*.tar.gz --directory "$RUNNER_TEMP"
          "$RUNNER_TEMP/waggle/bin/waggled" --version
      - name: Build the images
        if: matrix.debian == '13'
        run: |
          version=${GITHUB_REF_NAME#v} machine=$(uname -m)
          docker build --file deploy/container/Dockerfile --build-arg "BASE=debian:$DEBIAN-slim" --tag "waggle:$version" .
          docker build --file deploy/container/Dockerfile.embedder --tag "waggle-embedder:$version" .
          docker run --rm "waggle:$version" --version
          for image in waggle waggle-embedder; do
            docker save "$image:$version" | gzip >"dist/$image-$version-image-$machine.tar.gz"
          done
        shell: bash
      - uses: actions/upload-artifact@v7
        with:
          name: node-${{ matrix.debian }}-${{ matrix.runner }}
          path: dist
          if-no-files-found: error

  sdks:
    needs: version
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: "10.0.x"
      - run: tools/sdk/package.sh
      - uses: actions/upload-artifact@v7
        with:
          name: sdks
          path: build/sdk
          if-no-files-found: error

  release:
    needs: [node, sdks]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          path: dist
          merge-multiple: true
      - name: Draft the release
        working-directory: dist
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum -- * >"$RUNNER_TEMP/SHA256SUMS"
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --verify-tag \
            --notes "See CHANGELOG.md." ./* "$RUNNER_TEMP/SHA256SUMS"
