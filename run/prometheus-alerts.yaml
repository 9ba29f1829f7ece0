# Prometheus alert rules: one for each kind of alarm that the broker raises, and one for a failed scrape.
# See docs/guides/monitoring.md. The dashboard and GET /api/v1/alarms show the details of an alarm.
# An alarm that reports a loss lasts only a minute, so its rule has no "for". Scrape more often than that.
groups:
  - name: rmqtt
    rules:
      - alert: RmqttScrapeFailed
        expr: up{job="rmqtt"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RMQTT at {{ $labels.instance }} cannot be scraped, so its alarms are not reported"
          runbook: docs/guides/troubleshooting.md#node

      - alert: RmqttAuthentication
        expr: rmqtt_alarms_active{kind="authentication"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RMQTT node {{ $labels.node }} cannot reach its authentication server"
          runbook: docs/guides/troubleshooting.md#authentication

      - alert: RmqttBridge
        expr: rmqtt_alarms_active{kind="bridge"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has a bridge that is down, has dead letters or has stopped a loop"
          runbook: docs/guides/troubleshooting.md#bridge

      - alert: RmqttBusy
        expr: rmqtt_alarms_active{kind="busy"} > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} is overloaded or has a stuck event loop"
          runbook: docs/guides/troubleshooting.md#busy

      - alert: RmqttCertificate
        expr: rmqtt_alarms_active{kind="certificate"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has a certificate that expires soon or cannot be reloaded, or an outdated CRL"
          runbook: docs/guides/troubleshooting.md#certificate

      - alert: RmqttClock
        expr: rmqtt_alarms_active{kind="clock"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} sees another node's clock differ by 2 s or more"
          runbook: docs/guides/troubleshooting.md#clock

      - alert: RmqttCluster
        expr: rmqtt_alarms_active{kind="cluster"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RMQTT node {{ $labels.node }} is not a working member of its cluster"
          runbook: docs/guides/troubleshooting.md#cluster

      - alert: RmqttConfiguration
        expr: rmqtt_alarms_active{kind="configuration"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has a configuration that is rejected, ignored or differs from another node"
          runbook: docs/guides/troubleshooting.md#configuration

      - alert: RmqttCopies
        expr: rmqtt_alarms_active{kind="copies"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RMQTT node {{ $labels.node }} sees sessions that lack replicas"
          runbook: docs/guides/troubleshooting.md#copies

      - alert: RmqttDisk
        expr: rmqtt_alarms_active{kind="disk"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} reports a stalled, slow or nearly full disk"
          runbook: docs/guides/troubleshooting.md#disk

      - alert: RmqttDrops
        expr: rmqtt_alarms_active{kind="drops"} > 0
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has dropped messages"
          runbook: docs/guides/troubleshooting.md#drops

      - alert: RmqttListeners
        expr: rmqtt_alarms_active{kind="listeners"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RMQTT node {{ $labels.node }} refuses new clients"
          runbook: docs/guides/troubleshooting.md#listeners

      - alert: RmqttMemory
        expr: rmqtt_alarms_active{kind="memory"} > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} is short of heap"
          runbook: docs/guides/troubleshooting.md#memory

      - alert: RmqttNode
        expr: rmqtt_alarms_active{kind="node"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RMQTT node {{ $labels.node }} cannot reach another node"
          runbook: docs/guides/troubleshooting.md#node

      - alert: RmqttPlugin
        expr: rmqtt_alarms_active{kind="plugin"} > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has a plug-in that failed to start"
          runbook: docs/guides/troubleshooting.md#plugin

      - alert: RmqttQueue
        expr: rmqtt_alarms_active{kind="queue"} > 0
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has a work queue that is full, drops messages, lacks consumers, has dead letters or is not configured"
          runbook: docs/guides/troubleshooting.md#queue

      - alert: RmqttQuota
        expr: rmqtt_alarms_active{kind="quota"} > 0
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has dropped messages at a tenant's quota"
          runbook: docs/guides/troubleshooting.md#quota

      - alert: RmqttRetained
        expr: rmqtt_alarms_active{kind="retained"} > 0
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has refused or lost retained messages, or cannot serve them"
          runbook: docs/guides/troubleshooting.md#retained

      - alert: RmqttSecurity
        expr: rmqtt_alarms_active{kind="security"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RMQTT node {{ $labels.node }} has a security plug-in that is stopped or missing"
          runbook: docs/guides/troubleshooting.md#security

      - alert: RmqttSpace
        expr: rmqtt_alarms_active{kind="space"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} has a store that is filling up, and will refuse its largest owners"
          runbook: docs/guides/troubleshooting.md#space

      - alert: RmqttStorage
        expr: rmqtt_alarms_active{kind="storage"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RMQTT node {{ $labels.node }} cannot persist sessions"
          runbook: docs/guides/troubleshooting.md#storage

      - alert: RmqttUpdate
        expr: rmqtt_alarms_active{kind="update"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "RMQTT node {{ $labels.node }} finalizes its update within an hour"
          runbook: docs/guides/troubleshooting.md#update
