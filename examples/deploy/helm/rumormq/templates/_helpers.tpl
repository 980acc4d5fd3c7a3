{{/* The names of pods and of a StatefulSet's revisions have suffixes, and at most 63 characters. */}}
{{- define "rumormq.name" -}}
{{- ternary .Release.Name (printf "%s-rumormq" .Release.Name) (contains "rumormq" .Release.Name) | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{/* The name of all nodes in DNS. */}}
{{- define "rumormq.nodes" -}}
{{ include "rumormq.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "rumormq.labels" -}}
app.kubernetes.io/name: rumormq
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "rumormq.pod" -}}
automountServiceAccountToken: false
# The variables for a Service called rumormq would look like settings.
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  # Otherwise, every start gives the group access to the data directory again.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- end -}}

{{- define "rumormq.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end -}}
