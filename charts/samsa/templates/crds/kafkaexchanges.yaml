{{- /* Made by npm run gen from operator/resources: change it there. */}}
{{- if eq (include "samsa.definitions" . | trim) "true" }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
  name: kafkaexchanges.samsa.io
spec:
  group: samsa.io
  scope: Namespaced
  names:
    kind: KafkaExchange
    listKind: KafkaExchangeList
    plural: kafkaexchanges
    singular: kafkaexchange
    shortNames:
      - kex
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
          description: "An exchange for RabbitMQ's clients in a Samsa cluster, with its bindings."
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
                  description: "The cluster that the exchange is in."
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "the exchange cannot move to another cluster"
                name:
                  type: string
                  maxLength: 255
                  minLength: 1
                  description: "The name of the exchange; that of this resource when absent."
                vhost:
                  type: string
                  maxLength: 255
                  minLength: 1
                  default: "/"
                  description: "Its virtual host, which is created if it does not exist, and never deleted."
                type:
                  type: string
                  enum:
                    - direct
                    - fanout
                    - topic
                    - headers
                    - x-consistent-hash
                    - x-delayed-message
                  description: "When absent: that of the existing exchange, or else direct."
                durable:
                  type: boolean
                  description: "When absent: that of the existing exchange, or else true."
                autoDelete:
                  type: boolean
                  description: "The exchange goes with its last binding, and is declared again. When absent: that of the existing exchange, or else false."
                internal:
                  type: boolean
                  description: "Only exchanges can send to it. When absent: that of the existing exchange, or else false."
                arguments:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: "Such as alternate-exchange. They cannot change."
                bindings:
                  type: array
                  items:
                    type: object
                    properties:
                      destination:
                        type: string
                        maxLength: 255
                        minLength: 1
                        description: "A queue or exchange of the vhost."
                      destinationType:
                        type: string
                        enum:
                          - queue
                          - exchange
                        description: "A queue when absent."
                      routingKey:
                        type: string
                        maxLength: 255
                        description: "Empty when absent."
                      arguments:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        description: "For an exchange of the type headers."
                    required:
                      - destination
                  maxItems: 1000
                  x-kubernetes-list-type: atomic
                  description: "Where its messages go. A binding that is removed from here is deleted; those that were never here stay."
                deletionPolicy:
                  type: string
                  enum:
                    - Retain
                    - Delete
                  description: "Whether the exchange and its bindings are kept when this resource is deleted; Retain when absent."
                deletionDelaySeconds:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 86400
                  description: "With Delete: how long the deleted resource waits for another one to take over; 20 when absent."
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: "has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name == oldSelf.name)"
                  message: "name cannot change: create another KafkaExchange instead"
                - rule: "has(self.vhost) == has(oldSelf.vhost) && (!has(self.vhost) || self.vhost == oldSelf.vhost)"
                  message: "vhost cannot change: create another KafkaExchange instead"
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
                  description: "The name of the exchange, once this resource has created or adopted it."
                type:
                  type: string
                  description: "The exchange's type."
                adoptedArguments:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: "Arguments that it had before, and that the spec does not name. They stay."
                bindings:
                  type: array
                  items:
                    type: object
                    properties:
                      destination:
                        type: string
                        minLength: 1
                        description: "A queue or exchange of the vhost."
                      destinationType:
                        type: string
                        enum:
                          - queue
                          - exchange
                        description: "A queue when absent."
                      routingKey:
                        type: string
                        description: "Empty when absent."
                      arguments:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        description: "For an exchange of the type headers."
                    required:
                      - destination
                  maxItems: 2000
                  x-kubernetes-list-type: atomic
                  description: "The bindings that this resource has created or adopted."
              default:
                observedGeneration: -1
{{- end }}
