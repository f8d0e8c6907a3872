{{- /* Both take a list: the chart's context, and "server" or "agent". */}}
{{- define "dkron.labels" -}}
app.kubernetes.io/name: dkron
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "dkron.pod" -}}
{{- $values := (first .).Values }}
{{- $name := (first .).Release.Name }}
{{- $space := (first .).Release.Namespace }}
{{- $own := get $values (last .) }}
{{- $server := eq (last .) "server" -}}
metadata:
  labels:
    {{- include "dkron.labels" . | nindent 4 }}
spec:
  enableServiceLinks: false
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: {{ add $values.drainSeconds 45 }}
  imagePullSecrets: {{ toJson $values.imagePullSecrets }}
  nodeSelector: {{ toJson $own.nodeSelector }}
  tolerations: {{ toJson $own.tolerations }}
  securityContext:
    {{- toYaml $values.podSecurityContext | nindent 4 }}
  {{- if $server }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          {{- include "dkron.labels" . | nindent 10 }}
  {{- end }}
  containers:
    - name: dkron
      image: {{ quote $values.image }}
      args:
        - agent
        - --bind-addr=$(POD_IP)
        {{- range until (int $values.server.replicas) }}
        - --retry-join={{ $name }}-server-{{ . }}.{{ $name }}-peers.{{ $space }}.svc.{{ $values.clusterDomain }}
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
        {{- $service := printf "%s.%s" $name $space }}
        - --http-hosts={{ concat (list $name $service (print $service ".svc") (print $service ".svc." $values.clusterDomain)) $values.hosts | join "," }}
        {{- else }}
        - --insecure # for the probes; an agent has no API
        {{- end }}
        {{- range $own.args }}
        - {{ quote . }}
        {{- end }}
      env:
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        - name: DKRON_ENCRYPT
          valueFrom: {secretKeyRef: {name: {{ quote $values.secret }}, key: encrypt}}
        {{- if $server }}
        - name: DKRON_PASSWORD
          valueFrom: {secretKeyRef: {name: {{ quote $values.secret }}, key: password}}
        {{- end }}
        {{- range $own.env }}
        - {{ toJson . }}
        {{- end }}
      ports:
        - {name: http, containerPort: 8080}
      startupProbe: {httpGet: {path: /health/live, port: http}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
      livenessProbe: {httpGet: {path: /health/live, port: http}, timeoutSeconds: 5, failureThreshold: 6}
      readinessProbe: {httpGet: {path: /health/ready, port: http}, periodSeconds: 5, timeoutSeconds: 5}
      resources:
        {{- toYaml $own.resources | nindent 8 }}
      securityContext:
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /var/lib/dkron}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if not $server }}
    - {name: data, emptyDir: {}}
    {{- end }}
{{- end }}
