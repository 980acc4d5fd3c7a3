# A cluster of three nodes. Create the Secret with the cookie first, see README.md.
apiVersion: v1
kind: Service
metadata:
  name: rumormq
  labels: { app: rumormq }
spec:
  # One name for all nodes, which they use as the seed. It includes nodes that are not ready yet.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: rumormq }
  ports:
    - { name: cluster, port: 7883, protocol: TCP }
    - { name: gossip, port: 7883, protocol: UDP }
    - { name: http, port: 18083, protocol: TCP }
---
apiVersion: v1
kind: Service
metadata:
  name: mqtt
  labels: { app: rumormq }
spec:
  # The nodes that are ready, for clients. Use `type: LoadBalancer` for clients outside of the cluster.
  selector: { app: rumormq }
  ports:
    - { name: mqtt, port: 1883, protocol: TCP }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rumormq
spec:
  # Only one node stops at a time, because each has to hand over its sessions first.
  maxUnavailable: 1
  selector:
    matchLabels: { app: rumormq }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rumormq
  labels: { app: rumormq }
spec:
  serviceName: rumormq
  replicas: 3
  # Seeds answer each other, so none has to wait for another to be ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: rumormq }
  template:
    metadata:
      labels: { app: rumormq }
    spec:
      # A node that stops first waits until all that it has is in two other places, or in its volume and one other.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise, every start gives the group access to the data directory again.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: rumormq }
      containers:
        - name: rumormq
          # Put your registry before it. With the tag `latest`, every start of a pod could bring another version.
          image: rumormq:0.2.0
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --node=$(POD_NAME)@$(POD_NAME).rumormq.$(POD_NAMESPACE).svc.cluster.local
            - --join=rumormq.$(POD_NAMESPACE).svc.cluster.local:7883
            - --cluster=[$(POD_IP)]:7883
            - --mqtt=[::]:1883
            - --http=[::]:18083
            # When the node starts, its DNS record may not exist yet, but its address does.
            - --advertise-cluster=[$(POD_IP)]:7883
            - --advertise-mqtt=[$(POD_IP)]:1883
            - --advertise-http=[$(POD_IP)]:18083
            - --data-dir=/var/lib/rumormq/data
            - --cookie-file=/run/secrets/rumormq/cookie
            # With this empty file, only the users of `rumormq users add` may connect.
            - --password-file=/dev/null
            - --log-format=json
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          ports:
            - { name: mqtt, containerPort: 1883 }
            - { name: cluster, containerPort: 7883 }
            - { name: gossip, containerPort: 7883, protocol: UDP }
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
          # This fails while the node is drained, so that the Service sends it no new clients.
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            failureThreshold: 1
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/rumormq }
            - { name: cookie, mountPath: /run/secrets/rumormq, readOnly: true }
      volumes:
        - name: cookie
          secret:
            secretName: rumormq-cookie
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
