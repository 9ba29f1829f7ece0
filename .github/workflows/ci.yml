name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        script: [run, platforms]
    uses: ./.github/workflows/script.yml
    with:
      script: ${{ matrix.script }}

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
        with: {distribution: temurin, java-version: 25, cache: maven}
      - name: Build, start and stop
        shell: bash
        run: |
          ${{ matrix.script }} --version
          ${{ matrix.script }} &
          curl --fail --retry 60 --retry-delay 2 --retry-all-errors http://127.0.0.1:6060/api/v1/health/ready
          until [ -f data/1/shell ]; do sleep 1; done
          ${{ matrix.script }} stop
          wait $!
