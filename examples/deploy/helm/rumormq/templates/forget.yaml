{{- $name := include "rumormq.name" . }}
{{- $nodes := include "rumormq.nodes" . }}
{{- $replicas := int .Values.replicas }}
{{- $members := int (include "rumormq.members" .) }}
{{- if gt $replicas 0 }}
{{- if lt (add1 $replicas) $members }}
{{- fail (printf "the cluster has %d members: lower the replicas by one at a time, because a node and its keeper must not go together" $members) }}
{{- end }}
{{- if lt $replicas $members }}
{{- range (lookup "batch/v1" "Job" .Release.Namespace "").items }}
{{- if and (hasPrefix (print $name "-forget-") .metadata.name) (not (dig "status" "succeeded" 0 .)) }}
{{- fail (printf "the Job %s has not succeeded: wait for it before you lower the replicas" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
# A pod that goes only stops. This has its keeper take over its sessions at once, and the others drop it. If there was no such
# pod, it does nothing. It is no hook, because a hook would go on after a rollback has brought the pod back.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-forget-{{ .Release.Revision }}
spec:
  # The node that it asks may not have started, or restart meanwhile.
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
