{{- /* Made by npm run gen from operator/resources: change it there. */}}
{{- if eq (include "samsa.definitions" . | trim) "true" }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
  name: kafkaqueues.samsa.io
spec:
  group: samsa.io
  scope: Namespaced
  names:
    kind: KafkaQueue
    listKind: KafkaQueueList
    plural: kafkaqueues
    singular: kafkaqueue
    shortNames:
      - kqu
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
        - name: Type
          type: string
          jsonPath: ".status.type"
        - name: Topic
          type: string
          priority: 1
          jsonPath: ".status.topicName"
        - name: "Topic ID"
          type: string
          priority: 1
          jsonPath: ".status.topicId"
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
          description: "A queue or a stream for RabbitMQ's clients in a Samsa cluster."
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
                  description: "The cluster that the queue is in."
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "the queue cannot move to another cluster"
                name:
                  type: string
                  maxLength: 255
                  minLength: 1
                  description: "The name of the queue; that of this resource when absent."
                vhost:
                  type: string
                  maxLength: 255
                  minLength: 1
                  default: "/"
                  description: "Its virtual host, which is created if it does not exist, and never deleted."
                type:
                  type: string
                  enum:
                    - classic
                    - quorum
                    - stream
                  description: "When absent: that of the existing queue, or else the vhost's default."
                durable:
                  type: boolean
                  description: "When absent: that of the existing queue, or else true."
                autoDelete:
                  type: boolean
                  description: "The queue goes with its last consumer, and is declared again. When absent: that of the existing queue, or else false."
                arguments:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: "Such as x-dead-letter-exchange. They cannot change: a KafkaPolicy can."
                topicConfig:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  maxProperties: 200
                  description: "Configs of the queue's own topic, such as remote.storage.enable. Others stay as they are, and one that is removed from here gets its former value back."
                groupConfig:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  maxProperties: 200
                  description: "Configs of the queue's share group, such as share.retry.delays. They go in the same way."
                deletionPolicy:
                  type: string
                  enum:
                    - Retain
                    - Delete
                  description: "Whether the queue and its messages are kept when this resource is deleted; Retain when absent."
                deletionDelaySeconds:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 86400
                  description: "With Delete: how long the deleted resource waits for another one to take over; 20 when absent."
                deleteIfEmpty:
                  type: boolean
                  description: "With Delete: waits until the queue has no messages."
                deleteIfUnused:
                  type: boolean
                  description: "With Delete: waits until the queue has no consumers."
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: "has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name == oldSelf.name)"
                  message: "name cannot change: create another KafkaQueue instead"
                - rule: "has(self.vhost) == has(oldSelf.vhost) && (!has(self.vhost) || self.vhost == oldSelf.vhost)"
                  message: "vhost cannot change: create another KafkaQueue instead"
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
                  description: "The name of the queue, once this resource has created or adopted it."
                type:
                  type: string
                  description: "The queue's type."
                adoptedArguments:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: "Arguments that it had before, and that the spec does not name. They stay."
                topicName:
                  type: string
                  description: "The topic that has its messages; absent if memory has them."
                topicId:
                  type: string
                  description: "The topic's id in Kafka."
                formerTopicConfig:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        description: "The config."
                      value:
                        type: string
                        description: "Absent if it was not set."
                    required:
                      - name
                  maxItems: 200
                  x-kubernetes-list-type: atomic
                  description: "The values that the configs of topicConfig get back when they leave the spec."
                formerGroupConfig:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        description: "The config."
                      value:
                        type: string
                        description: "Absent if it was not set."
                    required:
                      - name
                  maxItems: 200
                  x-kubernetes-list-type: atomic
                  description: "The values that the configs of groupConfig get back when they leave the spec."
              default:
                observedGeneration: -1
{{- end }}
