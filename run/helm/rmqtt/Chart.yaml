apiVersion: v2
name: rmqtt
description: A clustered MQTT broker with replicated sessions
version: 0.1.0
appVersion: 0.1.0-SNAPSHOT
# for StatefulSet ordinals that start at 1
kubeVersion: ">=1.27.0-0"
