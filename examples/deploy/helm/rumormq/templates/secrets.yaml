{{- $name := include "rumormq.name" . }}
{{- include "rumormq.secrets" . }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "rumormq.labels" . | nindent 4 }}
  annotations:
    # It stays after `helm uninstall`, as the volumes do.
    helm.sh/resource-policy: keep
    rumormq/members: {{ int .Values.replicas | default (include "rumormq.members" .) | quote }}
data:
  {{- toYaml .secrets | nindent 2 }}
  {{- $users := "" }}
  {{- range .Values.users }}
  {{- $users = print $users (htpasswd . (get $.secrets (print "password-" .) | b64dec)) "\n" }}
  {{- end }}
  users: {{ b64enc $users | quote }}
{{- if not .Values.tls.existingSecret }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-tls
  labels: {{- include "rumormq.labels" . | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
data: {{- toYaml .tls | nindent 2 }}
{{- end }}
