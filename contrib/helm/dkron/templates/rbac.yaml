{{- include "dkron.completeKubernetesValues" . }}
{{- range $list := list "namespaces" "templates" }}
{{- $length := get $.Values.kubernetes $list | default list | join "," | len }}
{{- if gt $length 4000 }}
{{- fail (printf "kubernetes.%s has %d characters, but an agent starts only with up to 4000. See \"Many CronJobs\" in docs/1-start/cronjobs.md." $list $length) }}
{{- end }}
{{- end }}

{{- $namespaces := list }}
{{- range .Values.kubernetes.namespaces }}
{{- $namespaces = splitList ":" . | first | append $namespaces | uniq }}
{{- end }}
{{- if has .Release.Namespace $namespaces }}
{{- fail (printf "kubernetes.namespaces has %q, the namespace of this release, where the right to run Jobs would expose the cluster key. Use another namespace for Jobs." .Release.Namespace) }}
{{- end }}

{{- $withTemplates := list }}
{{- range .Values.kubernetes.templates }}
{{- $namespace := splitList "/" . | first }}
{{- if not (has $namespace $namespaces) }}
{{- fail (printf "kubernetes.templates has %q, whose namespace is not listed. Add %q to kubernetes.namespaces." . $namespace) }}
{{- end }}
{{- $withTemplates = append $withTemplates $namespace }}
{{- end }}

{{- /* Releases of the same name in two namespaces may share a namespace for Jobs. */}}
{{- $name := printf "%s-kubernetes.%s" .Release.Name .Release.Namespace }}
{{- range $namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ quote . }}
rules:
  - {apiGroups: [batch], resources: [jobs], verbs: [create, get, list, patch, delete]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [secrets], verbs: [create, get]}
  - {apiGroups: [""], resources: [events], verbs: [list]}
  {{- if has . $withTemplates }}
  - {apiGroups: [""], resources: [podtemplates], verbs: [get]}
  - {apiGroups: [batch], resources: [cronjobs], verbs: [get]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ quote . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ include "dkron.serviceAccountName" (list $ "kubernetes") | quote }}
    namespace: {{ quote $.Release.Namespace }}
{{- end }}
