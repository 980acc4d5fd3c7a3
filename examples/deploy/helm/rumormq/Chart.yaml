apiVersion: v2
name: rumormq
description: A masterless MQTT broker cluster
version: 0.1.3
appVersion: 0.1.3
kubeVersion: ">=1.27.0-0"
