# A cluster of Strimzi's, as kubectl exports it.
apiVersion: v1
kind: List
items:
  - apiVersion: kafka.strimzi.io/v1
    kind: Kafka
    metadata: { name: c, namespace: ns, uid: of-strimzi, labels: { team: shop } }
    spec:
      kafka:
        version: 4.3.1
        listeners:
          - { name: scram, port: 9092, type: internal, tls: true, authentication: { type: scram-sha-512 } }
          - { name: mtls, port: 9093, type: internal, tls: true, authentication: { type: tls } }
        authorization: { type: simple, superUsers: [CN=admin] }
        config:
          default.replication.factor: 3
          min.insync.replicas: 2
          auto.create.topics.enable: false
      entityOperator: { topicOperator: {}, userOperator: {} }
    status: { clusterId: of-strimzi }
  - apiVersion: kafka.strimzi.io/v1
    kind: KafkaNodePool
    metadata: { name: nodes, namespace: ns, labels: { strimzi.io/cluster: c } }
    spec:
      replicas: 3
      roles: [controller, broker]
      storage: { type: persistent-claim, size: 20Gi }
      jvmOptions: { -Xmx: 2g }
  - apiVersion: kafka.strimzi.io/v1beta2
    kind: KafkaTopic
    metadata:
      name: orders
      namespace: ns
      labels: { strimzi.io/cluster: c }
      finalizers: [strimzi.io/topic-operator]
      ownerReferences: [{ kind: Kafka, name: c, uid: of-strimzi }]
    spec:
      partitions: 6
      replicas: 3
      config:
        retention.ms: 9223372036854775807
        min.cleanable.dirty.ratio: 0.25
  - apiVersion: kafka.strimzi.io/v1beta2
    kind: KafkaUser
    metadata: { name: alice, namespace: ns, labels: { strimzi.io/cluster: c } }
    spec:
      authentication: { type: scram-sha-512 }
      authorization:
        type: simple
        acls:
          - { resource: { type: topic, name: orders }, operation: Read }
      quotas: { producerByteRate: 1048576 }
  - apiVersion: kafka.strimzi.io/v1
    kind: KafkaUser
    metadata: { name: bob, namespace: ns, labels: { strimzi.io/cluster: c } }
    spec:
      authentication: { type: tls }
  - apiVersion: v1
    kind: Secret
    metadata:
      name: alice
      namespace: ns
      labels: { strimzi.io/cluster: c, strimzi.io/kind: KafkaUser }
      ownerReferences: [{ kind: KafkaUser, name: alice, uid: of-strimzi }]
    data: { password: Y2FuYXJ5 }
