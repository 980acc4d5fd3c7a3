apiVersion: v2
name: rumormq
description: A masterless MQTT broker cluster
version: 0.1.2
appVersion: 0.1.2
kubeVersion: ">=1.27.0-0"
