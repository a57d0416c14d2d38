{{- /*
A rollback applies the stored manifests of an earlier release, and runs no code of this one. Only the
API server can refuse it. The policies are hooks, which neither a rollback nor pruning removes, and
which come after the upgrade, so that one that fails can be undone.
matchConstraints is one field to a server-side apply: without its defaults, it conflicts with Helm's.
*/}}
{{- if and (ne (toString .Values.crds.guard) "false") (eq (include "samsa.definitions" . | trim) "true") }}
{{- $hook := "helm.sh/hook: post-install,post-upgrade" }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: samsa-definitions-stay
  annotations:
    {{ $hook }}
spec:
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [apiextensions.k8s.io]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [customresourcedefinitions]
        scope: '*'
  matchConditions:
    - name: of-samsa
      expression: object.spec.group == 'samsa.io'
  variables:
    - name: schemas
      expression: '[oldObject, object].map(one, one.spec.versions[0].schema.openAPIV3Schema)'
    {{- /* The title names the release. An annotation could outlast the schema that it came with. */}}
    - name: releases
      expression: >-
        variables.schemas
        .map(one, (has(one.title) ? string(one.title) : '0.0.0').findAll('[0-9]+').map(part, int(part)))
        .map(parts, (parts[0] * 1000 + parts[1]) * 1000 + parts[2])
  validations:
    - expression: >-
        variables.releases[1] >= variables.releases[0] ||
        variables.schemas[1].properties == variables.schemas[0].properties
      message: >-
        Samsa's definitions stay, because older ones would cut fields out of the stored resources.
        An older operator works with them: install its chart with crds.install=false
        (docs/kubernetes/upgrading.md)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: samsa-operator-stays
  annotations:
    {{ $hook }}
spec:
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels:
        app.kubernetes.io/name: samsa-operator
    resourceRules:
      - apiGroups: [apps, rbac.authorization.k8s.io]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [deployments, roles, clusterroles]
        scope: '*'
  variables:
    - name: areEarly
      expression: >-
        [oldObject, object].map(one,
        one.metadata.?labels[?'app.kubernetes.io/version'].orValue('').matches('^0[.][12][.]'))
  validations:
    - expression: variables.areEarly[0] || !variables.areEarly[1]
      message: >-
        Samsa's operators before 0.3.0 remove adopted retention and rights, and take every listener
        for Kafka's. To go back all the same, follow docs/kubernetes/upgrading.md
{{- range list "samsa-definitions-stay" "samsa-operator-stays" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ . }}
  annotations:
    {{ $hook }}
spec:
  policyName: {{ . }}
  validationActions: [Deny]
{{- end }}
{{- end }}
