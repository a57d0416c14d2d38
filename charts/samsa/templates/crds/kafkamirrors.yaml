{{- /* Made by npm run gen from operator/resources: change it there. */}}
{{- if eq (include "samsa.definitions" . | trim) "true" }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
  name: kafkamirrors.samsa.io
spec:
  group: samsa.io
  scope: Namespaced
  names:
    kind: KafkaMirror
    listKind: KafkaMirrorList
    plural: kafkamirrors
    singular: kafkamirror
    shortNames:
      - kmi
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
        - name: Topics
          type: integer
          jsonPath: ".status.topics"
        - name: Lag
          type: integer
          jsonPath: ".status.lag"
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
          description: "A mirror of another cluster's topics in a Samsa cluster."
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
                  required:
                    - name
                  description: "The cluster that gets the topics, in this namespace."
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "a mirror cannot move to another cluster"
                source:
                  type: object
                  properties:
                    bootstrapServers:
                      type: string
                      maxLength: 4096
                      minLength: 3
                      description: "HOST:PORT, separated by commas."
                    tls:
                      type: object
                      properties:
                        trusted:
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
                          description: "The source's authorities in PEM; the public ones when absent."
                        certificate:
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
                          description: "The mirror's own certificate in PEM, if the source asks for one."
                        key:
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
                          description: "Its key in PEM."
                      description: "Connects by TLS."
                      x-kubernetes-validations:
                        - rule: "has(self.certificate) == has(self.key)"
                          message: "certificate and key go together"
                    authentication:
                      type: object
                      properties:
                        type:
                          type: string
                          enum:
                            - scram-sha-512
                            - scram-sha-256
                            - plain
                          description: "The SASL mechanism."
                        username:
                          type: string
                          maxLength: 1024
                          minLength: 1
                          description: "A user of the source."
                        password:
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
                          description: "That user's password."
                      required:
                        - type
                        - username
                        - password
                      description: "Logs in by a password."
                    oauth:
                      type: object
                      properties:
                        tokenEndpointUri:
                          type: string
                          maxLength: 2048
                          minLength: 9
                          description: "The issuer's https: URL for tokens."
                        clientId:
                          type: string
                          maxLength: 1024
                          minLength: 1
                          description: "A client of the issuer."
                        clientSecret:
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
                          description: "That client's secret."
                        scope:
                          type: string
                          maxLength: 1024
                          description: "Asked for with each token."
                        trusted:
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
                          description: "The issuer's authorities in PEM; the public ones when absent."
                        extensions:
                          type: array
                          items:
                            type: string
                            maxLength: 1024
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: "NAME=VALUE, sent with each token."
                      required:
                        - tokenEndpointUri
                        - clientId
                        - clientSecret
                      description: "Logs in by OAUTHBEARER, with client credentials."
                      x-kubernetes-validations:
                        - rule: "self.tokenEndpointUri.startsWith('https://')"
                          message: "the issuer needs https"
                  required:
                    - bootstrapServers
                  description: "The cluster to follow: any Kafka."
                  x-kubernetes-validations:
                    - rule: "!has(self.authentication) || !has(self.oauth)"
                      message: "give authentication or oauth, not both"
                topics:
                  type: string
                  maxLength: 4096
                  default: ".*"
                  description: "A regular expression for whole names."
                rights:
                  type: boolean
                  default: true
                  description: "Whether all ACLs and quotas follow."
                throttleBytesPerSecond:
                  type: integer
                  format: int64
                  minimum: 1
                  description: "What each broker may fetch."
                promote:
                  type: object
                  properties:
                    topics:
                      type: array
                      items:
                        type: string
                        maxLength: 249
                        minLength: 1
                        pattern: "^[a-zA-Z0-9._-]+$"
                        description: "The topic's name in Kafka."
                        x-kubernetes-validations:
                          - rule: "self != '.' && self != '..'"
                            message: "a topic cannot be named '.' or '..'"
                      maxItems: 1000
                      minItems: 1
                      x-kubernetes-list-type: atomic
                      description: "All when absent."
                    force:
                      type: boolean
                      description: "For a source that is gone: does not wait, and may lose records."
                  description: "Makes topics writable once nothing is behind. This cannot be undone."
              required:
                - clusterRef
                - source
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
                topics:
                  type: integer
                  format: int32
                  description: "Number of topics."
                promoted:
                  type: integer
                  format: int32
                  description: "Topics that are writable."
                lag:
                  type: integer
                  format: int64
                  description: "Offsets that the source is ahead; absent if not known."
                leftOut:
                  type: array
                  items:
                    type: string
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  description: "What the source has, and this cluster does not get."
                usersWithoutPassword:
                  type: array
                  items:
                    type: string
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  description: "The source's SCRAM users that this cluster lacks."
                settingsHash:
                  type: string
                  description: "Of the spec and the versions of its Secrets, as last applied."
              default:
                observedGeneration: -1
{{- end }}
