{{- /* Rejects ineffective or harmful settings. Releases that already have them can still be upgraded. */}}
{{- if and .Release.IsInstall (ne (include "samsa.isOnlyRendered" . | trim) "true") }}
{{- if and .Values.clusterWide .Values.namespaces }}
{{- fail "namespaces has no effect while clusterWide is true: set clusterWide=false, or leave namespaces out" }}
{{- end }}
{{- if and (not .Values.crds.keep) (eq (include "samsa.definitions" . | trim) "false") }}
{{- fail "crds.keep has no effect on definitions that are not of this release: leave it out" }}
{{- end }}
{{- if .Values.clusterWide }}
{{- range (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- $annotations := .metadata.annotations | default dict }}
{{- $isOperator := and (eq (dig "app.kubernetes.io/name" "" $labels) "samsa-operator") (not (dig "samsa.io/for-people" "" $labels)) }}
{{- if and $isOperator (ne (include "samsa.isOwn" (list $ $annotations)) "true") }}
{{- $release := dig "meta.helm.sh/release-name" "another" $annotations }}
{{- $namespace := dig "meta.helm.sh/release-namespace" "another namespace" $annotations }}
{{- fail (printf "release %s in %s looks after all namespaces already, and two operators undo each other's work: upgrade that one, or uninstall it first" $release $namespace) }}
{{- end }}
{{- end }}
{{- end }}
{{- else if eq (toString .Values.crds.install) "false" }}
{{- /* Reads the CRD only if this release may own it: a user who may not read CRDs cannot have installed them. */}}
{{- $release := lookup "apps/v1" "Deployment" .Release.Namespace (include "samsa.name" .) }}
{{- if or .Values.clusterWide (eq (dig "metadata" "annotations" "samsa.io/definitions" "" $release) "true") }}
{{- $present := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "kafkaclusters.samsa.io" }}
{{- $annotations := dig "metadata" "annotations" dict $present }}
{{- $isOwn := eq (include "samsa.isOwn" (list . $annotations)) "true" }}
{{- if and $isOwn (ne (dig "helm.sh/resource-policy" "" $annotations) "keep") }}
{{- fail "this would delete the definitions, and with them all KafkaClusters: upgrade with crds.install=true and crds.keep=true first" }}
{{- end }}
{{- end }}
{{- end }}
