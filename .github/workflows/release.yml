name: Release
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
          - {os: ubuntu-24.04, arch: amd64}
          - {os: ubuntu-24.04-arm, arch: arm64}
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25, cache: maven}
      - run: run/release
      - name: Check that the tag is the version
        run: test -f "run/target/release/rmqtt-${GITHUB_REF_NAME#v}.tar.gz"
      - name: Build and run the image
        run: |
          docker build -f run/Dockerfile --build-arg TARGETARCH=${{ matrix.arch }} -t rmqtt run/target/release
          docker run --detach --read-only --name rmqtt rmqtt
          timeout 120 sh -c 'until docker exec rmqtt bash /opt/rmqtt/deploy/healthcheck; do sleep 1; done'
          docker save rmqtt | gzip > "run/target/release/rmqtt-${GITHUB_REF_NAME#v}-image-${{ matrix.arch }}.tar.gz"
      - uses: actions/upload-artifact@v4
        with: {name: "${{ matrix.arch }}", path: run/target/release}

  advisories:
    uses: ./.github/workflows/advisories.yml

  draft:
    needs: [build, advisories]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cp arm64/*-arm64.tar.gz amd64
          cd amd64
          sha256sum rmqtt* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --notes "See CHANGELOG.md." ./*
