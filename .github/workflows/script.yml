name: Run a script of .ci
on:
  workflow_call:
    inputs:
      script: {type: string, required: true}
      minutes: {type: number, default: 150}
permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    # Debian with cargo. The tests create network namespaces and mount small file systems.
    container: {image: "rust:bookworm", options: --privileged --init}
    steps:
      # .ci/soak builds earlier commits, and the scripts run git as another user than the owner of the checkout.
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: actions/setup-node@v5
        with: {node-version: 26}
      - uses: actions/setup-python@v6
        with: {python-version-file: .python-version}
      - uses: actions/setup-go@v6
        with: {go-version: "1.27"}
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - run: .ci/${{ inputs.script }}
