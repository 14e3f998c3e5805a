apiVersion: 1
providers:
  - name: arrowraft
    type: file
    options:
      path: /etc/grafana/dashboards
