{{- $ingress := .Values.ingress | default dict }}
{{- if $ingress.enabled }}
{{- $host := required "ingress.host is required, since the servers refuse unknown host names" $ingress.host }}
{{- if not (or $ingress.tlsSecret (.Values.service | default dict).allowPlainHttp) }}
{{- fail "Passwords would reach this Ingress in clear text. Use --set ingress.tlsSecret=NAME, or if its controller provides HTTPS --set service.allowPlainHttp=true" }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  {{- with $ingress.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ quote $key }}: {{ quote $value }}
    {{- end }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - {hosts: [{{ quote $host }}], secretName: {{ quote . }}}
  {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ quote .Release.Name }}, port: {name: http}}}
{{- end }}
