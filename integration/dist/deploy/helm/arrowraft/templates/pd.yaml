{{- if eq (empty .Values.tls.secretName) (not .Values.insecure) }}
{{- fail "Set either tls.secretName or, on a trusted network, insecure=true." }}
{{- end }}
{{- if gt (len .Release.Name) 46 }}
{{- fail "The release name is too long for the names of the pods. Use at most 46 characters." }}
{{- end }}
{{- $pd := dict "root" . "component" "pd" "ports" (dict "api" 2379) }}
{{- $initial := int .Values.pd.initialMembers }}
{{- $membership := printf "--join=%s" (include "arrowraft.pdAddresses" $pd) }}
{{- if $initial }}
  {{- if ne $initial (int .Values.pd.replicas) }}
  {{- fail "pd.initialMembers must equal pd.replicas in a new cluster. To change the members of an existing cluster, set it to 0." }}
  {{- end }}
  {{- $members := list }}
  {{- range $i := until $initial }}
    {{- $name := printf "%s-%d" (include "arrowraft.name" $pd) $i }}
    {{- $members = append $members (printf "%s=%s.%s:2379" $name $name (include "arrowraft.domain" $pd)) }}
  {{- end }}
  {{- $membership = printf "--initial-cluster=%s" (join "," $members) }}
{{- end }}
{{- include "arrowraft.nodes" (set $pd "args" (list "pd" "--name=$(POD_NAME)" $membership)) }}
