{{/* The resources of the placement driver or the stores. Takes the same dict as "arrowraft.pod". */}}
{{- define "arrowraft.nodes" -}}
{{- $own := get .root.Values .component }}
{{- include "arrowraft.configAndBudget" . }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "arrowraft.metadata" . | nindent 2 }}
spec:
  clusterIP: None
  # Nodes must resolve each other in order to become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "arrowraft.labels" . | nindent 4 }}
  ports:
    {{- range $name, $port := .ports }}
    - {name: {{ $name }}, port: {{ $port }}}
    {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "arrowraft.metadata" . | nindent 2 }}
spec:
  serviceName: {{ include "arrowraft.name" . }}
  replicas: {{ $own.replicas }}
  # No node becomes ready without a majority, so all pods must start together. Updates still restart one at a time.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  minReadySeconds: 10
  selector:
    matchLabels:
      {{- include "arrowraft.labels" . | nindent 6 }}
  template:
    {{- include "arrowraft.pod" . | trim | nindent 4 }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $own.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ $own.storage.size }}}
{{- end }}
