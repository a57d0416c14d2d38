{{- /* Made by npm run gen from operator/resources: change it there. */}}
{{- if eq (include "samsa.definitions" . | trim) "true" }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
  name: kafkapolicies.samsa.io
spec:
  group: samsa.io
  scope: Namespaced
  names:
    kind: KafkaPolicy
    listKind: KafkaPolicyList
    plural: kafkapolicies
    singular: kafkapolicy
    shortNames:
      - kpo
    categories:
      - samsa
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: ".spec.clusterRef.name"
        - name: Vhost
          type: string
          jsonPath: ".spec.vhost"
        - name: Pattern
          type: string
          jsonPath: ".spec.pattern"
        - name: Priority
          type: integer
          jsonPath: ".spec.priority"
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
        - name: Reason
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
      schema:
        openAPIV3Schema:
          title: Samsa {{ .Chart.AppVersion }}
          type: object
          description: "A policy for the queues and exchanges of a Samsa cluster."
          required:
            - spec
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              type: object
              properties:
                clusterRef:
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 253
                      minLength: 1
                      description: "Name of the KafkaCluster."
                    namespace:
                      type: string
                      maxLength: 253
                      description: "Its namespace; that of this resource when absent. The cluster must allow it."
                  required:
                    - name
                  description: "The cluster that the policy is in."
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "the policy cannot move to another cluster"
                name:
                  type: string
                  maxLength: 255
                  minLength: 1
                  description: "The name of the policy; that of this resource when absent."
                vhost:
                  type: string
                  maxLength: 255
                  minLength: 1
                  default: "/"
                  description: "Its virtual host, which is created if it does not exist, and never deleted."
                operatorPolicy:
                  type: boolean
                  default: false
                  description: "It holds beside a queue's policy, and of two limits the lower counts."
                pattern:
                  type: string
                  maxLength: 1000
                  description: "A regular expression that is searched in names."
                applyTo:
                  type: string
                  enum:
                    - all
                    - exchanges
                    - queues
                    - classic_queues
                    - quorum_queues
                    - streams
                  default: all
                  description: "What it is for."
                priority:
                  type: integer
                  format: int32
                  default: 0
                  description: "Of the matching policies the highest applies."
                definition:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: "Its settings, such as max-length."
                pruneAdopted:
                  type: boolean
                  description: "Removes the settings that the policy had before and `definition` does not name."
                deletionPolicy:
                  type: string
                  enum:
                    - Retain
                    - Delete
                  description: "Whether the policy is kept when this resource is deleted; Retain when absent."
                deletionDelaySeconds:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 86400
                  description: "With Delete: how long the deleted resource waits for another one to take over; 20 when absent."
              required:
                - clusterRef
                - pattern
                - definition
              x-kubernetes-validations:
                - rule: "has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name == oldSelf.name)"
                  message: "name cannot change: create another KafkaPolicy instead"
                - rule: "has(self.vhost) == has(oldSelf.vhost) && (!has(self.vhost) || self.vhost == oldSelf.vhost)"
                  message: "vhost cannot change: create another KafkaPolicy instead"
                - rule: "has(self.operatorPolicy) == has(oldSelf.operatorPolicy) && (!has(self.operatorPolicy) || self.operatorPolicy == oldSelf.operatorPolicy)"
                  message: "operatorPolicy cannot change: create another KafkaPolicy instead"
            status:
              type: object
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: "Generation of the spec that the status describes."
                conditions:
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        description: "Name of the condition, as Ready."
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        description: "Whether the condition holds."
                      observedGeneration:
                        type: integer
                        format: int64
                        description: "Generation of the spec that it was determined for."
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: "Time of the last change of status."
                      reason:
                        type: string
                        description: "Cause as one word, for programs."
                      message:
                        type: string
                        description: "Cause and remedy as a sentence, for people."
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                  maxItems: 40
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: "State of the resource, in the form that `kubectl wait` understands."
                name:
                  type: string
                  description: "The name of the policy, once this resource has created or adopted it."
                adoptedDefinition:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: "Settings that it had before. They stay until the spec names or prunes them."
              default:
                observedGeneration: -1
{{- end }}
