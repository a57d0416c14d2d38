{{- /* Made by npm run gen from operator/resources: change it there. */}}
{{- if eq (include "samsa.definitions" . | trim) "true" }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
  name: kafkatopics.samsa.io
spec:
  group: samsa.io
  scope: Namespaced
  names:
    kind: KafkaTopic
    listKind: KafkaTopicList
    plural: kafkatopics
    singular: kafkatopic
    shortNames:
      - ktp
    categories:
      - samsa
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: ".spec.partitions"
          statusReplicasPath: ".status.partitions"
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: ".spec.clusterRef.name"
        - name: Partitions
          type: integer
          jsonPath: ".status.partitions"
        - name: Replicas
          type: integer
          jsonPath: ".status.replicas"
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
        - name: Reason
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
        - name: "Topic ID"
          type: string
          priority: 1
          jsonPath: ".status.topicId"
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
      schema:
        openAPIV3Schema:
          title: Samsa {{ .Chart.AppVersion }}
          type: object
          description: "A topic of a Samsa cluster."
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
                      description: "Its namespace; that of the topic when absent. The cluster must allow it."
                  required:
                    - name
                  description: "The cluster that the topic is in."
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "a topic cannot move to another cluster"
                topicName:
                  type: string
                  maxLength: 249
                  minLength: 1
                  pattern: "^[a-zA-Z0-9._-]+$"
                  description: "The topic's name in Kafka."
                  x-kubernetes-validations:
                    - rule: "self != '.' && self != '..'"
                      message: "a topic cannot be named '.' or '..'"
                partitions:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 100000
                  description: "Number of partitions; the cluster's default when absent. A topic that has more keeps them."
                replicas:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 32767
                  description: "Replicas of each partition; the cluster's default when absent."
                config:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  maxProperties: 200
                  properties:
                    min.insync.replicas:
                      anyOf:
                        - type: integer
                        - type: string
                      x-kubernetes-int-or-string: true
                  description: "Topic configs under Kafka's names."
                table:
                  type: object
                  properties:
                    enabled:
                      type: boolean
                      description: "Whether new records are added to the table."
                    valueFormat:
                      type: string
                      enum:
                        - auto
                        - schema
                        - bytes
                      description: "How values become columns, as table.value.format; auto when absent."
                    commitInterval:
                      type: string
                      maxLength: 20
                      pattern: "^[0-9]+(ms|s|m|h|d)$"
                      description: "How often records are added, as 30s or 5m; 1m when absent."
                  required:
                    - enabled
                  description: "An Iceberg table of the topic's records, in the cluster's bucket. It outlasts the topic."
                pruneAdopted:
                  type: boolean
                  description: "Removes the configs that the topic had before and `config` does not name."
                groups:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 249
                        minLength: 1
                        description: "The group's name."
                      config:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        maxProperties: 200
                        description: "Group configs under Kafka's names."
                    required:
                      - name
                      - config
                    description: "A group, and what it is to do."
                  maxItems: 100
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Settings of groups that read the topic, such as the workers of a queue. Other settings of these groups stay as they are, as do these when they are removed from here."
                deletionPolicy:
                  type: string
                  enum:
                    - Retain
                    - Delete
                  description: "Whether the topic and its records are kept when this resource is deleted; Retain when absent."
                deletionDelaySeconds:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 86400
                  description: "With Delete: how long the deleted resource waits for another one to take the topic over; 20 when absent."
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: "has(self.topicName) == has(oldSelf.topicName) && (!has(self.topicName) || self.topicName == oldSelf.topicName)"
                  message: "topicName cannot change: create another KafkaTopic instead"
                - rule: "!has(self.config) || !has(self.replicas) || !has(self.config.min__dot__insync__dot__replicas) || int(self.config.min__dot__insync__dot__replicas) <= self.replicas"
                  message: "min.insync.replicas cannot be above replicas: nothing could be produced"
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
                topicName:
                  type: string
                  description: "The topic's name in Kafka."
                topicId:
                  type: string
                  description: "The topic's id in Kafka."
                adoptedConfigs:
                  type: object
                  additionalProperties:
                    type: string
                  maxProperties: 200
                  description: "Configs that the topic had before. They stay until the spec names or prunes them."
                partitions:
                  type: integer
                  format: int32
                  description: "Number of partitions."
                replicas:
                  type: integer
                  format: int32
                  description: "Replicas of each partition."
                reassigning:
                  type: integer
                  format: int32
                  description: "Partitions whose replicas are being moved."
              default:
                observedGeneration: -1
{{- end }}
