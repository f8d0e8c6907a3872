{{- /*
All take a list: the chart's context, and "server", "agent" or "kubernetes".
Values may be missing, since "helm upgrade --reuse-values" does not add those of a newer chart.
*/}}
{{- define "dkron.labels" -}}
app.kubernetes.io/name: dkron
app.kubernetes.io/instance: {{ quote (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "dkron.serviceAccountName" -}}
{{- $account := (get (first .).Values (last .)).serviceAccount | default dict }}
{{- $account.name | default (ternary (printf "%s-%s" (first .).Release.Name (last .)) "" (not (not $account.create))) }}
{{- end }}

{{- define "dkron.dataClaim" -}}
{{- $own := get (first .).Values (last .) -}}
metadata:
  name: data
spec:
  accessModes: [ReadWriteOnce]
  {{- with $own.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ required (printf "%s.storage is required" (last .)) $own.storage }}
{{- end }}

{{- define "dkron.disruptionBudget" -}}
{{- $budget := (get (first .).Values (last .)).disruptionBudget | default dict }}
{{- if dig "enabled" true $budget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ (first .).Release.Name }}-{{ last . }}
  namespace: {{ quote (first .).Release.Namespace }}
spec:
  maxUnavailable: {{ dig "maxUnavailable" 1 $budget }}
  unhealthyPodEvictionPolicy: AlwaysAllow # agents that are not ready must not block the drain of a machine
  selector:
    matchLabels:
      {{- include "dkron.labels" . | nindent 6 }}
{{- end }}
{{- end }}

{{- define "dkron.containerLimits" -}}
resources:
  {{- toYaml (get (first .).Values (last .)).resources | nindent 2 }}
{{- $values := (first .).Values }}
{{- $context := dict "readOnlyRootFilesystem" true "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL")) }}
{{- $context = mergeOverwrite $context ($values.containerSecurityContext | default dict) }}
securityContext:
  {{- include "dkron.securityContext" (list $values $context) | nindent 2 }}
{{- end }}

{{- define "dkron.probes" -}}
{{- $own := get (first .).Values (last .) }}
{{- $https := and (eq (last .) "server") (include "dkron.https" (first .)) }}
{{- $probes := dict
  "startupProbe" (dict "periodSeconds" 2 "timeoutSeconds" 2 "failureThreshold" 150)
  "livenessProbe" (dict "timeoutSeconds" 5 "failureThreshold" 6)
  "readinessProbe" (dict "periodSeconds" 5 "timeoutSeconds" 5) }}
{{- range $name, $probe := $probes }}
{{- $given := get $own $name | default dict }}
{{- /* Kubernetes refuses a probe with two handlers. */}}
{{- if not (or $given.exec $given.tcpSocket $given.grpc) }}
{{- $path := ternary "/health/ready" "/health/live" (eq $name "readinessProbe") }}
{{- $_ := set $probe "httpGet" (dict "path" $path "port" "http" "scheme" (ternary "HTTP" "HTTPS" (not $https))) }}
{{- end }}
{{- if dig "enabled" true $given }}
{{ $name }}:
  {{- omit $given "enabled" | mergeOverwrite $probe | toYaml | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- define "dkron.pod" -}}
{{- $values := (first .).Values }}
{{- $name := (first .).Release.Name }}
{{- $space := (first .).Release.Namespace }}
{{- $serverSet := include "dkron.statefulSetName" (list (first .) "server") }}
{{- $own := get $values (last .) }}
{{- $server := eq (last .) "server" }}
{{- $kind := ternary "StatefulSet" $own.kind $server }}
{{- $tls := $own.tls | default dict }}
{{- $keySecret := $own.keySecret | default dict }}
{{- $derivesKey := not (or $server $keySecret.name) -}}
metadata:
  labels:
    {{- include "dkron.labels" . | nindent 4 }}
    {{- range $key, $value := $own.podLabels }}
    {{ quote $key }}: {{ quote $value }}
    {{- end }}
  {{- with $own.podAnnotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ quote $key }}: {{ quote $value }}
    {{- end }}
  {{- end }}
spec:
  enableServiceLinks: false
  {{- with include "dkron.serviceAccountName" . }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  automountServiceAccountToken: {{ ($own.serviceAccount | default dict).mountToken | default false }}
  {{- /* After the drain: up to 10 s to end the remaining runs, and 30 s to report their results. */}}
  terminationGracePeriodSeconds: {{ add $values.drainSeconds 45 }}
  {{- with $own.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  imagePullSecrets: {{ toJson $values.imagePullSecrets }}
  nodeSelector: {{ toJson $own.nodeSelector }}
  tolerations: {{ toJson $own.tolerations }}
  securityContext:
    {{- include "dkron.securityContext" (list $values $values.podSecurityContext) | nindent 4 }}
  {{- with $own.affinity }}
  affinity: {{ toJson . }}
  {{- end }}
  {{- if $own.topologySpreadConstraints }}
  topologySpreadConstraints: {{ toJson $own.topologySpreadConstraints }}
  {{- else if $server }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          {{- include "dkron.labels" . | nindent 10 }}
  {{- end }}
  {{- if $derivesKey }}
  # Jobs can read the agent's environment, so only this container gets the cluster key. It ends before the agent starts.
  initContainers:
    - name: agent-key
      image: {{ quote $values.image }}
      command: [sh, -c, 'dkron keygen --agent > /run/dkron-key/agent']
      env:
        - name: DKRON_ENCRYPT
          valueFrom: {secretKeyRef: {name: {{ quote $values.secret }}, key: encrypt}}
      {{- include "dkron.containerLimits" . | nindent 6 }}
      volumeMounts:
        - {name: agent-key, mountPath: /run/dkron-key}
        - {name: tmp, mountPath: /tmp}
  {{- end }}
  containers:
    - name: dkron
      image: {{ quote $values.image }}
      {{- if $derivesKey }}
      command: [sh, -c, 'read -r DKRON_ENCRYPT < /run/dkron-key/agent && export DKRON_ENCRYPT && exec dkron "$@"', sh]
      {{- end }}
      args:
        - agent
        - --bind-addr=$(POD_IP)
        {{- range until (int $values.server.replicas) }}
        - --retry-join={{ $serverSet }}-{{ . }}.{{ $name }}-peers.{{ $space }}.svc.{{ $values.clusterDomain }}
        {{- end }}
        - --retry-interval=5s
        - --stop-jobs=wait
        - --drain-timeout={{ int $values.drainSeconds }}s
        - --log-format=json
        {{- if $server }}
        - --server
        - --bootstrap-expect={{ $values.server.replicas }}
        - --require-login
        - --http-user=admin
        {{- if eq (toString $own.runJobs) "false" }}
        - --run-jobs=false
        {{- end }}
        {{- $service := printf "%s.%s" $name $space }}
        {{- $hosts := concat (list $name $service (print $service ".svc") (print $service ".svc." $values.clusterDomain)) ($values.hosts | default list) }}
        {{- if ($values.ingress).enabled }}
        {{- $hosts = append $hosts $values.ingress.host | uniq }}
        {{- end }}
        - --http-hosts={{ join "," $hosts }}
        {{- if $tls.secret }}
        - --http-cert-file=/run/dkron-tls/tls.crt
        - --http-key-file=/run/dkron-tls/tls.key
        {{- end }}
        {{- if $tls.clientCaSecret }}
        {{- if not (include "dkron.https" (first .)) }}
        {{- fail "server.tls.clientCaSecret needs HTTPS. Set server.tls.secret too." }}
        {{- end }}
        - --http-client-ca-file=/run/dkron-client-ca/ca.crt
        {{- range $tls.clientGrants }}
        - {{ print "--http-client-grants=" . | quote }}
        {{- else }}
        {{- fail "server.tls.clientCaSecret needs server.tls.clientGrants, such as [ops=admin]" }}
        {{- end }}
        {{- end }}
        {{- else }}
        - --insecure # for the probes; an agent has no API
        {{- end }}
        {{- if eq (last .) "kubernetes" }}
        - --slots=500 # further runs wait, and the rest of the heap is for takeovers
        - --kubernetes-only
        {{- range $own.namespaces }}
        - {{ print "--kubernetes-namespaces=" . | quote }}
        {{- end }}
        {{- range $own.templates }}
        - {{ print "--kubernetes-templates=" . | quote }}
        {{- end }}
        {{- end }}
        {{- range $own.args }}
        - {{ quote . }}
        {{- end }}
      env:
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        {{- if $server }}
        - name: DKRON_ENCRYPT
          valueFrom: {secretKeyRef: {name: {{ quote $values.secret }}, key: encrypt}}
        - name: DKRON_PASSWORD
          valueFrom: {secretKeyRef: {name: {{ quote $values.secret }}, key: password}}
        {{- if not (include "dkron.https" (first .)) }}
        {{- $service := $values.service | default dict }}
        {{- if and (has $service.type (list "NodePort" "LoadBalancer")) (not $service.allowPlainHttp) }}
        {{- fail "Passwords would reach this Service in clear text. Use --set server.tls.secret=NAME, or behind a proxy with HTTPS --set service.allowPlainHttp=true" }}
        {{- end }}
        - {name: DKRON_ALLOW_PLAIN_HTTP, value: "true"} # not a flag, which the image of 1.0.0 would refuse
        {{- end }}
        {{- else if $keySecret.name }}
        - name: DKRON_ENCRYPT
          valueFrom: {secretKeyRef: {name: {{ quote $keySecret.name }}, key: {{ $keySecret.key | default "agent-key" | quote }}}}
        {{- end }}
        {{- if eq $kind "Deployment" }}
        - {name: DKRON_REPLACEABLE, value: "true"}
        {{- end }}
        {{- range $own.env }}
        - {{ toJson . }}
        {{- end }}
      {{- with $own.envFrom }}
      envFrom: {{ toJson . }}
      {{- end }}
      ports:
        - {name: http, containerPort: 8080}
      {{- include "dkron.probes" . | trim | nindent 6 }}
      {{- include "dkron.containerLimits" . | nindent 6 }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/dkron}
        - {name: tmp, mountPath: /tmp}
        {{- if $derivesKey }}
        - {name: agent-key, mountPath: /run/dkron-key, readOnly: true}
        {{- end }}
        {{- if $tls.secret }}
        - {name: dkron-tls, mountPath: /run/dkron-tls, readOnly: true}
        {{- end }}
        {{- if $tls.clientCaSecret }}
        - {name: dkron-client-ca, mountPath: /run/dkron-client-ca, readOnly: true}
        {{- end }}
        {{- range $own.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if ne $kind "StatefulSet" }}
    - {name: data, emptyDir: {}}
    {{- end }}
    {{- if $derivesKey }}
    - {name: agent-key, emptyDir: {medium: Memory}}
    {{- end }}
    {{- with $tls.secret }}
    - {name: dkron-tls, secret: {secretName: {{ quote . }}}}
    {{- end }}
    {{- with $tls.clientCaSecret }}
    {{- /* Only the certificate: the Secret may also hold the authority's key. */}}
    - {name: dkron-client-ca, secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}}
    {{- end }}
    {{- range $own.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
