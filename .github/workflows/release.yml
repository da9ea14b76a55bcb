# A tag vVERSION builds the packages and the image, tests them, pushes the image and drafts a release.
# It needs the secret EZ_SIGNING_KEY, a private SSH key, and the variable EZ_MAINTAINER, "Name <address>".
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: debian:12
      options: --privileged # the tests make sandboxes and root file systems
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends busybox ca-certificates git make npm python3-venv
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Build
        env:
          KEY: ${{ secrets.EZ_SIGNING_KEY }}
          EZ_MAINTAINER: ${{ vars.EZ_MAINTAINER }}
        run: |
          test "$GITHUB_REF_NAME" = "v$(cat VERSION)" || { echo "The tag has to be v$(cat VERSION)."; exit 1; }
          : "${KEY:?set the secret EZ_SIGNING_KEY}" "${EZ_MAINTAINER:?set the variable EZ_MAINTAINER}"
          git config --global --add safe.directory "$PWD"
          key=$(mktemp)
          trap 'rm "$key"' EXIT
          printf '%s\n' "$KEY" > "$key"
          unset KEY
          EZ_SIGNING_KEY=$key SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) make package
      - name: Test
        working-directory: tests/e2e
        run: EZ_BINARY=$GITHUB_WORKSPACE/build/package/bin/ez EZ_PACKAGES=build/packages python3 -B -m unittest test_packages.Packages
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: build/packages
          if-no-files-found: error
  publish:
    needs: packages
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: build/packages
      - name: Push the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$(cat VERSION)
          docker build -t "$image" -f deploy/container/Containerfile build/packages
          docker run --rm "$image" version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker push "$image"
      - name: Draft the release
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes build/packages/*
