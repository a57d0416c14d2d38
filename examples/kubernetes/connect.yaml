# Apache's Kafka Connect on a cluster with TLS, passwords and ACLs: see
# docs/guides/kafka-connect.md.
apiVersion: samsa.io/v1
kind: KafkaCluster
metadata:
  name: shop
spec:
  nodePools:
    - name: nodes
      roles: [broker, controller]
      replicas: 3
      volumes:
        - id: 0
          size: 10Gi
  listeners:
    - name: secure
      port: 9093
      type: internal
      tls: true
      authentication: { type: scram-sha-512 }
  authorization: {}
  config:
    default.replication.factor: 3
    min.insync.replicas: 2
---
# The workers keep their state in these three topics, and need no right to create them.
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: connect-configs
spec:
  clusterRef: { name: shop }
  partitions: 1    # Connect refuses more
  config: { cleanup.policy: compact }
---
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: connect-offsets
spec:
  clusterRef: { name: shop }
  partitions: 5
  config: { cleanup.policy: compact }
---
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: connect-status
spec:
  clusterRef: { name: shop }
  partitions: 3
  config: { cleanup.policy: compact }
---
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: lines
spec:
  clusterRef: { name: shop }
  partitions: 1
---
apiVersion: samsa.io/v1
kind: KafkaUser
metadata:
  name: connect
spec:
  clusterRef: { name: shop }
  authentication: { type: scram-sha-512 }
  acls:
    # For the workers.
    - resource: { type: group, name: connect }
      operations: [Read]
    - resource: { type: topic, name: connect-configs }
      operations: [Read, Write]
    - resource: { type: topic, name: connect-offsets }
      operations: [Read, Write]
    - resource: { type: topic, name: connect-status }
      operations: [Read, Write]
    # For exactly.once.source.support.
    - resource: { type: transactionalId, name: connect-, patternType: prefix }
      operations: [Write]
    # For the connectors: a source writes its topics, and a sink reads them as the group
    # connect-NAME.
    - resource: { type: topic, name: lines }
      operations: [Read, Write]
    - resource: { type: group, name: connect-lines-out }
      operations: [Read]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: connect
data:
  worker.properties: |
    bootstrap.servers=shop-kafka-bootstrap:9093
    group.id=connect
    config.storage.topic=connect-configs
    offset.storage.topic=connect-offsets
    status.storage.topic=connect-status
    key.converter=org.apache.kafka.connect.storage.StringConverter
    value.converter=org.apache.kafka.connect.storage.StringConverter
    exactly.once.source.support=enabled
    consumer.isolation.level=read_committed
    plugin.path=/opt/kafka/libs/connect-file-4.3.1.jar
    plugin.discovery=service_load

    listeners=http://:8083
    rest.advertised.host.name=${env:POD_IP}

    # Connectors can use these providers too, so each is limited to what this file needs.
    config.providers=dir,env
    config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
    config.providers.dir.param.allowed.paths=/etc/connect/user
    config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
    config.providers.env.param.allowlist.pattern=POD_IP

    # The worker's own clients. Those of connectors inherit nothing from them.
    security.protocol=SASL_SSL
    sasl.mechanism=SCRAM-SHA-512
    sasl.jaas.config=${dir:/etc/connect/user:sasl.jaas.config}
    ssl.truststore.type=PEM
    ssl.truststore.location=/etc/connect/authority/ca.crt

    producer.security.protocol=SASL_SSL
    producer.sasl.mechanism=SCRAM-SHA-512
    producer.sasl.jaas.config=${dir:/etc/connect/user:sasl.jaas.config}
    producer.ssl.truststore.type=PEM
    producer.ssl.truststore.location=/etc/connect/authority/ca.crt

    consumer.security.protocol=SASL_SSL
    consumer.sasl.mechanism=SCRAM-SHA-512
    consumer.sasl.jaas.config=${dir:/etc/connect/user:sasl.jaas.config}
    consumer.ssl.truststore.type=PEM
    consumer.ssl.truststore.location=/etc/connect/authority/ca.crt

    admin.security.protocol=SASL_SSL
    admin.sasl.mechanism=SCRAM-SHA-512
    admin.sasl.jaas.config=${dir:/etc/connect/user:sasl.jaas.config}
    admin.ssl.truststore.type=PEM
    admin.ssl.truststore.location=/etc/connect/authority/ca.crt
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: connect
spec:
  replicas: 1
  selector:
    matchLabels: { app: connect }
  template:
    metadata:
      labels: { app: connect }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: connect
          image: apache/kafka:4.3.1
          command: [/opt/kafka/bin/connect-distributed.sh, /etc/connect/config/worker.properties]
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - { name: KAFKA_HEAP_OPTS, value: -Xms256m -Xmx512m }
            - { name: LOG_DIR, value: /tmp/logs }
          ports:
            - { name: rest, containerPort: 8083 }
          readinessProbe:
            httpGet: { path: /health, port: rest }
            timeoutSeconds: 15
          resources:
            requests: { cpu: 250m, memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /etc/connect/config }
            - { name: user, mountPath: /etc/connect/user }
            - { name: authority, mountPath: /etc/connect/authority }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: config, configMap: { name: connect } }
        - { name: user, secret: { secretName: connect } }
        - { name: authority, secret: { secretName: shop-cluster-ca-cert } }
        - { name: tmp, emptyDir: {} }
---
apiVersion: v1
kind: Service
metadata:
  name: connect
spec:
  selector: { app: connect }
  ports:
    - { name: rest, port: 8083 }
---
# Connect's REST API has no log-in, and whoever creates a connector can read the user's password.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: connect
spec:
  podSelector:
    matchLabels: { app: connect }
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: connect }
