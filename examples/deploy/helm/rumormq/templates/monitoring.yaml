{{- $name := include "rumormq.name" . }}
{{- if and .Values.serviceMonitor.enabled (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/ServiceMonitor") }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{ include "rumormq.labels" . | fromYaml | merge (deepCopy .Values.serviceMonitor.labels) | toJson }}
spec:
  selector:
    matchLabels:
      {{- include "rumormq.labels" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: http
      interval: 15s
      authorization:
        credentials: { name: {{ $name }}, key: read-token }
      # The dashboards and the alerts need these three labels.
      relabelings:
        - { targetLabel: job, replacement: rumormq }
        - { targetLabel: cluster, replacement: {{ .Release.Namespace }}/{{ $name }} }
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: node
          replacement: ${1}@${1}.{{ include "rumormq.nodes" . }}
{{- end }}
{{- if .Values.dashboards.enabled }}
{{- /* `kubectl apply` copies an object into an annotation, which has no room for all dashboards. */}}
{{- range $path, $_ := .Files.Glob "dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard-{{ base $path | trimSuffix ".json" }}
  labels: {{ include "rumormq.labels" $ | fromYaml | merge (deepCopy $.Values.dashboards.labels) | toJson }}
data:
  rumormq-{{ base $path }}: {{ $.Files.Get $path | fromJson | toJson | quote }}
{{- end }}
{{- end }}
