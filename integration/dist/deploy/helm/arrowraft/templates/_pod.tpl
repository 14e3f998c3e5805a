{{/* The templates in this file take a dict with "root", the chart's context, and "component": pd, store or sql. */}}

{{- define "arrowraft.name" -}}
{{ .root.Release.Name }}-{{ .component }}
{{- end }}

{{/* The DNS domain of the pods of a StatefulSet. */}}
{{- define "arrowraft.domain" -}}
{{ include "arrowraft.name" . }}.{{ .root.Release.Namespace }}.svc
{{- end }}

{{- define "arrowraft.labels" -}}
app.kubernetes.io/name: arrowraft
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{- define "arrowraft.metadata" -}}
name: {{ include "arrowraft.name" . }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "arrowraft.labels" . | nindent 2 }}
{{- end }}

{{/*
The addresses through which nodes find the placement driver. They learn the other members from the first one that
responds, so the list need not change, and restart all pods, when members are added.
*/}}
{{- define "arrowraft.pdAddresses" -}}
{{- $pd := dict "root" .root "component" "pd" }}
{{- range $i := until (int (min 3 .root.Values.pd.replicas)) }}
{{- if $i }},{{ end }}{{ include "arrowraft.name" $pd }}-{{ $i }}.{{ include "arrowraft.domain" $pd }}:2379
{{- end }}
{{- end }}

{{/* The pod template. Also takes "args" and "ports". */}}
{{- define "arrowraft.pod" -}}
{{- $all := .root.Values }}
{{- $own := get $all .component }}
{{- $sql := eq .component "sql" }}
metadata:
  labels:
    {{- include "arrowraft.labels" . | nindent 4 }}
  annotations:
    {{- toYaml (merge (dict "checksum/config" (sha256sum $own.config)) $own.podAnnotations) | nindent 4 }}
spec:
  automountServiceAccountToken: false
  # Service links would define variables such as ARROWRAFT_PD_PORT in every pod.
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ $own.terminationGracePeriodSeconds | default 60 }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  imagePullSecrets: {{ toJson $all.image.pullSecrets }}
  nodeSelector: {{ toJson $own.nodeSelector }}
  tolerations: {{ toJson $own.tolerations }}
  affinity:
    podAntiAffinity:
      {{- $term := dict "topologyKey" $all.topologyKey "labelSelector" (dict "matchLabels" (include "arrowraft.labels" . | fromYaml)) }}
      {{- /* A rolling update of the SQL servers starts an additional pod first. */}}
      {{- if and (eq $all.antiAffinity "required") (not $sql) }}
      requiredDuringSchedulingIgnoredDuringExecution:
        {{- toYaml (list $term) | nindent 8 }}
      {{- else }}
      preferredDuringSchedulingIgnoredDuringExecution:
        {{- toYaml (list (dict "weight" 100 "podAffinityTerm" $term)) | nindent 8 }}
      {{- end }}
  {{- with $all.zoneLabel }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: {{ quote . }}
      whenUnsatisfiable: {{ $sql | ternary "ScheduleAnyway" "DoNotSchedule" }}
      labelSelector:
        matchLabels:
          {{- include "arrowraft.labels" $ | nindent 10 }}
  {{- end }}
  containers:
    - name: {{ .component }}
      image: "{{ $all.image.repository }}:{{ $own.imageTag | default $all.image.tag | default .root.Chart.AppVersion }}"
      imagePullPolicy: {{ $all.image.pullPolicy }}
      args:
        {{- toYaml .args | nindent 8 }}
        {{- if not $all.tls.secretName }}
        - --insecure
        {{- if not (contains "http-hosts" $own.config) }}
        - --set=security.http-hosts={{ include "arrowraft.name" . }},{{ include "arrowraft.name" . }}.{{ .root.Release.Namespace }},{{ include "arrowraft.domain" . }},{{ include "arrowraft.domain" . }}.cluster.local
        {{- end }}
        {{- end }}
        {{- if and $all.zoneLabel (ne .component "pd") }}
        - --labels=zone=$(ZONE)
        {{- end }}
      env:
        {{- with $all.zoneLabel }}
        - name: ZONE
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ . }}']"}}
        {{- end }}
        {{- if not $sql }}
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: ARROWRAFT_ADVERTISE_HOST
          value: $(POD_NAME).{{ include "arrowraft.domain" . }}
        {{- end }}
        - name: ARROWRAFT_JAVA_OPTIONS
          value: {{ $own.javaOptions | quote }}
        {{- if $all.tls.secretName }}
        - {name: ARROWRAFT_CA_PATH, value: /run/arrowraft/tls/ca.crt}
        - {name: ARROWRAFT_CERT_PATH, value: /run/arrowraft/tls/tls.crt}
        - {name: ARROWRAFT_KEY_PATH, value: /run/arrowraft/tls/tls.key}
        {{- end }}
        {{- with $own.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        {{- range $name, $port := .ports }}
        - {name: {{ $name }}, containerPort: {{ $port }}}
        {{- end }}
      # The probes are commands, because the kubelet cannot present a client certificate. Only the readiness probe
      # depends on other nodes: a restart does not help a node that waits for a majority.
      startupProbe:
        exec: {command: [arrowraft-health, live]}
        periodSeconds: 5
        timeoutSeconds: 10
        failureThreshold: 360
      livenessProbe:
        exec: {command: [arrowraft-health, live]}
        periodSeconds: 20
        timeoutSeconds: 10
        failureThreshold: 9
      readinessProbe:
        exec: {command: [arrowraft-health]}
        periodSeconds: 5
        timeoutSeconds: 10
        failureThreshold: 3
      resources:
        {{- toYaml $own.resources | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /var/lib/arrowraft}
        - {name: config, mountPath: /etc/arrowraft, readOnly: true}
        {{- if $all.tls.secretName }}
        - {name: tls, mountPath: /run/arrowraft/tls, readOnly: true}
        {{- end }}
        {{- if $sql }}
        - {name: root-password, mountPath: /run/arrowraft/root, readOnly: true}
        {{- if $own.tlsSecretName }}
        - {name: sql-tls, mountPath: /run/arrowraft/sql-tls, readOnly: true}
        {{- end }}
        {{- end }}
        {{- with $own.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: config
      configMap: {name: {{ include "arrowraft.name" . }}}
    {{- with $all.tls.secretName }}
    - name: tls
      secret: {secretName: {{ quote . }}, defaultMode: 288} # 0440
    {{- end }}
    {{- if $sql }}
    - name: data
      emptyDir: {sizeLimit: {{ $own.scratchSize }}}
    - name: root-password
      secret: {secretName: {{ quote $own.rootPasswordSecretName }}, defaultMode: 288}
    {{- with $own.tlsSecretName }}
    - name: sql-tls
      secret: {secretName: {{ quote . }}, defaultMode: 288}
    {{- end }}
    {{- end }}
    {{- with $own.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* The configuration file and the disruption budget of a component. Also takes "args". */}}
{{- define "arrowraft.configAndBudget" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "arrowraft.metadata" . | nindent 2 }}
data:
  {{ first .args }}.toml: {{ (get .root.Values .component).config | quote }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "arrowraft.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "arrowraft.labels" . | nindent 6 }}
{{- end }}
