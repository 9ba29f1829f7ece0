name: Server tests
on:
  push:
    branches: [main]
    paths: &paths
      - .ci/server*
      - .github/workflows/**
      - cnf/pom.xml
      - org.rmqtt.bridge/**
      - org.rmqtt.bridge.pulsar/**
      - org.rmqtt.bridge.reductstore/**
      - org.rmqtt.cluster.raft/**/discovery/**
      - org.rmqtt.itest/**/bridge/**
      - org.rmqtt.itest/**/deploy/**
      - org.rmqtt.itest/**/fixture/**
      - org.rmqtt.itest/**/servers/**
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
    with: {script: server-tests, java: 17}
