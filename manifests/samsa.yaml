# Made by npm run gen -- manifests from charts/samsa: the operator and its resources.
#   kubectl apply --server-side -f manifests/samsa.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: samsa-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# Source: samsa/templates/policies.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: samsa-operator
  namespace: samsa-system
  labels:
    app.kubernetes.io/name: samsa-operator
    app.kubernetes.io/instance: samsa
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/managed-by: kubectl
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: samsa-operator
      app.kubernetes.io/instance: samsa
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 8080
          protocol: TCP
---
# Source: samsa/templates/policies.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: samsa-operator
  namespace: samsa-system
  labels:
    app.kubernetes.io/name: samsa-operator
    app.kubernetes.io/instance: samsa
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/managed-by: kubectl
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: samsa-operator
      app.kubernetes.io/instance: samsa
---
# Source: samsa/templates/rbac.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: samsa-operator
  namespace: samsa-system
  labels:
    app.kubernetes.io/name: samsa-operator
    app.kubernetes.io/instance: samsa
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/managed-by: kubectl
---
# Source: samsa/templates/crds/kafkaclusters.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: kafkaclusters.samsa.io
spec:
  group: samsa.io
  scope: Namespaced
  names:
    kind: KafkaCluster
    listKind: KafkaClusterList
    plural: kafkaclusters
    singular: kafkacluster
    shortNames:
      - kc
    categories:
      - samsa
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: ".spec.scaleTo"
          statusReplicasPath: ".status.brokers"
          labelSelectorPath: ".status.selector"
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
        - name: Brokers
          type: integer
          jsonPath: ".status.readyBrokers"
        - name: Leader
          type: integer
          priority: 1
          jsonPath: ".status.leader"
        - name: Version
          type: string
          jsonPath: ".status.version"
        - name: Reason
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
        - name: Backup
          type: string
          jsonPath: ".status.conditions[?(@.type==\"BackupReady\")].reason"
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
      schema:
        openAPIV3Schema:
          title: Samsa 0.6.0
          type: object
          description: "A Samsa cluster: brokers and controllers, their listeners, volumes and settings."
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
                version:
                  type: string
                  maxLength: 63
                  description: "Release of Samsa; the operator's own when absent."
                image:
                  type: string
                  maxLength: 500
                  pattern: "^\\S+$"
                  description: "Whole name of the image of the nodes, also with a digest, in place of version."
                finalizeUpgrade:
                  type: boolean
                  description: "Whether an upgrade is finalized once all nodes run the new release, which ends the way back; true when absent."
                nodePools:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 25
                        minLength: 1
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                        description: "Part of the names of its pods."
                      roles:
                        type: array
                        items:
                          type: string
                          enum:
                            - broker
                            - controller
                        maxItems: 2
                        minItems: 1
                        x-kubernetes-list-type: set
                        description: "Roles of its nodes: broker, controller or both."
                      replicas:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 500
                        description: "Number of nodes."
                      brokersPerPod:
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 32
                        description: "Brokers in each of its pods, to use that many cores; 1 when absent. They share the pod's volumes and memory. Further brokers have the node's id plus 1000, 2000 and so on."
                      volumes:
                        type: array
                        items:
                          type: object
                          properties:
                            id:
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 99
                              description: "Identifies the volume within a node."
                            size:
                              type: string
                              maxLength: 20
                              pattern: "^[0-9]+(\\.[0-9]+)?([KMGTPE]i?)?$"
                              description: "Such as 100Gi. Volumes that are larger stay so."
                            autoGrow:
                              type: object
                              properties:
                                maxSize:
                                  type: string
                                  maxLength: 20
                                  pattern: "^[0-9]+(\\.[0-9]+)?([KMGTPE]i?)?$"
                                  description: "It grows no further."
                              required:
                                - maxSize
                              description: "A broker's volume grows by half whenever it is 80 % full."
                            class:
                              type: string
                              maxLength: 253
                              description: "StorageClass of new claims; Kubernetes' default when absent."
                            accessMode:
                              type: string
                              enum:
                                - ReadWriteOnce
                                - ReadWriteOncePod
                              default: ReadWriteOnce
                              description: "Access mode of new volume claims; existing ones keep theirs. With ReadWriteOncePod Kubernetes refuses a second pod; the CSI driver must support it."
                          required:
                            - id
                            - size
                        maxItems: 16
                        minItems: 1
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - id
                        description: "Volumes of each node. The first one holds the metadata log. Nodes keep a volume that is taken out."
                      resources:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        description: "ResourceRequirements of the node's container."
                      topologyKey:
                        type: string
                        maxLength: 253
                        default: topology.kubernetes.io/zone
                        description: "Label of Kubernetes' nodes whose value becomes the rack of a broker."
                      zones:
                        type: array
                        items:
                          type: string
                          maxLength: 63
                        maxItems: 20
                        minItems: 1
                        x-kubernetes-list-type: set
                        description: "Values of topologyKey over which its nodes are spread. Each node is bound to one."
                      template:
                        type: object
                        properties:
                          pod:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Merged into its pods: `metadata` and `spec`. Fields of `spec`, such as tolerations, may also stand at the top."
                          service:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Merged into the Services of its nodes."
                          persistentVolumeClaim:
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
                            description: "For the volume claims of its nodes."
                        description: "Changes to the operator's own objects."
                    required:
                      - name
                      - roles
                      - replicas
                      - volumes
                    x-kubernetes-validations:
                      - rule: "!has(self.brokersPerPod) || self.brokersPerPod == 1 || 'broker' in self.roles"
                        message: "brokersPerPod is for pools with the role broker: remove it"
                      - rule: "self.roles == oldSelf.roles"
                        message: "the roles of a pool cannot change: its nodes hold votes and records. Add a pool instead"
                      - rule: "self.volumes[0].id == oldSelf.volumes[0].id"
                        message: "the first volume of a pool holds the metadata log and stays first: add others after it"
                      - rule: "has(self.zones) == has(oldSelf.zones)"
                        message: "a pool has zones from its start or never, because volumes cannot move: add a pool"
                  maxItems: 20
                  minItems: 1
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Groups of nodes with the same roles, volumes and resources."
                scaleTo:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 500
                  description: "Set by `kubectl scale` and autoscalers, not in manifests. Unless the cluster is `autoscaled`, the operator moves it into `replicas` of the pool of brokers."
                autoscaled:
                  type: boolean
                  description: "A HorizontalPodAutoscaler or KEDA sets the number of brokers. `replicas` of their pool is then the least number."
                listeners:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 11
                        minLength: 1
                        pattern: "^[a-z][a-z0-9]*$"
                        description: "Part of the names of its Services."
                      port:
                        type: integer
                        format: int32
                        minimum: 1024
                        maximum: 65535
                        description: "Port of the pods and Services."
                      protocol:
                        type: string
                        enum:
                          - kafka
                          - grpc
                          - rest
                          - amqp
                          - stomp
                          - mqtt
                          - rocketmq
                          - management
                          - registry
                          - catalog
                        description: "kafka when absent; grpc is the API of @samsa/client, rest the HTTP API, management RabbitMQ's HTTP API, rocketmq RocketMQ's two protocols, registry the schema registry, catalog that of Iceberg tables. With all but kafka any broker serves any client, so there is only the bootstrap Service."
                      type:
                        type: string
                        enum:
                          - internal
                          - nodeport
                          - loadbalancer
                          - cluster-ip
                          - ingress
                          - tlsroute
                        description: "internal and cluster-ip: from within Kubernetes, by the names of pods or by a Service for each broker. nodeport and loadbalancer: from outside. ingress and tlsroute: from outside, through one proxy for all brokers."
                      tls:
                        type: boolean
                        default: false
                        description: "Connections are encrypted."
                      authentication:
                        type: object
                        properties:
                          type:
                            type: string
                            enum:
                              - none
                              - tls
                              - scram-sha-256
                              - scram-sha-512
                              - oauth
                            description: "tls: by client certificates. scram-*: by names and passwords. oauth: by signed tokens."
                          validIssuerUri:
                            type: string
                            maxLength: 500
                            pattern: "^[^\\s,]+$"
                            description: "oauth: the issuer that a token must name in `iss`."
                          jwksEndpointUri:
                            type: string
                            maxLength: 500
                            pattern: "^https://(([a-zA-Z0-9_-]+\\.)*[a-zA-Z][a-zA-Z0-9_-]*|((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])\\.){3}(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9]))(:([0-5]?[0-9]{1,4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?(/[a-zA-Z0-9._~%/?&=:+@-]*)?$"
                            description: "oauth: https URL of the issuer's public keys."
                          jwksRefreshSeconds:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 86400
                            description: "oauth: age at which the keys are fetched again; 300 when absent."
                          checkAudience:
                            type: boolean
                            description: "oauth: a token must name `clientId` in `aud`. Otherwise it must have no `aud`."
                          clientId:
                            type: string
                            maxLength: 253
                            pattern: "^[^\\s,]+$"
                            description: "oauth: the audience of the brokers."
                          userNameClaim:
                            type: string
                            maxLength: 253
                            pattern: "^[^\\s,]+$"
                            description: "oauth: the claim with the name of the user; `sub` when absent."
                          maxSecondsWithoutReauthentication:
                            type: integer
                            format: int32
                            minimum: 1
                            description: "oauth: clients log in again after this time, or earlier if their token ends."
                          tlsTrustedCertificates:
                            type: array
                            items:
                              type: object
                              properties:
                                secretName:
                                  type: string
                                  maxLength: 253
                                  minLength: 1
                                  description: "Name of the Secret."
                                certificate:
                                  type: string
                                  maxLength: 253
                                  description: "Its key with certificates in PEM."
                              required:
                                - secretName
                                - certificate
                            maxItems: 10
                            minItems: 1
                            x-kubernetes-list-type: atomic
                            description: "oauth: authorities of the server of the keys; the public ones when absent."
                        required:
                          - type
                        description: "How clients log in; not at all when absent. A listener for outside clients must have it."
                        x-kubernetes-validations:
                          - rule: "self.type != 'oauth' || (has(self.validIssuerUri) && has(self.jwksEndpointUri))"
                            message: "authentication by oauth needs validIssuerUri and jwksEndpointUri"
                          - rule: "self.type == 'oauth' || !(has(self.validIssuerUri) || has(self.jwksEndpointUri) || has(self.jwksRefreshSeconds) || has(self.checkAudience) || has(self.clientId) || has(self.userNameClaim) || has(self.maxSecondsWithoutReauthentication) || has(self.tlsTrustedCertificates))"
                            message: "only authentication by oauth has other fields than type"
                          - rule: "has(self.clientId) == (has(self.checkAudience) && self.checkAudience)"
                            message: "clientId is the audience of tokens: set it together with checkAudience: true"
                      networkPolicyPeers:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        maxItems: 50
                        minItems: 1
                        x-kubernetes-list-type: atomic
                        description: "Who may connect to this port, as in `from` of a NetworkPolicy: podSelector, namespaceSelector or ipBlock. When absent: everyone, unless networkPolicy.defaultDeny is set."
                      certificate:
                        type: object
                        properties:
                          secretName:
                            type: string
                            maxLength: 253
                            description: "Secret with tls.crt and tls.key, as cert-manager makes it."
                        required:
                          - secretName
                        description: "Certificate of one's own, in place of one of the cluster's authority."
                      bootstrap:
                        type: object
                        properties:
                          host:
                            type: string
                            maxLength: 253
                            pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?\\.)*[a-z]([-a-z0-9]*[a-z0-9])?$"
                            description: "Host of its Ingress or TLSRoute."
                          nodePort:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 65535
                            description: "Port on Kubernetes' nodes, for listeners of type nodeport."
                          port:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 65535
                            description: "Port of its load balancer, such as 443; the listener's when absent."
                          alternativeNames:
                            type: array
                            items:
                              type: string
                              maxLength: 253
                              pattern: "^([a-zA-Z0-9.*_-]+|[a-fA-F0-9:]+)$"
                            maxItems: 20
                            x-kubernetes-list-type: set
                            description: "Further host names and addresses in the certificates of brokers."
                          annotations:
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 1000
                            maxProperties: 30
                            description: "Added to the listener's annotations; equal names are replaced."
                        description: "The Service that clients connect to first."
                      brokers:
                        type: array
                        items:
                          type: object
                          properties:
                            nodeId:
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 2147483647
                              description: "Id of the broker."
                            host:
                              type: string
                              maxLength: 253
                              pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?\\.)*[a-z]([-a-z0-9]*[a-z0-9])?$"
                              description: "Host of its Ingress or TLSRoute, in place of that from hostTemplate."
                            advertisedHost:
                              type: string
                              maxLength: 253
                              pattern: "^([a-zA-Z0-9.*_-]+|[a-fA-F0-9:]+)$"
                              description: "Host that clients are told to connect to."
                            advertisedPort:
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 65535
                              description: "Port that clients are told to connect to."
                            nodePort:
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 65535
                              description: "Port on Kubernetes' nodes, for listeners of type nodeport."
                          required:
                            - nodeId
                        maxItems: 500
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - nodeId
                        description: "Addresses of single brokers, where the ones found by the operator are wrong."
                      hostTemplate:
                        type: string
                        maxLength: 253
                        pattern: "^[a-z0-9.-]*(\\{nodeId\\}[a-z0-9.-]*)+$"
                        description: "Host of the Ingress or TLSRoute of each broker; {nodeId} is its node id."
                      class:
                        type: string
                        maxLength: 253
                        minLength: 1
                        description: "ingressClassName of its Ingresses, or loadBalancerClass of its Services."
                      parentRefs:
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                              maxLength: 253
                              minLength: 1
                              description: "Name of the Gateway."
                            namespace:
                              type: string
                              maxLength: 63
                              description: "Its namespace; the cluster's when absent."
                            sectionName:
                              type: string
                              maxLength: 253
                              description: "Name of one of its listeners."
                            port:
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 65535
                              description: "Port of its listeners."
                            kind:
                              type: string
                              maxLength: 63
                              description: "Gateway when absent."
                            group:
                              type: string
                              maxLength: 253
                              description: "gateway.networking.k8s.io when absent."
                          required:
                            - name
                        maxItems: 32
                        minItems: 1
                        x-kubernetes-list-type: atomic
                        description: "The Gateways of its TLSRoutes."
                      advertisedPortTemplate:
                        type: string
                        maxLength: 5
                        pattern: "^[1-9][0-9]*$"
                        description: "Port of the Ingress controller or Gateway, as \"9094\"; 443 when absent."
                        x-kubernetes-validations:
                          - rule: "int(self) <= 65535"
                            message: "a port is 65535 at most"
                      advertisedHostTemplate:
                        type: string
                        maxLength: 253
                        pattern: "^[a-zA-Z0-9.{}_-]+$"
                        description: "Host that clients are told for each broker; {nodeId} stands for its node id."
                      annotations:
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 1000
                        maxProperties: 30
                        description: "Annotations of its Services, or else of its Ingresses or TLSRoutes, for external-dns and load balancers. Those with {nodeId} go to single brokers only, with the node id in its place."
                      ipFamilyPolicy:
                        type: string
                        enum:
                          - SingleStack
                          - PreferDualStack
                          - RequireDualStack
                        description: "ipFamilyPolicy of its Services. Internal listeners share a Service: the first one's counts."
                      ipFamilies:
                        type: array
                        items:
                          type: string
                          enum:
                            - IPv4
                            - IPv6
                        maxItems: 2
                        minItems: 1
                        x-kubernetes-list-type: atomic
                        description: "ipFamilies of its Services, in order of preference."
                      externalTrafficPolicy:
                        type: string
                        enum:
                          - Cluster
                          - Local
                        description: "externalTrafficPolicy of its Services. Local keeps clients' addresses."
                      sourceRanges:
                        type: array
                        items:
                          type: string
                          maxLength: 64
                        maxItems: 50
                        x-kubernetes-list-type: set
                        description: "Networks that a load balancer accepts clients from, as 10.0.0.0/8."
                      proxyProtocol:
                        type: object
                        properties:
                          trustedAddresses:
                            type: array
                            items:
                              type: string
                              maxLength: 64
                              pattern: "^[0-9a-fA-F.:]+(/[0-9]{1,3})?$"
                            maxItems: 50
                            minItems: 1
                            x-kubernetes-list-type: set
                            description: "Addresses or networks from which the balancer connects, as pods see them."
                        required:
                          - trustedAddresses
                        description: "Only a load balancer may connect, and names each client by the PROXY protocol."
                    required:
                      - name
                      - port
                      - type
                    x-kubernetes-validations:
                      - rule: "!(self.name in ['controller', 'grpc'])"
                        message: "controller and grpc are names of listeners that nodes have for each other"
                      - rule: "!(self.port in [8080, 19092, 19093, 19094])"
                        message: "nodes use the ports 8080, 19092, 19093 and 19094 themselves"
                      - rule: "!has(self.authentication) || self.authentication.type != 'tls' || self.tls"
                        message: "authentication by tls needs tls: true"
                      - rule: "!has(self.authentication) || self.authentication.type != 'oauth' || self.tls"
                        message: "authentication by oauth needs tls: true, or tokens could be read and used again"
                      - rule: "!(self.type in ['nodeport', 'loadbalancer', 'ingress', 'tlsroute']) || has(self.authentication) || (oldSelf.hasValue() && oldSelf.value().type in ['nodeport', 'loadbalancer', 'ingress', 'tlsroute'] && (!has(oldSelf.value().authentication) || oldSelf.value().authentication.type == 'none'))"
                        optionalOldSelf: true
                        message: "anyone outside Kubernetes could use this listener: give it authentication, or write authentication: { type: none }"
                      - rule: "(!has(self.protocol) || self.protocol == 'kafka') || self.protocol in ['grpc', 'rest', 'mqtt', 'rocketmq', 'registry', 'catalog'] || (has(self.authentication) && !(self.authentication.type in ['none', 'oauth']))"
                        message: "amqp, stomp and management need authentication scram-sha-512, scram-sha-256 or tls"
                      - rule: "(!has(self.protocol) || self.protocol == 'kafka') || !(has(self.brokers) || has(self.hostTemplate) || (has(self.advertisedHostTemplate) && !(has(self.protocol) && self.protocol == 'rocketmq')))"
                        message: "brokers, hostTemplate and advertisedHostTemplate are for protocol kafka; the last also for rocketmq"
                      - rule: "!(has(self.protocol) && self.protocol == 'rocketmq') || !(self.type in ['ingress', 'tlsroute'])"
                        message: "RocketMQ's Java clients name no host in TLS: use type loadbalancer or nodeport"
                      - rule: "!(has(self.protocol) && self.protocol == 'rocketmq') || !has(self.authentication) || self.authentication.type != 'oauth'"
                        message: "RocketMQ's clients send no tokens: use scram-sha-512, scram-sha-256 or tls"
                      - rule: "!(self.type in ['ingress', 'tlsroute']) || self.tls"
                        message: "ingress and tlsroute need tls: true: the proxy routes by the host name in TLS"
                      - rule: "!(self.type in ['ingress', 'tlsroute']) || (has(self.bootstrap) && has(self.bootstrap.host) && (!(!has(self.protocol) || self.protocol == 'kafka') || has(self.hostTemplate) || has(self.brokers)))"
                        message: "ingress and tlsroute need bootstrap.host, and hostTemplate or hosts in brokers"
                      - rule: "self.type in ['ingress', 'tlsroute'] || !(has(self.hostTemplate) || has(self.advertisedPortTemplate) || (has(self.bootstrap) && has(self.bootstrap.host)) || (has(self.brokers) && self.brokers.exists(one, has(one.host))))"
                        message: "host, hostTemplate and advertisedPortTemplate are for types ingress and tlsroute"
                      - rule: "(self.type == 'tlsroute') == has(self.parentRefs)"
                        message: "a listener of type tlsroute needs parentRefs, and no other has them"
                      - rule: "self.type in ['ingress', 'loadbalancer'] || !has(self.class)"
                        message: "class is for listeners of type ingress or loadbalancer"
                      - rule: "self.type == 'loadbalancer' || !has(self.bootstrap) || !has(self.bootstrap.port)"
                        message: "bootstrap.port is for listeners of type loadbalancer"
                      - rule: "!has(self.certificate) || self.tls"
                        message: "certificate needs tls: true"
                      - rule: "self.type == 'nodeport' || !has(self.bootstrap) || !has(self.bootstrap.nodePort)"
                        message: "bootstrap.nodePort is for listeners of type nodeport"
                  maxItems: 20
                  minItems: 1
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Ports for clients, each with its own kind of access, encryption and log-in."
                  x-kubernetes-validations:
                    - rule: "self.all(one, self.filter(other, other.port == one.port).size() == 1)"
                      message: "two listeners cannot have the same port"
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
                    default.replication.factor:
                      anyOf:
                        - type: integer
                        - type: string
                      x-kubernetes-int-or-string: true
                  description: "Broker configs under Kafka's names. The operator refuses those that other fields decide: listeners, node and controller identity, log directories, MQTT rules, ssl, sasl and authorization."
                  x-kubernetes-validations:
                    - rule: "!has(self.min__dot__insync__dot__replicas) || !has(self.default__dot__replication__dot__factor) || int(self.min__dot__insync__dot__replicas) <= int(self.default__dot__replication__dot__factor)"
                      message: "min.insync.replicas cannot be above default.replication.factor"
                topics:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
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
                      pruneAdopted:
                        type: boolean
                        description: "Removes the configs that the topic had before and `config` does not name."
                    required:
                      - name
                  maxItems: 200
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Topics of a small set-up, without a KafkaTopic each. Never deleted from here."
                topicNamespaces:
                  type: array
                  items:
                    type: string
                    maxLength: 63
                  maxItems: 100
                  x-kubernetes-list-type: set
                  description: "Other namespaces whose KafkaTopics and KafkaUsers may do anything in this cluster; '*': all."
                tenants:
                  type: array
                  items:
                    type: object
                    properties:
                      namespace:
                        type: string
                        maxLength: 63
                        minLength: 1
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                        description: "Its resources may name this cluster."
                      prefix:
                        type: string
                        maxLength: 100
                        pattern: "^[a-zA-Z0-9][a-zA-Z0-9._-]*$"
                        description: "How the names of its topics, groups, users, queues, vhosts and subjects begin."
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
                        description: "The most that each of its users may ask for, and what it gets unless it asks."
                    required:
                      - namespace
                      - prefix
                  maxItems: 500
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - namespace
                  description: "Namespaces with limits. These also hold for one that topicNamespaces admits."
                networkPolicy:
                  type: object
                  properties:
                    enabled:
                      type: boolean
                      default: true
                      description: "The operator keeps NetworkPolicies."
                    defaultDeny:
                      type: boolean
                      default: false
                      description: "Ports without networkPolicyPeers are open only to the cluster's own pods."
                  description: "The NetworkPolicies of the nodes and the console."
                mqtt:
                  type: object
                  properties:
                    rules:
                      type: array
                      items:
                        type: object
                        properties:
                          filter:
                            type: string
                            maxLength: 253
                            minLength: 1
                            description: "The names that it is for, as sensors/#."
                          topic:
                            type: string
                            maxLength: 249
                            minLength: 1
                            pattern: "^[a-zA-Z0-9._-]+$"
                            description: "The topic's name in Kafka."
                            x-kubernetes-validations:
                              - rule: "self != '.' && self != '..'"
                                message: "a topic cannot be named '.' or '..'"
                          levels:
                            type: array
                            items:
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 201
                            maxItems: 20
                            x-kubernetes-list-type: atomic
                            description: "The levels of a name that choose its partition, from 1; all when absent."
                        required:
                          - filter
                          - topic
                      maxItems: 100
                      x-kubernetes-list-type: atomic
                      description: "The first that matches a name gives its topic; others go to the topic mqtt. If one is removed or gets another topic, sessions lose what they have queued under it."
                  description: "Where the messages of MQTT clients are stored."
                schemaRegistry:
                  type: object
                  properties:
                    port:
                      type: integer
                      format: int32
                      minimum: 1024
                      maximum: 65535
                      default: 8081
                      description: "Port of the pods and Services."
                    tls:
                      type: boolean
                      default: false
                      description: "It is served by HTTPS."
                    authentication:
                      type: object
                      properties:
                        type:
                          type: string
                          enum:
                            - none
                            - tls
                            - scram-sha-256
                            - scram-sha-512
                            - oauth
                          description: "tls: by client certificates. scram-*: by names and passwords. oauth: by signed tokens."
                        validIssuerUri:
                          type: string
                          maxLength: 500
                          pattern: "^[^\\s,]+$"
                          description: "oauth: the issuer that a token must name in `iss`."
                        jwksEndpointUri:
                          type: string
                          maxLength: 500
                          pattern: "^https://(([a-zA-Z0-9_-]+\\.)*[a-zA-Z][a-zA-Z0-9_-]*|((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])\\.){3}(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9]))(:([0-5]?[0-9]{1,4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?(/[a-zA-Z0-9._~%/?&=:+@-]*)?$"
                          description: "oauth: https URL of the issuer's public keys."
                        jwksRefreshSeconds:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 86400
                          description: "oauth: age at which the keys are fetched again; 300 when absent."
                        checkAudience:
                          type: boolean
                          description: "oauth: a token must name `clientId` in `aud`. Otherwise it must have no `aud`."
                        clientId:
                          type: string
                          maxLength: 253
                          pattern: "^[^\\s,]+$"
                          description: "oauth: the audience of the brokers."
                        userNameClaim:
                          type: string
                          maxLength: 253
                          pattern: "^[^\\s,]+$"
                          description: "oauth: the claim with the name of the user; `sub` when absent."
                        maxSecondsWithoutReauthentication:
                          type: integer
                          format: int32
                          minimum: 1
                          description: "oauth: clients log in again after this time, or earlier if their token ends."
                        tlsTrustedCertificates:
                          type: array
                          items:
                            type: object
                            properties:
                              secretName:
                                type: string
                                maxLength: 253
                                minLength: 1
                                description: "Name of the Secret."
                              certificate:
                                type: string
                                maxLength: 253
                                description: "Its key with certificates in PEM."
                            required:
                              - secretName
                              - certificate
                          maxItems: 10
                          minItems: 1
                          x-kubernetes-list-type: atomic
                          description: "oauth: authorities of the server of the keys; the public ones when absent."
                      required:
                        - type
                      description: "How clients log in; not at all when absent. A listener for outside clients must have it."
                      x-kubernetes-validations:
                        - rule: "self.type != 'oauth' || (has(self.validIssuerUri) && has(self.jwksEndpointUri))"
                          message: "authentication by oauth needs validIssuerUri and jwksEndpointUri"
                        - rule: "self.type == 'oauth' || !(has(self.validIssuerUri) || has(self.jwksEndpointUri) || has(self.jwksRefreshSeconds) || has(self.checkAudience) || has(self.clientId) || has(self.userNameClaim) || has(self.maxSecondsWithoutReauthentication) || has(self.tlsTrustedCertificates))"
                          message: "only authentication by oauth has other fields than type"
                        - rule: "has(self.clientId) == (has(self.checkAudience) && self.checkAudience)"
                          message: "clientId is the audience of tokens: set it together with checkAudience: true"
                    networkPolicyPeers:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      maxItems: 50
                      minItems: 1
                      x-kubernetes-list-type: atomic
                      description: "Who may connect to this port, as in `from` of a NetworkPolicy: podSelector, namespaceSelector or ipBlock. When absent: everyone, unless networkPolicy.defaultDeny is set."
                  description: "A Service for the brokers' schema registry, within Kubernetes. For outside clients, add a listener with protocol registry."
                  x-kubernetes-validations:
                    - rule: "!(self.port in [8080, 19092, 19093, 19094])"
                      message: "nodes use the ports 8080, 19092, 19093 and 19094 themselves"
                    - rule: "!has(self.authentication) || self.authentication.type != 'tls' || self.tls"
                      message: "authentication by tls needs tls: true"
                    - rule: "!has(self.authentication) || self.authentication.type != 'oauth' || self.tls"
                      message: "authentication by oauth needs tls: true, or tokens could be read and used again"
                authorization:
                  type: object
                  properties:
                    superUsers:
                      type: array
                      items:
                        type: string
                        maxLength: 255
                      maxItems: 100
                      x-kubernetes-list-type: set
                      description: "Principals that may do everything, as User:admin."
                  description: "Clients need the rights that ACLs give them; who shows no credentials is User:ANONYMOUS."
                  x-kubernetes-validations:
                    - rule: "!has(self.superUsers) || self.superUsers.all(one, one.startsWith('User:') && !one.contains(';'))"
                      message: "superUsers are principals, as User:admin, without a semicolon"
                certificates:
                  type: object
                  properties:
                    cluster:
                      type: object
                      properties:
                        generate:
                          type: boolean
                          default: true
                          description: "False: the authority is taken from a Secret that exists."
                        secretName:
                          type: string
                          maxLength: 253
                          description: "Secret with ca.crt and ca.key."
                        validityDays:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 36500
                          description: "Validity of the authority and of new certificates; when absent, ten years for the authority and 365 days for certificates."
                        renewalDays:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 36500
                          default: 30
                          description: "Days before their end at which certificates are renewed."
                        overlapDays:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 365
                          description: "Days that clients have to load an authority with a new key before it signs; 14 when absent. 0 is five minutes."
                      description: "The authority that signs the brokers' certificates."
                      x-kubernetes-validations:
                        - rule: "self.generate || has(self.secretName)"
                          message: "secretName is required when the authority is not generated"
                        - rule: "self.renewalDays < (has(self.validityDays) ? self.validityDays : 365)"
                          message: "renewalDays must be below validityDays"
                    clients:
                      type: object
                      properties:
                        generate:
                          type: boolean
                          default: true
                          description: "False: the authority is taken from a Secret that exists."
                        secretName:
                          type: string
                          maxLength: 253
                          description: "Secret with ca.crt and ca.key."
                        validityDays:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 36500
                          description: "Validity of the authority and of new certificates; 365 when absent."
                        renewalDays:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 36500
                          default: 30
                          description: "Days before their end at which certificates are renewed."
                      description: "The authority that signs the users' certificates."
                      x-kubernetes-validations:
                        - rule: "self.generate || has(self.secretName)"
                          message: "secretName is required when the authority is not generated"
                        - rule: "self.renewalDays < (has(self.validityDays) ? self.validityDays : 365)"
                          message: "renewalDays must be below validityDays"
                    windows:
                      type: array
                      items:
                        type: object
                        properties:
                          schedule:
                            type: string
                            maxLength: 100
                            description: "When it opens, as a cron line: `0 3 * * SAT,SUN`."
                          timeZone:
                            type: string
                            maxLength: 64
                            minLength: 1
                            description: "Time zone of the schedule, such as Europe/Berlin; UTC when absent."
                          durationMinutes:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 10080
                            description: "How long it stays open."
                        required:
                          - schedule
                          - durationMinutes
                      maxItems: 20
                      x-kubernetes-list-type: atomic
                      description: "Windows in which renewals may begin; at any time when absent."
                  description: "Authorities for the cluster itself and for its clients."
                encryption:
                  type: object
                  properties:
                    enabled:
                      type: boolean
                      default: true
                      description: "False: new segments are not encrypted. Existing ones still need the keys."
                    secretName:
                      type: string
                      maxLength: 253
                      description: "Secret with the key `keys`: a line each, `id = 32 bytes in base64`."
                  required:
                    - secretName
                  description: "Records are encrypted on their volumes, by AES-256-GCM."
                bucket:
                  type: object
                  properties:
                    url:
                      type: string
                      maxLength: 500
                      pattern: "^s3://[-.\\w]+(/[^?#\\s]*)?$"
                      description: "s3://NAME or s3://NAME/PREFIX. Give each cluster a prefix of its own."
                    endpoint:
                      type: string
                      maxLength: 500
                      pattern: "^https?://[^@\\s]+$"
                      description: "URL of an S3 server that is not Amazon's."
                    region:
                      type: string
                      maxLength: 63
                      pattern: "^[-.\\w]+$"
                      description: "Region of the bucket."
                    credentials:
                      type: object
                      properties:
                        secretName:
                          type: string
                          maxLength: 253
                          pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                          description: "Your Secret with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`."
                      required:
                        - secretName
                      description: "Static keys; a change replaces the brokers. When absent, the pods' ServiceAccount counts."
                    ca:
                      type: object
                      properties:
                        secretName:
                          type: string
                          maxLength: 253
                          pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                          description: "Your Secret with `ca.crt`."
                      required:
                        - secretName
                      description: "The authority of the endpoint's certificate."
                    encryption:
                      type: object
                      properties:
                        secretName:
                          type: string
                          maxLength: 253
                          pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                          description: "Your Secret with `keys`: a line each, `id = 32 bytes in base64`."
                      required:
                        - secretName
                      description: "Objects are encrypted. A restore needs these keys: keep a copy outside of Kubernetes."
                    catalogCredentials:
                      type: object
                      properties:
                        secretName:
                          type: string
                          maxLength: 253
                          pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                          description: "Your Secret with `client-id` and `client-secret`."
                      required:
                        - secretName
                      description: "The OAuth2 client for an outside catalog of tables; a change replaces the brokers."
                  required:
                    - url
                  description: "The store of tiered topics, backups and tables."
                restore:
                  type: object
                  properties:
                    clusterId:
                      type: string
                      maxLength: 64
                      pattern: "^[-\\w]+$"
                      description: "The cluster to restore; by default the newest of the line in the bucket."
                  description: "A new cluster restores its bucket, unless that is empty. Others ignore it."
                metrics:
                  type: object
                  properties:
                    podMonitor:
                      type: boolean
                      default: false
                      description: "Creates a PodMonitor for the Prometheus operator."
                    authentication:
                      type: string
                      enum:
                        - Token
                        - None
                      default: Token
                      description: "Token: /metrics asks for the token in the Secret whose name ends in -metrics."
                    networkPolicyPeers:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      maxItems: 50
                      minItems: 1
                      x-kubernetes-list-type: atomic
                      description: "Who may connect to this port, as in `from` of a NetworkPolicy: podSelector, namespaceSelector or ipBlock. When absent: everyone, unless networkPolicy.defaultDeny is set."
                  description: "Access to the metrics of nodes."
                console:
                  type: object
                  properties:
                    replicas:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 10
                      default: 1
                      description: "Number of its pods. Each has log-ins of its own."
                    readOnly:
                      type: boolean
                      default: false
                      description: "Every change is refused."
                    url:
                      type: string
                      maxLength: 300
                      pattern: "^https?://[a-zA-Z0-9._-]+(:[0-9]+)?(/[a-zA-Z0-9_~-][a-zA-Z0-9._~-]*)*/?$"
                      description: "What browsers open, where an Ingress or another proxy stands before it: https://console.example.com, or with a path https://tools.example.com/samsa. The console answers to no other name."
                    listener:
                      type: string
                      maxLength: 253
                      description: "Name of the listener that it connects to. When absent: one with names and passwords, or with oauth if `oidc` is set; internal ones and those with TLS first."
                    oidc:
                      type: object
                      properties:
                        clientId:
                          type: string
                          maxLength: 1024
                          minLength: 1
                          description: "The client of the console at the issuer."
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
                          description: "That client's secret; a public client when absent."
                        scope:
                          type: string
                          maxLength: 1024
                          description: "Scopes beside `openid`, separated by spaces; `profile` when absent."
                        parameters:
                          type: string
                          maxLength: 1024
                          description: "Added to the authorization request, as a query string: `audience=kafka`."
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
                        tokenEndpointUri:
                          type: string
                          maxLength: 2048
                          pattern: "^https://[^\\s]+$"
                          description: "The issuer's URL for tokens. With it the console collects the data of its charts as the client's own user, by client credentials. When absent, there are no charts."
                        tokenScope:
                          type: string
                          maxLength: 1024
                          description: "Asked for at `tokenEndpointUri`. Entra ID needs `api://ID/.default`."
                      required:
                        - clientId
                      description: "Single sign-on by OpenID Connect, at the `validIssuerUri` of a listener with oauth. The redirect URI is `url` followed by /log-in/callback."
                      x-kubernetes-validations:
                        - rule: "!has(self.tokenEndpointUri) || has(self.clientSecret)"
                          message: "tokenEndpointUri needs clientSecret"
                        - rule: "!has(self.tokenScope) || has(self.tokenEndpointUri)"
                          message: "tokenScope needs tokenEndpointUri"
                    connect:
                      type: object
                      properties:
                        url:
                          type: string
                          maxLength: 300
                          pattern: "^https?://[a-zA-Z0-9._-]+(:[0-9]+)?(/[a-zA-Z0-9._~/-]*)?$"
                          description: "URL of the REST API of its workers."
                        username:
                          type: string
                          maxLength: 1024
                          minLength: 1
                          description: "User for HTTP Basic authentication."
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
                          description: "The workers' authorities in PEM; the public ones when absent."
                      required:
                        - url
                      description: "A Kafka Connect cluster, whose connectors the console shows and changes."
                      x-kubernetes-validations:
                        - rule: "has(self.username) == has(self.password)"
                          message: "username and password go together"
                    networkPolicyPeers:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      maxItems: 50
                      minItems: 1
                      x-kubernetes-list-type: atomic
                      description: "Who may connect to this port, as in `from` of a NetworkPolicy: podSelector, namespaceSelector or ipBlock. When absent: everyone, unless networkPolicy.defaultDeny is set."
                    resources:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      description: "ResourceRequirements of its container."
                    template:
                      type: object
                      properties:
                        pod:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          description: "Merged into its pods: `metadata` and `spec`. Fields of `spec`, such as tolerations, may also stand at the top."
                        service:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          description: "Merged into its Service."
                      description: "Changes to the operator's own objects."
                  description: "Pages for browsers that show and change the cluster. People log in as its users. Where no listener asks for names and passwords, only `kubectl port-forward` reaches them."
                  x-kubernetes-validations:
                    - rule: "!has(self.oidc) || has(self.url)"
                      message: "oidc needs url"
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
                      description: "For all Secrets that the operator makes for the cluster."
                    clusterCaCert:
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
                      description: "For the Secret with the authority that clients trust, in addition to `secret`."
                    serviceAccount:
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
                      description: "For the nodes' ServiceAccount, as for a role by IRSA."
                    pod:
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
                      description: "For the pods of all nodes, which are not replaced for it."
                    service:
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
                      description: "For all Services."
                    route:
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
                      description: "For all Ingresses and TLSRoutes."
                    networkPolicy:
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
                      description: "For the NetworkPolicies."
                    podDisruptionBudget:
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
                      description: "For the PodDisruptionBudget."
                    deployment:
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
                      description: "For the console's Deployment."
                    podMonitor:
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
                      description: "For the PodMonitor, as for the label that Prometheus selects."
                  description: "Changes to the operator's own objects."
                updatePolicy:
                  type: object
                  properties:
                    type:
                      type: string
                      enum:
                        - Automatic
                        - OnApproval
                        - Window
                      description: "When pods may be replaced for a change that needs it."
                    windows:
                      type: array
                      items:
                        type: object
                        properties:
                          schedule:
                            type: string
                            maxLength: 100
                            description: "When it opens, as a cron line: `0 3 * * SAT,SUN`."
                          timeZone:
                            type: string
                            maxLength: 64
                            minLength: 1
                            description: "Time zone of the schedule, such as Europe/Berlin; UTC when absent."
                          durationMinutes:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 10080
                            description: "How long it stays open."
                        required:
                          - schedule
                          - durationMinutes
                      maxItems: 20
                      x-kubernetes-list-type: atomic
                      description: "For type Window."
                  required:
                    - type
                  description: "When pods may be replaced."
                  x-kubernetes-validations:
                    - rule: "self.type != 'Window' || (has(self.windows) && self.windows.size() > 0)"
                      message: "type Window needs windows"
                deletionPolicy:
                  type: string
                  enum:
                    - Retain
                    - Delete
                  default: Retain
                  description: "Whether volumes are kept when the cluster is deleted or scaled down."
                rebalance:
                  type: object
                  properties:
                    onScaleUp:
                      type: boolean
                      default: true
                      description: "New brokers get replicas of existing topics."
                    onScaleDown:
                      type: boolean
                      default: true
                      description: "Brokers are removed once their replicas are on others."
                    onLoad:
                      type: string
                      enum:
                        - "Off"
                        - Leaders
                        - Replicas
                      description: "What the cluster moves away from a busy broker; without it, leaders."
                    throttleBytesPerSecond:
                      type: integer
                      format: int64
                      minimum: 1024
                      default: 52428800
                      description: "Limit for the copying of each broker."
                  description: "How replicas and leaders move between brokers."
                lostNodeTimeoutSeconds:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 86400
                  default: 300
                  description: "A pod that is still going so long after its time is forced away, if the cluster has fenced its broker; 0: never."
                paused:
                  type: boolean
                  default: false
                  description: "Nothing is changed while this is true, also not for its topics, users and mirrors."
                hibernated:
                  type: boolean
                  description: "All pods are stopped while this is true; the volumes stay."
              required:
                - nodePools
                - listeners
              x-kubernetes-validations:
                - rule: "self.nodePools.exists(pool, 'broker' in pool.roles)"
                  message: "one node pool at least must have the role broker"
                - rule: "self.nodePools.exists(pool, 'controller' in pool.roles)"
                  message: "one node pool at least must have the role controller"
                - rule: "self.nodePools.filter(pool, 'controller' in pool.roles).map(pool, pool.replicas).sum() in [1, 3, 5, 7]"
                  message: "the controllers of all pools together must be 1, 3, 5 or 7: an even number adds risk and no strength"
                - rule: "self.nodePools.filter(pool, 'broker' in pool.roles).map(pool, pool.replicas).sum() >= 1"
                  message: "there must be one broker at least"
                - rule: "!has(self.config) || !has(self.config.default__dot__replication__dot__factor) || int(self.config.default__dot__replication__dot__factor) <= self.nodePools.filter(pool, 'broker' in pool.roles).map(pool, pool.replicas).sum()"
                  message: "default.replication.factor cannot be above the number of brokers"
                - rule: "!has(self.image) || !has(self.version)"
                  message: "set either image or version"
                - rule: "!has(self.console) || self.listeners.exists(one, (!has(one.protocol) || one.protocol == 'kafka') && !has(one.proxyProtocol) && (!has(self.console.listener) || one.name == self.console.listener) && (has(self.console.oidc) ? (has(one.authentication) && one.authentication.type == 'oauth') : (!has(one.authentication) || !(one.authentication.type in ['tls', 'oauth']))))"
                  message: "the console needs a listener with authentication scram-sha-512, scram-sha-256 or none (with console.oidc: oauth), and protocol kafka, without proxyProtocol; console.listener can only name one of these"
                - rule: "!has(self.schemaRegistry) || !self.listeners.exists(one, one.name == 'registry' || one.port == self.schemaRegistry.port)"
                  message: "beside schemaRegistry no listener can have its port, or the name registry"
                - rule: "!has(self.schemaRegistry) || has(self.schemaRegistry.authentication) || self.listeners.all(one, !has(one.authentication) || one.authentication.type == 'none')"
                  message: "a listener has authentication, so schemaRegistry needs it, too; type none admits anyone"
                - rule: "!has(self.restore) || has(self.bucket)"
                  message: "restore needs the bucket that has the backup"
                - rule: "!has(self.bucket) || has(self.bucket.encryption) || !has(self.encryption) || !self.encryption.enabled"
                  message: "encrypted records would be readable in the bucket: set bucket.encryption"
                - rule: "!self.?autoscaled.orValue(false) || self.nodePools.exists_one(pool, 'broker' in pool.roles) && self.nodePools.all(pool, size(pool.roles) == 1)"
                  message: "autoscaled needs one pool of brokers that are not controllers, because controllers must be 1, 3, 5 or 7: give each role a pool of its own"
                - rule: "!has(self.scaleTo) || self.?autoscaled.orValue(false) || oldSelf.?autoscaled.orValue(false) || self.nodePools.exists_one(pool, 'broker' in pool.roles)"
                  message: "kubectl scale needs a cluster with one pool of brokers: change replicas of a pool in spec.nodePools instead"
                - rule: "!has(self.scaleTo) || self.?autoscaled.orValue(false) || oldSelf.hasValue()"
                  optionalOldSelf: true
                  message: "scaleTo, which kubectl scale sets, cannot go with new replicas of the pool: remove it, or wait until the operator has done so"
                - rule: "!has(self.scaleTo) || self.?autoscaled.orValue(false) || oldSelf.?autoscaled.orValue(false) || !self.nodePools.exists_one(pool, 'broker' in pool.roles) || self.nodePools.all(pool, !('broker' in pool.roles) || oldSelf.nodePools.exists(old, old.name == pool.name && old.replicas == pool.replicas))"
                  message: "scaleTo, which kubectl scale sets, cannot go with new replicas of the pool: remove it, or wait until the operator has done so"
                - rule: "!has(self.scaleTo) || self.?autoscaled.orValue(false) || oldSelf.?autoscaled.orValue(false) || !self.nodePools.exists_one(pool, 'broker' in pool.roles) || self.nodePools.map(pool, !('controller' in pool.roles) ? 0 : 'broker' in pool.roles ? self.scaleTo : pool.replicas).sum() in [1, 3, 5, 7]"
                  message: "these brokers are controllers too, of which there must be 1, 3, 5 or 7: scale to such a number, or add a pool with the role broker alone"
                - rule: "!has(self.scaleTo) || self.?autoscaled.orValue(false) || oldSelf.?autoscaled.orValue(false) || !self.nodePools.exists_one(pool, 'broker' in pool.roles) || !has(self.config) || !has(self.config.default__dot__replication__dot__factor) || int(self.config.default__dot__replication__dot__factor) <= self.scaleTo"
                  message: "there cannot be fewer brokers than default.replication.factor: lower it first"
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
                clusterId:
                  type: string
                  description: "Kafka's id of the cluster."
                prefix:
                  type: string
                  description: "Beginning of the names of its Services."
                version:
                  type: string
                  description: "Release that its nodes run."
                nodes:
                  type: array
                  items:
                    type: object
                    properties:
                      id:
                        type: integer
                        format: int32
                        description: "Node id."
                      pool:
                        type: string
                        description: "Name of its node pool."
                      roles:
                        type: array
                        items:
                          type: string
                        maxItems: 2
                        x-kubernetes-list-type: atomic
                        description: "broker, controller or both."
                      ready:
                        type: boolean
                        description: "Whether its pod is ready."
                      zone:
                        type: string
                        description: "Its rack."
                      brokerCount:
                        type: integer
                        format: int32
                        description: "Its brokers, if it has several. Above brokersPerPod until the others are empty."
                    required:
                      - id
                      - pool
                      - roles
                      - ready
                  maxItems: 500
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - id
                  description: "The nodes of the cluster."
                brokers:
                  type: integer
                  format: int32
                  description: "Number of nodes with the role broker."
                readyBrokers:
                  type: integer
                  format: int32
                  description: "Number of those whose pods are ready, with all brokers."
                selector:
                  type: string
                  description: "Selects the pods of brokers, for an autoscaler."
                voters:
                  type: array
                  items:
                    type: integer
                    format: int32
                  maxItems: 9
                  x-kubernetes-list-type: atomic
                  description: "Node ids of the controllers that vote."
                leader:
                  type: integer
                  format: int32
                  description: "Node id of the active controller."
                listeners:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        description: "Name of the listener."
                      bootstrap:
                        type: string
                        description: "Value for bootstrap.servers of clients."
                      addresses:
                        type: array
                        items:
                          type: string
                        maxItems: 500
                        x-kubernetes-list-type: atomic
                        description: "Address of each broker."
                      certificate:
                        type: string
                        description: "The CA certificate in PEM."
                    required:
                      - name
                  maxItems: 21
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "How clients reach the cluster; spec.schemaRegistry is named registry."
                topics:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        description: "Its name."
                      topicId:
                        type: string
                        description: "The topic's id in Kafka."
                      adoptedConfigs:
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 200
                        description: "Configs that the topic had before. They stay until the spec names or prunes them."
                    required:
                      - name
                  maxItems: 200
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "The topics of the spec."
                console:
                  type: object
                  properties:
                    url:
                      type: string
                      description: "What browsers open; with 127.0.0.1, after `kubectl port-forward`."
                  required:
                    - url
                  description: "The console for browsers."
                bucket:
                  type: object
                  properties:
                    url:
                      type: string
                      description: "Its name and prefix."
                    encrypted:
                      type: boolean
                      description: "Whether brokers have keys for its objects."
                  required:
                    - url
                    - encrypted
                  description: "The bucket that the nodes were given."
                restore:
                  type: object
                  properties:
                    clusterId:
                      type: string
                      description: "The cluster whose backup it was."
                    report:
                      type: array
                      items:
                        type: string
                      maxItems: 20
                      x-kubernetes-list-type: atomic
                      description: "What returned, and what not."
                  required:
                    - clusterId
                    - report
                  description: "The restore that this cluster began with."
                rollout:
                  type: object
                  properties:
                    reason:
                      type: string
                      description: "Why pods are being replaced."
                    next:
                      type: string
                      description: "The pod that goes next."
                    remaining:
                      type: integer
                      format: int32
                      description: "Pods still to go."
                    blockedBy:
                      type: array
                      items:
                        type: string
                      maxItems: 20
                      x-kubernetes-list-type: atomic
                      description: "What must be better before the next pod may go: partitions, voters, a window."
                    since:
                      type: string
                      format: date-time
                      description: "When it began."
                    awaitingApproval:
                      type: boolean
                      description: "Whether it waits for `kubectl samsa approve`."
                  description: "A rolling replacement under way."
                rebalance:
                  type: object
                  properties:
                    state:
                      type: string
                      enum:
                        - Moving
                        - Draining
                        - Done
                        - Failed
                      description: "Draining: replicas leave brokers that are to be removed."
                    brokers:
                      type: array
                      items:
                        type: integer
                        format: int32
                      maxItems: 500
                      x-kubernetes-list-type: atomic
                      description: "Brokers that replicas have been spread over."
                    request:
                      type: string
                      description: "Value of the annotation samsa.io/rebalance that was carried out last."
                    hasBegun:
                      type: boolean
                      description: "The moves that consider traffic have been started."
                    movingPartitions:
                      type: integer
                      format: int32
                      description: "Partitions whose replicas are being moved."
                    message:
                      type: string
                      description: "Why it failed."
                  description: "The last move of replicas by the operator."
              default:
                observedGeneration: -1
          x-kubernetes-validations:
            - rule: "oldSelf.hasValue() || self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')"
              optionalOldSelf: true
              message: "the name of a cluster is part of host names: lower-case letters, digits and hyphens, with a letter first and no dots"
            - rule: "oldSelf.hasValue() || self.spec.nodePools.all(pool, pool.replicas == 0 || self.metadata.name.size() + pool.name.size() + (pool.replicas > 100 ? 5 : pool.replicas > 10 ? 4 : 3) <= 63)"
              optionalOldSelf: true
              message: "the names of pods, cluster-pool-id, have 63 characters at most"
            - rule: "oldSelf.hasValue() || self.spec.listeners.all(one, self.metadata.name.size() + (one.type == 'internal' ? 10 : one.name.size() + 11) <= 63)"
              optionalOldSelf: true
              message: "the names of services, cluster-listener-bootstrap, have 63 characters at most"
            - rule: "self.spec.nodePools.all(pool, pool.replicas == 0 || self.metadata.name.size() + pool.name.size() + (pool.replicas > 100 ? 5 : pool.replicas > 10 ? 4 : 3) <= 63 || oldSelf.spec.nodePools.exists(old, old.name == pool.name && old.replicas >= pool.replicas))"
              message: "the names of pods, cluster-pool-id, have 63 characters at most"
            - rule: "self.spec.listeners.all(one, self.metadata.name.size() + (one.type == 'internal' ? 10 : one.name.size() + 11) <= 63 || oldSelf.spec.listeners.exists(old, old.name == one.name && old.type == one.type))"
              message: "the names of services, cluster-listener-bootstrap, have 63 characters at most"
---
# Source: samsa/templates/crds/kafkaexchanges.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
          title: Samsa 0.6.0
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
---
# Source: samsa/templates/crds/kafkamirrors.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
          title: Samsa 0.6.0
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
---
# Source: samsa/templates/crds/kafkapolicies.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
          title: Samsa 0.6.0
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
---
# Source: samsa/templates/crds/kafkaqueues.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
          title: Samsa 0.6.0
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
---
# Source: samsa/templates/crds/kafkaschemas.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
          title: Samsa 0.6.0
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
---
# Source: samsa/templates/crds/kafkatopics.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
          title: Samsa 0.6.0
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
---
# Source: samsa/templates/crds/kafkausers.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
          title: Samsa 0.6.0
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
---
# Source: samsa/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: samsa-operator-samsa-system
  labels:
    app.kubernetes.io/name: samsa-operator
    app.kubernetes.io/instance: samsa
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/managed-by: kubectl
rules:
  - apiGroups: [samsa.io]
    resources: [kafkaclusters, kafkatopics, kafkausers, kafkamirrors, kafkaqueues, kafkaexchanges, kafkapolicies, kafkaschemas]
    verbs: [get, list, watch, patch, update]
  - apiGroups: [samsa.io]
    resources: [kafkaclusters/status, kafkatopics/status, kafkausers/status, kafkamirrors/status, kafkaqueues/status, kafkaexchanges/status, kafkapolicies/status, kafkaschemas/status]
    verbs: [get, patch, update]
  - apiGroups: [samsa.io]
    resources: [kafkaclusters/finalizers, kafkatopics/finalizers, kafkausers/finalizers, kafkamirrors/finalizers, kafkaqueues/finalizers, kafkaexchanges/finalizers, kafkapolicies/finalizers, kafkaschemas/finalizers]
    verbs: [update]
  - apiGroups: [""]
    resources: [pods, services, secrets, serviceaccounts, persistentvolumeclaims]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [tlsroutes]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [monitoring.coreos.com]
    resources: [podmonitors]
    verbs: [get, create, patch, delete]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
# Source: samsa/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: samsa-operator-samsa-system
  labels:
    app.kubernetes.io/name: samsa-operator
    app.kubernetes.io/instance: samsa
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: samsa-operator-samsa-system
subjects:
  - kind: ServiceAccount
    name: samsa-operator
    namespace: samsa-system
---
# Source: samsa/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: samsa-operator-lease
  namespace: samsa-system
  labels:
    app.kubernetes.io/name: samsa-operator
    app.kubernetes.io/instance: samsa
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/managed-by: kubectl
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
# Source: samsa/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: samsa-operator-lease
  namespace: samsa-system
  labels:
    app.kubernetes.io/name: samsa-operator
    app.kubernetes.io/instance: samsa
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: samsa-operator-lease
subjects:
  - kind: ServiceAccount
    name: samsa-operator
    namespace: samsa-system
---
# Source: samsa/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: samsa-operator
  namespace: samsa-system
  labels:
    app.kubernetes.io/name: samsa-operator
    app.kubernetes.io/instance: samsa
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/managed-by: kubectl
  annotations:
    samsa.io/definitions: "true"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: samsa-operator
      app.kubernetes.io/instance: samsa
  template:
    metadata:
      labels:
        app.kubernetes.io/name: samsa-operator
        app.kubernetes.io/instance: samsa
        app.kubernetes.io/version: "0.6.0"
        app.kubernetes.io/managed-by: kubectl
    spec:
      serviceAccountName: samsa-operator
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: samsa-operator
              app.kubernetes.io/instance: samsa
      containers:
        - name: operator
          image: "samsa:0.6.0"
          imagePullPolicy: IfNotPresent
          args:
            - operator
            - --image=samsa:0.6.0
            - --lease-name=samsa-operator
            - --lease-namespace=samsa-system
            - --log-level=info
          ports:
            - name: http
              containerPort: 8080
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 128Mi
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
# Source: samsa/templates/rollback-guard.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: samsa-definitions-stay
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
# Source: samsa/templates/rollback-guard.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: samsa-operator-stays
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
---
# Source: samsa/templates/rollback-guard.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: samsa-definitions-stay
spec:
  policyName: samsa-definitions-stay
  validationActions: [Deny]
---
# Source: samsa/templates/rollback-guard.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: samsa-operator-stays
spec:
  policyName: samsa-operator-stays
  validationActions: [Deny]
