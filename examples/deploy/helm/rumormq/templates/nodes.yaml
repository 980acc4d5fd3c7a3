{{- $name := include "rumormq.name" . }}
{{- $nodes := include "rumormq.nodes" . }}
{{- include "rumormq.secrets" . }}
{{- /* Gossip's digest has 48 KiB. In a rolling update it names each node twice, in up to 53 bytes beside the name. */}}
{{- $most := div 49152 (mul 2 (add 53 (len (printf "%s-499@%s-499.%s" $name $name $nodes)))) }}
{{- if gt (int .Values.replicas) (int $most) }}
{{- fail (printf "with this release's name and namespace, a rolling update has room for %d nodes: shorten them" $most) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "rumormq.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    rumormq/members: {{ int .Values.replicas | default (include "rumormq.members" .) | quote }}
data:
  rumormq.toml: {{ toJson .Values.config }}
  acl: {{ toJson .Values.acl }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "rumormq.labels" . | nindent 4 }}
spec:
  # Only one node stops at a time, because each has to hand over its sessions first.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "rumormq.labels" . | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "rumormq.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ int .Values.replicas }}
  podManagementPolicy: {{ include "rumormq.policy" . }}
  selector:
    matchLabels: {{- include "rumormq.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "rumormq.labels" . | nindent 8 }}
      # A change of these restarts the pods, one after the other.
      {{- $inUse := ternary .secrets dict (eq (include "rumormq.seesCluster" .) "true") }}
      annotations: { checksum/files: {{ list $inUse .Values.acl .Values.config | toJson | sha256sum | quote }} }
    spec:
      {{- include "rumormq.pod" . | nindent 6 }}
      # A node that stops first waits until all that it has is in two other places, or in its volume and one other.
      terminationGracePeriodSeconds: 300
      # The scheduler ignores all spread constraints on a machine that lacks the label of one, so machines have an affinity.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "rumormq.labels" . | nindent 14 }}
      {{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "rumormq.labels" . | fromYaml)) }}
      affinity:
        podAntiAffinity:
          {{- if .Values.requireOwnMachine }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $apart }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ toJson $apart }} }]
          {{- end }}
      containers:
        - name: rumormq
          {{- include "rumormq.container" . | nindent 10 }}
          args:
            - run
            - --node=$(POD_NAME)@$(POD_NAME).{{ $nodes }}
            - --join={{ $nodes }}:7883
            - --cluster=[$(POD_IP)]:7883
            - --mqtts=[::]:8883
            - --wss=[::]:8084
            - --http=[::]:18083
            {{- if .Values.service.plainMqtt }}
            - --mqtt=[::]:1883
            {{- end }}
            # When the node starts, its DNS record may not exist yet, but its address does.
            - --advertise-cluster=[$(POD_IP)]:7883
            - --advertise-http=[$(POD_IP)]:18083
            - --data-dir=/var/lib/rumormq/data
            - --config=/run/rumormq/files/rumormq.toml
            {{- if .Values.acl }}
            - --acl-file=/run/rumormq/files/acl
            {{- end }}
            - --cookie-file=/run/rumormq/secrets/cookie
            - --password-file=/run/rumormq/secrets/users
            - --http-read-token-file=/run/rumormq/secrets/read-token
            - --tls-certificate-file=/run/rumormq/tls/tls.crt
            - --tls-key-file=/run/rumormq/tls/tls.key
            - --log-format=json
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: RUMORMQ_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            # Commands in `kubectl exec` read it, too.
            - { name: RUMORMQ_HTTP_TOKEN_FILE, value: /run/rumormq/secrets/token }
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - { name: mqtts, containerPort: 8883 }
            - { name: wss, containerPort: 8084 }
            - { name: cluster, containerPort: 7883 }
            - { name: http, containerPort: 18083 }
          # A node answers when it has read its data directory, which may take long.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 1
            failureThreshold: 3600
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            failureThreshold: 1
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/rumormq }
            - { name: files, mountPath: /run/rumormq/files, readOnly: true }
            - { name: secrets, mountPath: /run/rumormq/secrets, readOnly: true }
            - { name: tls, mountPath: /run/rumormq/tls, readOnly: true }
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        - { name: files, configMap: { name: {{ $name }} } }
        - name: secrets
          secret:
            secretName: {{ $name }}
            defaultMode: 0440
            items:
              {{- range list "cookie" "token" "read-token" "users" }}
              - { key: {{ . }}, path: {{ . }} }
              {{- end }}
        - name: tls
          secret:
            secretName: {{ .Values.tls.existingSecret | default (print $name "-tls") }}
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.volume.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.volume.size }} }
