apiVersion: v2
name: rumormq
description: A masterless MQTT broker cluster
version: 0.2.0
appVersion: 0.2.0
kubeVersion: ">=1.27.0-0"
