{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "samsa.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "samsa.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 8080
          protocol: TCP
{{- end }}
{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicas) 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "samsa.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "samsa.selector" . | nindent 6 }}
{{- end }}
{{- if .Values.podMonitor.enabled }}
{{- if not .Values.metrics.tokenSecret }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "samsa.metricsSecret" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
{{- /* The operator fills in the token. An upgrade would remove one that the release had rendered. */}}
{{- with dig "data" "token" "" (lookup "v1" "Secret" .Release.Namespace (include "samsa.metricsSecret" .)) }}
data:
  token: {{ . }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "samsa.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "samsa.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      authorization:
        credentials:
          name: {{ include "samsa.metricsSecret" . }}
          key: token
{{- end }}
