{{- /*
The Secrets are hooks, because a rollback restores all that a release has, and would bring back a replaced token or password.
Helm deletes a hook before it makes it again, so a Secret is rendered only if it has to change.
Without a look at the cluster, each rendering has new values. The Secrets are then immutable, so that these cannot replace those in use.
*/}}
{{- define "rumormq.secret" -}}
{{- $seesCluster := include "rumormq.seesCluster" .root -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
  labels: {{- include "rumormq.labels" .root | nindent 4 }}
  annotations:
    # It stays after `helm uninstall`, as the volumes do.
    helm.sh/resource-policy: keep
    {{- with .checksum }}
    rumormq/checksum: {{ quote . }}
    {{- end }}
    {{- if $seesCluster }}
    helm.sh/hook: pre-install,pre-upgrade
    {{- end }}
type: {{ .type }}
{{- if not $seesCluster }}
immutable: true
{{- end }}
data: {{- toYaml .data | nindent 2 }}
{{- end }}

{{- $name := include "rumormq.name" . }}
{{- include "rumormq.secrets" . }}
{{- $checksum := toJson .secrets | sha256sum }}
{{- $present := lookup "v1" "Secret" .Release.Namespace $name }}
{{- $isWhole := eq (len (dig "data" dict $present)) (add1 (len .secrets)) }}
{{- if not (and $isWhole (eq $checksum (dig "metadata" "annotations" "rumormq/checksum" "" $present))) }}
{{- $users := "" }}
{{- range .Values.users }}
{{- $users = print $users (htpasswd . (get $.secrets (print "password-" .) | b64dec)) "\n" }}
{{- end }}
{{- $data := merge (dict "users" (b64enc $users)) .secrets }}
---
{{ include "rumormq.secret" (dict "root" . "name" $name "type" "Opaque" "checksum" $checksum "data" $data) }}
{{- end }}
{{- if not (or .Values.tls.existingSecret (lookup "v1" "Secret" .Release.Namespace (print $name "-tls")).data) }}
---
{{ include "rumormq.secret" (dict "root" . "name" (print $name "-tls") "type" "kubernetes.io/tls" "data" .tls) }}
{{- end }}
