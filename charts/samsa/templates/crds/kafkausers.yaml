{{- /* Made by npm run gen from operator/resources: change it there. */}}
{{- if eq (include "samsa.definitions" . | trim) "true" }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
  name: kafkausers.samsa.io
spec:
  group: samsa.io
  scope: Namespaced
  names:
    kind: KafkaUser
    listKind: KafkaUserList
    plural: kafkausers
    singular: kafkauser
    shortNames:
      - kus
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
        - name: Authentication
          type: string
          jsonPath: ".spec.authentication.type"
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
          description: "A user of a Samsa cluster."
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
                      description: "Its namespace; that of the user when absent. The cluster must allow it."
                  required:
                    - name
                  description: "The cluster that the user belongs to."
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "a user cannot move to another cluster"
                authentication:
                  type: object
                  properties:
                    type:
                      type: string
                      enum:
                        - scram-sha-512
                        - scram-sha-256
                        - tls
                      description: "scram-*: by a password. tls: by a certificate."
                    password:
                      type: object
                      properties:
                        valueFrom:
                          type: object
                          properties:
                            name:
                              type: string
                              maxLength: 253
                              minLength: 1
                              description: "Name of the Secret."
                            key:
                              type: string
                              maxLength: 253
                              minLength: 1
                              description: "Key in it."
                          required:
                            - name
                            - key
                          description: "The Secret that holds the password."
                      required:
                        - valueFrom
                      description: "A password of your own; the operator makes one when absent."
                    accessKey:
                      type: boolean
                      description: "The name and the password are also the keys of RocketMQ's clients. The brokers then store the password itself."
                    validityDays:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 3650
                      description: "Validity of a tls certificate."
                    renewalDays:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 3650
                      description: "Days before its end at which a certificate is renewed."
                  required:
                    - type
                  description: "Credentials that the operator makes; none when absent."
                  x-kubernetes-validations:
                    - rule: "self.type != 'tls' || !has(self.password)"
                      message: "password is for scram-sha-256 and scram-sha-512: a tls user has a certificate"
                    - rule: "self.type != 'tls' || !has(self.accessKey) || !self.accessKey"
                      message: "accessKey is for scram-sha-256 and scram-sha-512: the password is the secret key"
                    - rule: "self.type == 'tls' || (!has(self.validityDays) && !has(self.renewalDays))"
                      message: "validityDays and renewalDays are for tls: a password does not expire"
                    - rule: "!has(self.validityDays) || !has(self.renewalDays) || self.renewalDays < self.validityDays"
                      message: "renewalDays must be below validityDays"
                username:
                  type: string
                  maxLength: 253
                  pattern: "^[^\\s*]([^*]*[^\\s*])?$"
                  description: "Name of a user without `authentication`, as the tokens of an OAuth issuer have it: alice@example.org. That of the KafkaUser when absent."
                  x-kubernetes-validations:
                    - rule: "!self.startsWith('CN=') && !self.startsWith('samsa:')"
                      message: "names that begin with CN= or samsa: are for certificates and for Samsa itself"
                superUser:
                  type: boolean
                  default: false
                  description: "May do everything."
                acls:
                  type: array
                  items:
                    type: object
                    properties:
                      resource:
                        type: object
                        properties:
                          type:
                            type: string
                            enum:
                              - topic
                              - group
                              - cluster
                              - transactionalId
                              - mqtt
                            description: "Kafka's resource type, or mqtt for a filter such as devices/%u/#."
                          name:
                            type: string
                            maxLength: 249
                            description: "Its name, or the beginning of it."
                          patternType:
                            type: string
                            enum:
                              - literal
                              - prefix
                            default: literal
                            description: "prefix: all resources whose names begin with `name`."
                        required:
                          - type
                        description: "What the right is for."
                        x-kubernetes-validations:
                          - rule: "self.type == 'cluster' || has(self.name)"
                            message: "name is required for a topic, a group and a transactionalId"
                          - rule: "self.type != 'mqtt' || (has(self.name) && self.patternType == 'literal')"
                            message: "mqtt needs a filter as its name, with /# in place of patternType prefix"
                          - rule: "self.type != 'mqtt' || !has(self.name) || !self.name.matches('^$|^[$]share/|[^/]([+#]|%[uc])|([+]|%[uc])[^/]|#.')"
                            message: "a filter has +, #, %u and %c as whole levels, # last, and no $share"
                      operations:
                        type: array
                        items:
                          type: string
                          enum:
                            - All
                            - Read
                            - Write
                            - Create
                            - Delete
                            - Alter
                            - Describe
                            - ClusterAction
                            - DescribeConfigs
                            - AlterConfigs
                            - IdempotentWrite
                        maxItems: 11
                        minItems: 1
                        x-kubernetes-list-type: set
                        description: "Kafka's operations."
                      type:
                        type: string
                        enum:
                          - allow
                          - deny
                        default: allow
                        description: "deny wins over every allow."
                      host:
                        type: string
                        maxLength: 253
                        default: "*"
                        description: "IP address or subnet, such as 10.0.0.0/24, of the clients; '*': all."
                    required:
                      - resource
                      - operations
                    description: "One right, or its denial."
                  maxItems: 200
                  x-kubernetes-list-type: atomic
                  description: "The rights of the user."
                quotas:
                  type: object
                  properties:
                    producerByteRate:
                      type: integer
                      format: int64
                      minimum: 1
                      description: "Bytes per second."
                    consumerByteRate:
                      type: integer
                      format: int64
                      minimum: 1
                      description: "Bytes per second."
                    requestPercentage:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 10000
                      description: "Processor time, in percent of one core."
                    controllerMutationRate:
                      type: integer
                      format: int32
                      minimum: 1
                      description: "Partitions per second."
                  description: "Limits of the user on each broker."
                pruneAdopted:
                  type: boolean
                  description: "Removes what the user had before and this spec does not name."
                secretName:
                  type: string
                  maxLength: 253
                  description: "Name of the user's Secret; the user's own when absent."
                template:
                  type: object
                  properties:
                    secret:
                      type: object
                      properties:
                        metadata:
                          type: object
                          properties:
                            labels:
                              type: object
                              additionalProperties:
                                type: string
                                maxLength: 63
                                pattern: "^([a-zA-Z0-9]([-_.a-zA-Z0-9]*[a-zA-Z0-9])?)?$"
                              maxProperties: 64
                              description: "Labels to add."
                              x-kubernetes-validations:
                                - rule: "self.all(key, !key.startsWith('samsa.io/') && key != 'app.kubernetes.io/name' && key != 'app.kubernetes.io/instance' && key != 'app.kubernetes.io/managed-by')"
                                  message: "the operator sets the labels samsa.io/* and app.kubernetes.io/name, instance and managed-by: choose other keys"
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                                maxLength: 4096
                              maxProperties: 64
                              description: "Annotations to add."
                              x-kubernetes-validations:
                                - rule: "self.all(key, !key.startsWith('samsa.io/'))"
                                  message: "the annotations samsa.io/* cannot be part of a template: choose other keys"
                          description: "Also for existing objects. What is taken out here is removed from them."
                      description: "For the user's Secret."
                  description: "Changes to the operator's own objects."
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: "has(self.secretName) == has(oldSelf.secretName) && (!has(self.secretName) || self.secretName == oldSelf.secretName)"
                  message: "secretName cannot change: applications read it"
                - rule: "!has(self.username) || !has(self.authentication)"
                  message: "username is for users without authentication: others have the KafkaUser's name"
                - rule: "has(self.username) == has(oldSelf.username) && (!has(self.username) || self.username == oldSelf.username)"
                  message: "username cannot change: create another KafkaUser"
                - rule: "has(self.authentication) || !has(self.template) || !has(self.template.secret)"
                  message: "template.secret needs authentication: a user without it has no Secret"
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
                username:
                  type: string
                  description: "The principal's name."
                secretName:
                  type: string
                  description: "Name of the Secret with the credentials."
                adopted:
                  type: array
                  items:
                    type: string
                  maxItems: 2000
                  x-kubernetes-list-type: atomic
                  description: "Rights, quotas and passwords that the user had before. They stay until the spec names or prunes them."
                certificateNotAfter:
                  type: string
                  format: date-time
                  description: "End of the certificate."
              default:
                observedGeneration: -1
{{- end }}
