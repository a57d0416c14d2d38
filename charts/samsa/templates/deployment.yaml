apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "samsa.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
  annotations:
    samsa.io/definitions: {{ include "samsa.definitions" . | trim | quote }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {{- include "samsa.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "samsa.labels" . | nindent 8 }}
        {{- range $key, $value := .Values.podLabels }}
        {{- if hasKey (include "samsa.labels" $ | fromYaml) $key }}
        {{- fail (printf "the chart sets the label %s: take it out of podLabels" $key) }}
        {{- end }}
        {{ $key | quote }}: {{ $value | quote }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "samsa.name" . }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      securityContext: {{- include "samsa.podSecurityContext" . | nindent 8 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "samsa.selector" . | nindent 14 }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: operator
          image: {{ include "samsa.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - operator
            - --image={{ include "samsa.image" . }}
            {{- if ne .Values.image.pullPolicy "IfNotPresent" }}
            - --image-pull-policy={{ .Values.image.pullPolicy }}
            {{- end }}
            {{- range .Values.imagePullSecrets }}
            - --image-pull-secret={{ .name }}
            {{- end }}
            {{- if eq (include "samsa.assignedUserIds" . | trim) "true" }}
            - --assigned-user-ids
            {{- end }}
            {{- if ne (.Values.clusterDomain | default "cluster.local") "cluster.local" }}
            - --cluster-domain={{ .Values.clusterDomain }}
            {{- end }}
            - --lease-name={{ include "samsa.name" . }}
            - --lease-namespace={{ .Release.Namespace }}
            - --log-level={{ .Values.logLevel }}
            {{- if .Values.metrics.tokenSecret }}
            - --metrics-token-file=/etc/samsa-metrics/token
            {{- else if .Values.podMonitor.enabled }}
            - --metrics-token-secret={{ include "samsa.metricsSecret" . }}
            {{- end }}
            {{- if not .Values.clusterWide }}
            {{- range (include "samsa.namespaces" . | fromYamlArray) }}
            - --namespace={{ . }}
            {{- end }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8080
          resources: {{- toYaml .Values.resources | nindent 12 }}
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          {{- if .Values.metrics.tokenSecret }}
          volumeMounts:
            - name: metrics
              mountPath: /etc/samsa-metrics
              readOnly: true
          {{- end }}
      {{- with .Values.metrics.tokenSecret }}
      volumes:
        - name: metrics
          secret:
            secretName: {{ . }}
            defaultMode: 0440
      {{- end }}
