{{- if .Values.createAggregateRoles }}
{{- /* Kubernetes aggregates these ClusterRoles into its built-in roles view, edit and admin. */}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: samsa-view
  labels: {{- include "samsa.labels" . | nindent 4 }}
    samsa.io/for-people: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [samsa.io]
    resources: {{ include "samsa.resources" "" }}
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: samsa-edit
  labels: {{- include "samsa.labels" . | nindent 4 }}
    samsa.io/for-people: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [samsa.io]
    resources: {{ include "samsa.resources" "" }}
    verbs: [create, patch, update, delete, deletecollection]
  - apiGroups: [samsa.io]
    resources: [kafkaclusters/scale]
    verbs: [get, patch, update]
{{- if not .Values.clusterWide }}
{{- /*
Not with clusterWide: a cluster-wide operator rules out other operators, and it trusts the user name in
a KafkaUser's status. An admin who could write that status could remove the users of other namespaces.
*/}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: samsa-install
  labels: {{- include "samsa.labels" . | nindent 4 }}
    samsa.io/for-people: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
# To install an operator, an admin must hold every permission that it is granted.
rules: {{- include "samsa.rules" . | nindent 2 }}
{{- end }}
{{- end }}
