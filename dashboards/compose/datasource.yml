# The data source of the Grafana in compose.yml. Your own Grafana does not need it: its dashboards offer all Prometheus sources.
apiVersion: 1
datasources:
  - name: Prometheus
    uid: rumormq-prometheus
    type: prometheus
    access: proxy
    url: http://prometheus:9090
    isDefault: true
    editable: true
    jsonData:
      httpMethod: POST
      # The same as in prometheus.yml. A rate needs at least four of these intervals.
      timeInterval: 5s
