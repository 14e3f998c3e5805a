{{- $store := dict "root" . "component" "store" "ports" (dict "grpc" 20160 "status" 20180) }}
{{- $args := list "store" (printf "--pd=%s" (include "arrowraft.pdAddresses" $store)) }}
{{- include "arrowraft.nodes" (set $store "args" $args) }}
