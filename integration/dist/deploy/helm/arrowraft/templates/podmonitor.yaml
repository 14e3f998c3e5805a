{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ toJson .Values.podMonitor.labels }}
spec:
  # The alerting rules expect the job name arrowraft.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: arrowraft
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
  podMetricsEndpoints:
    {{- range list "api" "status" }}
    - port: {{ . }}
      interval: 15s
      {{- if $.Values.tls.secretName }}
      scheme: https
      tlsConfig: {{ toJson $.Values.podMonitor.tlsConfig }}
      {{- end }}
    {{- end }}
{{- end }}
