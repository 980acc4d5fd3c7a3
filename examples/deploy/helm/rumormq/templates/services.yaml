{{- $name := include "rumormq.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels:
    {{- include "rumormq.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  # One name for all nodes, which they use as the seed. It includes nodes that are not ready yet.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "rumormq.labels" . | nindent 4 }}
  ports:
    - { name: cluster, port: 7883, protocol: TCP }
    - { name: http, port: 18083, protocol: TCP }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "rumormq.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "rumormq.labels" . | nindent 4 }}
  ports:
    - { name: mqtts, port: 8883, protocol: TCP }
    - { name: wss, port: 8084, protocol: TCP }
    {{- if .Values.service.plainMqtt }}
    - { name: mqtt, port: 1883, protocol: TCP }
    {{- end }}
