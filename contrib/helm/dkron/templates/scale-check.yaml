{{- /*
Renders nothing. Refuses to drop servers that may still vote, since a stopped server counts against the majority.
It goes by their volume claims, which also outlast a scale to zero and an uninstall. In "helm template", lookup finds
nothing, so nothing is checked.
*/}}
{{- $space := .Release.Namespace }}
{{- $set := include "dkron.statefulSetName" (list . "server") }}
{{- $wanted := int .Values.server.replicas }}
{{- $current := lookup "apps/v1" "StatefulSet" $space $set | dig "spec" "replicas" 0 | int }}
{{- if and $wanted (ne $wanted $current) }}
{{- $voters := list }}
{{- range (lookup "v1" "PersistentVolumeClaim" $space "").items }}
{{- if regexMatch (printf "^data-%s-[0-9]+$" (regexQuoteMeta $set)) .metadata.name }}
{{- $ordinal := splitList "-" .metadata.name | last | atoi }}
{{- $retired := eq (dig "metadata" "labels" "dkron.io/retired" "" .) "true" }}
{{- $kept := lt $ordinal $wanted }}
{{- if and $kept $retired (ge $ordinal $current) }}
{{- fail (printf "server.replicas=%d would start a retired server, which does not join. First run: kubectl -n %s delete pvc %s" $wanted $space .metadata.name) }}
{{- end }}
{{- if and (not $kept) (not $retired) (or (eq $current 0) (lt $ordinal $current)) }}
{{- $voters = trimPrefix "data-" .metadata.name | prepend $voters }}
{{- end }}
{{- end }}
{{- end }}
{{- if $voters }}
{{- fail (include "dkron.scaleDownSteps" (dict "wanted" $wanted "pods" $voters "set" $set "space" $space)) }}
{{- end }}
{{- end }}

{{- define "dkron.scaleDownSteps" -}}
server.replicas={{ .wanted }} drops servers that may still vote, so the cluster could lose its majority.
While the previous number of servers is running, retire them one at a time:
{{ range .pods }}
  kubectl -n {{ $.space }} exec {{ . }} -- sh -c 'touch "$DKRON_DATA_DIR/retired" && dkron leave --rpc-addr "$POD_IP"'
  kubectl -n {{ $.space }} exec {{ $.set }}-0 -- sh -c 'dkron raft list-peers --rpc-addr "$POD_IP"'  # until {{ . }} is gone
  kubectl -n {{ $.space }} label pvc data-{{ . }} dkron.io/retired=true
{{ end }}
Then repeat this command, and delete those claims. See "Scale the servers" in docs/5-operations/install.md.
{{- end }}
