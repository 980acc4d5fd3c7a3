{{- $name := include "rumormq.name" . }}
{{- $nodes := include "rumormq.nodes" . }}
{{- $replicas := int .Values.replicas }}
{{- $former := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) | int }}
{{- if and (gt $replicas 0) (lt $replicas $former) }}
{{- if lt (add1 $replicas) $former }}
{{- fail (printf "there are %d replicas: lower them by one at a time, because a node and its keeper must not go together" $former) }}
{{- end }}
# The pod that goes only stops. This has its keeper take over its sessions at once, and the others drop it.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-forget
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # The node that it asks may restart meanwhile.
  backoffLimit: 20
  template:
    spec:
      {{- include "rumormq.pod" . | nindent 6 }}
      restartPolicy: OnFailure
      containers:
        - name: forget
          {{- include "rumormq.container" . | nindent 10 }}
          args: [
            forget, "{{ $name }}-{{ $replicas }}@{{ $name }}-{{ $replicas }}.{{ $nodes }}", --wait,
            "--http=http://{{ $name }}-0.{{ $nodes }}:18083", --http-token-file=/run/rumormq/secrets/token]
          volumeMounts:
            - { name: secrets, mountPath: /run/rumormq/secrets, readOnly: true }
      volumes:
        - name: secrets
          secret:
            secretName: {{ $name }}
            defaultMode: 0440
            items: [{ key: token, path: token }]
{{- end }}
