name: Advisories
on:
  schedule:
    - cron: "43 4 * * *"
  pull_request:
    paths: ["**/pom.xml"]
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25, cache: maven}
      - run: ./mvnw -B -T1 -DskipTests -Psbom package
      - name: Scan the dependencies
        uses: anchore/scan-action@v6
        with: {sbom: target/bom.json, severity-cutoff: medium, output-format: table}
      - name: Scan the bundles, for libraries that other libraries embed
        if: ${{ !cancelled() }}
        uses: anchore/scan-action@v6
        with: {path: run/target/export, severity-cutoff: medium, output-format: table}
