{{- /* Made by npm run gen from operator/resources: change it there. */}}
{{- if eq (include "samsa.definitions" . | trim) "true" }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
  name: kafkaschemas.samsa.io
spec:
  group: samsa.io
  scope: Namespaced
  names:
    kind: KafkaSchema
    listKind: KafkaSchemaList
    plural: kafkaschemas
    singular: kafkaschema
    shortNames:
      - ksc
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
        - name: Subject
          type: string
          priority: 1
          jsonPath: ".status.name"
        - name: Type
          type: string
          jsonPath: ".spec.type"
        - name: Version
          type: integer
          jsonPath: ".status.version"
        - name: ID
          type: integer
          jsonPath: ".status.id"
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
          description: "A subject in the schema registry of a Samsa cluster."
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
                  description: "The cluster that the schema is in."
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "the schema cannot move to another cluster"
                subject:
                  type: string
                  maxLength: 1024
                  minLength: 1
                  description: "Such as orders-value; the name of this resource when absent."
                type:
                  type: string
                  enum:
                    - avro
                    - protobuf
                    - json
                  default: avro
                  description: "The format."
                schema:
                  type: string
                  maxLength: 1048576
                  minLength: 1
                  description: "Its text."
                references:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 1024
                        minLength: 1
                        description: "The type, import or $ref, as the schema names it."
                      subject:
                        type: string
                        maxLength: 1024
                        minLength: 1
                        description: "The subject that has it."
                      version:
                        type: integer
                        format: int32
                        minimum: 1
                        description: "When absent, it follows the latest version."
                    required:
                      - name
                      - subject
                  maxItems: 1000
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "The schemas that it refers to."
                metadata:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: "The version's metadata, as in Confluent's API."
                ruleSet:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: "The version's rules, as in Confluent's API."
                normalize:
                  type: boolean
                  description: "Stores the text in its normalized form."
                compatibility:
                  type: string
                  enum:
                    - NONE
                    - BACKWARD
                    - BACKWARD_TRANSITIVE
                    - FORWARD
                    - FORWARD_TRANSITIVE
                    - FULL
                    - FULL_TRANSITIVE
                  description: "The subject's level. When absent, a level that it had before stays; one that is removed from here gives way to the registry's."
                compatibilityPolicy:
                  type: string
                  enum:
                    - STRICT
                    - LENIENT
                  description: "How JSON schemas are compared. It stays and goes like compatibility."
                deletionPolicy:
                  type: string
                  enum:
                    - Retain
                    - Delete
                  description: "Whether the subject, whose deletion is soft and leaves records readable, is kept when this resource is deleted; Retain when absent."
                deletionDelaySeconds:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 86400
                  description: "With Delete: how long the deleted resource waits for another one to take over; 20 when absent."
              required:
                - clusterRef
                - schema
              x-kubernetes-validations:
                - rule: "has(self.subject) == has(oldSelf.subject) && (!has(self.subject) || self.subject == oldSelf.subject)"
                  message: "subject cannot change: create another KafkaSchema instead"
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
                  description: "The name of the subject, once this resource has created or adopted it."
                id:
                  type: integer
                  format: int32
                  description: "The id of the schema that was last accepted."
                version:
                  type: integer
                  format: int32
                  description: "Its version in the subject."
                latestVersion:
                  type: integer
                  format: int32
                  description: "The subject's latest version."
                settings:
                  type: array
                  items:
                    type: string
                  maxItems: 20
                  x-kubernetes-list-type: atomic
                  description: "The fields of the subject's config that this resource has set."
              default:
                observedGeneration: -1
{{- end }}
