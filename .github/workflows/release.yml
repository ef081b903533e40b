name: Release
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write # the release on GitHub
      packages: write # the image and the charts
      id-token: write # signatures without keys
      attestations: write
    env:
      VERSION: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0 # release notes need the last tag
          persist-credentials: false
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with:
          go-version: "1.27" # go.mod would select 1.27.0, without the security fixes
          check-latest: true
          cache: false # other workflows can write to the cache
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
      - uses: sigstore/cosign-installer@faadad0cce49287aee09b3a48701e75088a2c6ad # v4.0.0
        with:
          cosign-release: v3.0.4
      - run: make vuln
      - run: make release
      - run: go test -tags release -run TestNpm ./test/release
        env:
          PLATFORMS: linux/amd64 linux/arm64 darwin/amd64 darwin/arm64
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-checksums: bin/release/checksums.txt
      - name: Sign the files, and publish the image and the charts
        run: |
          echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          hack/publish.sh
        env:
          GH_TOKEN: ${{ github.token }}
      - name: Publish the files
        run: |
          mv bin/release/notes.md .
          gh release view "$VERSION" || gh release create "$VERSION" --verify-tag --prerelease=${{ contains(github.ref_name, '-') }} \
            --notes-file notes.md bin/release/*
        env:
          GH_TOKEN: ${{ github.token }}
      - name: Publish the npm packages
        run: hack/npm-publish.sh "${VERSION#v}" bin/release --provenance
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }} # only used until npm trusts this workflow

  # PyPI trusts only this job, which runs none of the build's dependencies.
  pypi:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: pypi
    permissions:
      contents: read
      id-token: write # trusted publishing
    steps:
      - run: gh release download "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --pattern 'starling_backend-*' --dir dist
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: pypa/gh-action-pypi-publish@dc37677b2e1c63e2034f94d8a5b11f265b73ba33 # v1.14.2
        with:
          skip-existing: true # so that you can run it again after a failure
