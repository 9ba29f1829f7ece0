name: Server tests
on:
  push:
    branches: [main]
    paths: &paths
      - .ci/server*
      - .github/workflows/**
      - cnf/pom.xml
      - extensions/bridge/org.rmqtt.bridge/**
      - extensions/bridge/org.rmqtt.bridge.pulsar/**
      - extensions/bridge/org.rmqtt.bridge.reductstore/**
      - org.rmqtt.cluster.raft/**/discovery/**
      - testing/org.rmqtt.itest/**/bridge/**
      - testing/org.rmqtt.itest/**/deploy/**
      - testing/org.rmqtt.itest/**/fixture/**
      - testing/org.rmqtt.itest/**/servers/**
      - run/entrypoint
      - run/helm/**
      - run/kubernetes.yaml
  pull_request:
    paths: *paths
permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/script.yml
    with: {script: server-tests}
