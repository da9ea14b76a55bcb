# A tag vVERSION builds the packages for x86-64 and arm64, tests each on its processor, pushes the x86-64 image and drafts a release.
# It needs the secret EZ_SIGNING_KEY, a private SSH key, and the variable EZ_MAINTAINER, "Name <address>".
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  build:
    strategy:
      matrix:
        include:
          - {arch: amd64, packages: build/packages, binary: build/package/bin/ez}
          - {arch: arm64, packages: build/packages-arm64, binary: build/arm64/bin/ez}
    runs-on: ubuntu-24.04 # arm64 is cross-compiled, as in `make soak`
    timeout-minutes: 240
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates dpkg-dev git make
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none, generate-run-shell: false}
      - run: scripts/toolchain "$RUNNER_TEMP/toolchain" && echo "$RUNNER_TEMP/toolchain/bin" >> "$GITHUB_PATH"
      - name: Build
        env:
          HAS_KEY: ${{ secrets.EZ_SIGNING_KEY != '' }}
          EZ_MAINTAINER: ${{ vars.EZ_MAINTAINER }}
        run: |
          test "$GITHUB_REF_NAME" = "v$(cat VERSION)" || { echo "The tag has to be v$(cat VERSION)."; exit 1; }
          test "$HAS_KEY" = true || { echo "Set the secret EZ_SIGNING_KEY."; exit 1; }
          : "${EZ_MAINTAINER:?set the variable EZ_MAINTAINER}"
          git config --global --add safe.directory "$PWD"
          SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) make package ARCH=${{ matrix.arch }}
          mkdir build/artifact
          mv ${{ matrix.packages }} build/artifact/packages
          mv ${{ matrix.binary }} build/artifact/ez
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.arch }}
          path: build/artifact
          if-no-files-found: error
  test:
    needs: build
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    container:
      image: debian:12
      options: --privileged # the tests make sandboxes and root file systems
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends busybox ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: ${{ matrix.arch }}
          path: build
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none, generate-run-shell: false}
      - run: scripts/toolchain "$RUNNER_TEMP/toolchain" && echo "$RUNNER_TEMP/toolchain/bin" >> "$GITHUB_PATH"
      - run: scripts/setup && chmod +x build/ez
      - name: Test
        working-directory: tests/e2e
        run: EZ_BINARY=$GITHUB_WORKSPACE/build/ez EZ_PACKAGES=build/packages python3 -B -m unittest test_packages.Packages
  publish:
    needs: test
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          path: build
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none, generate-run-shell: false}
      - run: scripts/toolchain "$RUNNER_TEMP/toolchain" && echo "$RUNNER_TEMP/toolchain/bin" >> "$GITHUB_PATH"
      - name: Sign the packages of both processors
        env:
          KEY: ${{ secrets.EZ_SIGNING_KEY }}
        run: |
          key=$(mktemp)
          trap 'rm "$key"' EXIT
          printf '%s\n' "$KEY" > "$key"
          unset KEY
          EZ_SIGNING_KEY=$key scripts/package --join build/amd64/packages build/arm64/packages --out build/packages-all
      - name: Push the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$(cat VERSION)
          docker build -t "$image" -f deploy/container/Containerfile build/amd64/packages
          docker run --rm "$image" version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker push "$image"
      - name: Draft the release
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes build/packages-all/*
