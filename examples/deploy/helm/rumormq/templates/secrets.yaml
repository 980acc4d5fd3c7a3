{{- $name := include "rumormq.name" . }}
{{- $former := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "rumormq.labels" . | nindent 4 }}
  # It stays after `helm uninstall`, as the volumes do.
  annotations: { helm.sh/resource-policy: keep }
data:
  {{- range list "cookie" "token" "read-token" }}
  {{ . }}: {{ get $former . | default (randAlphaNum 43 | b64enc) }}
  {{- end }}
  {{- $users := "" }}
  {{- range .Values.users }}
  {{- if not (regexMatch "^[-._a-zA-Z0-9]+$" (toString .)) }}{{ fail "the name of a user has only letters, digits, -, _ and ." }}{{ end }}
  {{- $password := get $former (print "password-" .) | b64dec | default (randAlphaNum 32) }}
  {{- $users = print $users (htpasswd (toString .) $password) "\n" }}
  password-{{ . }}: {{ b64enc $password }}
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
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (print $name "-tls")).data }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  {{- $service := printf "%s.%s" $name .Release.Namespace }}
  {{- $names := concat (list $name $service (print $service ".svc") (print $service ".svc." .Values.clusterDomain)) .Values.tls.dnsNames }}
  {{- $authority := genCA (print $name " authority") 3650 }}
  {{- $certificate := genSignedCert $name nil $names 3650 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
