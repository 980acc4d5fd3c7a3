# Lower it by one at a time, and with `helm upgrade`.
replicas: 3

image:
  # Put your registry before it.
  repository: rumormq
  # The default is the chart's version of the program.
  tag: ""
  # For example [{ name: registry }].
  pullSecrets: []

# Each user gets a random password, which an upgrade keeps.
users: [app]
# The text of an ACL file. Without one, every user may use every topic.
acl: ""
# The text of a node's rumormq.toml, for all further settings.
config: ""

tls:
  # A Secret of the type kubernetes.io/tls. Without one, the chart makes an authority and a certificate for ten years.
  existingSecret: ""
  # Further names and IP addresses for that certificate. It is made once.
  dnsNames: []

service:
  type: ClusterIP
  annotations: {}
  # Also offer MQTT without TLS, on port 1883. Passwords then cross the network in clear.
  plainMqtt: false

# Kubernetes refuses a change of these. Enlarge the volume claims themselves.
volume:
  size: 10Gi
  storageClass: ""

resources:
  requests: { cpu: 500m, memory: 512Mi }
  limits: { memory: 4Gi }
# Those of the Job that forgets a node after `replicas` is lowered.
forgetResources:
  requests: { cpu: 50m, memory: 64Mi }
  limits: { cpu: 200m, memory: 128Mi }
nodeSelector: {}
tolerations: []
# Never put two pods on one machine. Otherwise the scheduler only avoids it.
requireOwnMachine: false
# OrderedReady or Parallel. The default is that of the installation, and OrderedReady for a new one.
podManagementPolicy: ""
clusterDomain: cluster.local

# The user and group of the pods.
userId: 65532
# Name no user and group, as OpenShift demands.
platformAssignsUser: false

# Further entries for the nodes' container and pod, in the form of Kubernetes: the password of a sink, or the files of a bridge.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# It is made if the cluster has the Prometheus Operator.
serviceMonitor:
  enabled: true
  labels: {}

# ConfigMaps for Grafana's sidecar.
dashboards:
  enabled: true
  labels: { grafana_dashboard: "1" }
