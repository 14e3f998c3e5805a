{{- if .Values.sql.replicas }}
{{- if not .Values.sql.rootPasswordSecretName }}
{{- fail "Set sql.rootPasswordSecretName to a Secret with the key 'password', or set sql.replicas to 0." }}
{{- end }}
{{- $sql := dict "root" . "component" "sql" "ports" (dict "mysql" 4000 "flight" 4001 "status" 10080) }}
{{- $args := list "sql-server" (printf "--pd=%s" (include "arrowraft.pdAddresses" $sql)) "--root-password-file=/run/arrowraft/root/password" }}
{{- if .Values.sql.tlsSecretName }}
{{- $args = concat $args (list "--set=tls.cert-path=/run/arrowraft/sql-tls/tls.crt" "--set=tls.key-path=/run/arrowraft/sql-tls/tls.key" "--set=tls.require-secure-transport=true") }}
{{- end }}
{{- $sql = set $sql "args" $args }}
{{- include "arrowraft.configAndBudget" $sql }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "arrowraft.metadata" $sql | nindent 2 }}
spec:
  type: {{ .Values.sql.serviceType }}
  # A Flight SQL session belongs to one server, and may use several connections.
  sessionAffinity: ClientIP
  selector:
    {{- include "arrowraft.labels" $sql | nindent 4 }}
  ports:
    - {name: mysql, port: 4000}
    - {name: flight, port: 4001}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "arrowraft.metadata" $sql | nindent 2 }}
spec:
  replicas: {{ .Values.sql.replicas }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels:
      {{- include "arrowraft.labels" $sql | nindent 6 }}
  template:
    {{- include "arrowraft.pod" $sql | trim | nindent 4 }}
{{- end }}
