{{/* The names of pods and of a StatefulSet's revisions have suffixes, and at most 63 characters. */}}
{{- define "rumormq.name" -}}
{{- if not (regexMatch "^[a-z][^.]*$" .Release.Name) }}{{ fail "the name of the release has to begin with a letter and have no dot, as that of a Service" }}{{ end -}}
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
  {{- if not .Values.platformAssignsUser }}
  {{- range list "runAsUser" "runAsGroup" "fsGroup" }}
  {{ . }}: {{ int ($.Values.userId | default 65532) }}
  {{- end }}
  {{- end }}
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

{{/* Is empty if the chart is rendered without a look at the cluster, as by a plain `helm template`. */}}
{{- define "rumormq.seesCluster" -}}
{{- if lookup "v1" "ConfigMap" .Release.Namespace "" }}true{{ end -}}
{{- end -}}

{{/* Sets `.secrets` and `.tls` to the data of the two Secrets. What is missing is made once, so that all templates see the same. */}}
{{- define "rumormq.secrets" -}}
{{- if not .secrets -}}
{{- $name := include "rumormq.name" . -}}
{{- $former := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict -}}
{{- if and (not $former.cookie) (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) -}}
{{- fail (printf "the Secret %s has no cookie, and pods with a new one could not join the others: restore it, or delete the StatefulSet, whose volumes stay" $name) -}}
{{- end -}}
{{- $secrets := dict -}}
{{- range list "cookie" "token" "read-token" -}}
{{- $_ := set $secrets . (get $former . | default (randAlphaNum 43 | b64enc)) -}}
{{- end -}}
{{- range .Values.users -}}
{{- $_ := set $secrets (print "password-" .) (get $former (print "password-" .) | default (randAlphaNum 32 | b64enc)) -}}
{{- end -}}
{{- $tls := (lookup "v1" "Secret" .Release.Namespace (.Values.tls.existingSecret | default (print $name "-tls"))).data -}}
{{- if not (or $tls .Values.tls.existingSecret) -}}
{{- $service := printf "%s.%s" $name .Release.Namespace -}}
{{- $names := list $name $service (print $service ".svc") (print $service ".svc." .Values.clusterDomain) -}}
{{- $addresses := list -}}
{{- range .Values.tls.dnsNames -}}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end -}}
{{- end -}}
{{- $authority := genCA (print $name " authority") 3650 -}}
{{- $certificate := genSignedCert $name $addresses $names 3650 $authority -}}
{{- $tls = dict "ca.crt" (b64enc $authority.Cert) "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key) -}}
{{- end -}}
{{- $_ := set (set . "secrets" $secrets) "tls" $tls -}}
{{- end -}}
{{- end -}}

{{/* The number of members before this release. It outlasts `replicas: 0` and `helm uninstall`, as their volumes do. */}}
{{- define "rumormq.members" -}}
{{- $name := include "rumormq.name" . -}}
{{- /* The chart of 0.1.4 has noted it in the Secret. */ -}}
{{- $noted := dig "metadata" "annotations" "rumormq/members" 0 (lookup "v1" "Secret" .Release.Namespace $name) -}}
{{- $noted = dig "metadata" "annotations" "rumormq/members" $noted (lookup "v1" "ConfigMap" .Release.Namespace $name) -}}
{{- max $noted (dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name)) -}}
{{- end -}}

{{/* With Parallel, a rollout stops a pod while another is down. Kubernetes refuses a change, so an installation keeps its policy. */}}
{{- define "rumormq.policy" -}}
{{- $present := dig "spec" "podManagementPolicy" "OrderedReady" (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "rumormq.name" .)) -}}
{{- .Values.podManagementPolicy | default $present -}}
{{- end -}}
