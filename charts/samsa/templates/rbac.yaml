apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "samsa.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "samsa.name" . }}-lease
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
  {{- if and .Values.podMonitor.enabled (not .Values.metrics.tokenSecret) }}
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ include "samsa.metricsSecret" . }}]
    verbs: [get, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "samsa.name" . }}-lease
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "samsa.name" . }}-lease
subjects:
  - kind: ServiceAccount
    name: {{ include "samsa.name" . }}
    namespace: {{ .Release.Namespace }}
{{- if .Values.clusterWide }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "samsa.name" . }}-{{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
rules: {{- include "samsa.rules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "samsa.name" . }}-{{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "samsa.name" . }}-{{ .Release.Namespace }}
subjects:
  - kind: ServiceAccount
    name: {{ include "samsa.name" . }}
    namespace: {{ .Release.Namespace }}
{{- else }}
{{- range (include "samsa.namespaces" . | fromYamlArray) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "samsa.name" $ }}
  namespace: {{ . }}
  labels: {{- include "samsa.labels" $ | nindent 4 }}
rules: {{- include "samsa.rules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "samsa.name" $ }}
  namespace: {{ . }}
  labels: {{- include "samsa.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "samsa.name" $ }}
subjects:
  - kind: ServiceAccount
    name: {{ include "samsa.name" $ }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
