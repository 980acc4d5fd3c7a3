apiVersion: v2
name: rumormq
description: A masterless MQTT broker cluster
version: 0.1.4
appVersion: 0.1.4
kubeVersion: ">=1.27.0-0"
