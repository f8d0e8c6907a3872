{{- if not (has .Values.agent.kind (list "Deployment" "DaemonSet")) }}
{{- fail "agent.kind must be Deployment or DaemonSet" }}
{{- end }}
apiVersion: apps/v1
kind: {{ .Values.agent.kind }}
metadata:
  name: {{ .Release.Name }}-agent
spec:
  {{- if eq .Values.agent.kind "Deployment" }}
  replicas: {{ .Values.agent.replicas }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "dkron.labels" (list . "agent") | nindent 6 }}
  template:
    {{- include "dkron.pod" (list . "agent") | nindent 4 }}
