{{- $name := include "rumormq.name" . }}
{{- $nodes := include "rumormq.nodes" . }}
{{- $replicas := int .Values.replicas }}
{{- $members := int (include "rumormq.members" .) }}
{{- if gt $replicas 0 }}
{{- if lt (add1 $replicas) $members }}
{{- fail (printf "the cluster has %d members: lower the replicas by one at a time, because a node and its keeper must not go together" $members) }}
{{- end }}
{{- if lt $replicas $members }}
{{- /* A Job for a pod that never was need not succeed. A full quota may have no room for it. */}}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-%d" $name $members) }}
{{- range (lookup "batch/v1" "Job" .Release.Namespace "").items }}
{{- $matters := or $claim (eq (dig "metadata" "annotations" "rumormq/scales-down" "" .) "true") }}
{{- if and $matters (hasPrefix (print $name "-forget-") .metadata.name) (not (dig "status" "succeeded" 0 .)) }}
{{- fail (printf "the Job %s has not succeeded: wait for it before you lower the replicas" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
# A pod that goes only stops. This has its keeper take over its sessions at once, and the others drop it. If there was no such
# pod, it does nothing. It is no hook, because a hook would go on after a rollback has brought the pod back.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, and `helm template` always has the revision 1.
  name: {{ $name }}-forget-{{ list .Release.Revision .Chart.Version .Values | toJson | sha256sum | trunc 10 }}
  annotations: { rumormq/scales-down: {{ lt $replicas $members | quote }} }
spec:
  # The node that it asks may not have started, or restart meanwhile. So it tries until it succeeds, and is deleted then.
  backoffLimit: 2147483647
  ttlSecondsAfterFinished: 60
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
          resources: {{ toJson .Values.forgetResources }}
          volumeMounts:
            - { name: secrets, mountPath: /run/rumormq/secrets, readOnly: true }
      volumes:
        - name: secrets
          secret:
            secretName: {{ $name }}
            defaultMode: 0440
            items: [{ key: token, path: token }]
{{- end }}
