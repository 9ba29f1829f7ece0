name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # Debian with cargo. The tests create network namespaces and mount small file systems.
    container: {image: "rust:bookworm", options: --privileged --init}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {script: run, java: 17}
          - {script: run, java: 25}
          - {script: platforms, java: 25}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "${{ matrix.java }}", cache: maven}
      - uses: actions/setup-node@v5
        with: {node-version: 20}
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - run: .ci/${{ matrix.script }}

  start:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: windows-latest, script: run/rmqttd.cmd}
          - {os: macos-latest, script: run/rmqttd}
          - {os: ubuntu-24.04-arm, script: run/rmqttd}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 17, cache: maven}
      - name: Build, start and stop
        shell: bash
        run: |
          ${{ matrix.script }} --version
          ${{ matrix.script }} &
          curl --fail --retry 60 --retry-delay 2 --retry-all-errors http://127.0.0.1:6060/api/v1/health/ready
          until [ -f data/1/shell ]; do sleep 1; done
          ${{ matrix.script }} stop
          wait $!
