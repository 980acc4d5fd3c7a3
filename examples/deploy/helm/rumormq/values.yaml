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
nodeSelector: {}
tolerations: []
clusterDomain: cluster.local

# It is made if the cluster has the Prometheus Operator.
serviceMonitor:
  enabled: true
  labels: {}

# ConfigMaps for Grafana's sidecar.
dashboards:
  enabled: true
  labels: { grafana_dashboard: "1" }
