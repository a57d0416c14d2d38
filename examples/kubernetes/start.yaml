# A first cluster with one node, a topic, a user with a password, and a console for browsers.
apiVersion: samsa.io/v1
kind: KafkaCluster
metadata:
  name: shop
spec:
  nodePools:
    - name: nodes
      roles: [broker, controller]
      replicas: 1
      volumes:
        - id: 0
          size: 1Gi
  listeners:
    - name: plain
      port: 9092
      type: internal
    - name: secure
      port: 9093
      type: internal
      tls: true
      authentication: { type: scram-sha-512 }
  config:
    default.replication.factor: 1
    offsets.topic.replication.factor: 1
  console: {}
---
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: orders
spec:
  clusterRef: { name: shop }
  partitions: 3
  replicas: 1
---
apiVersion: samsa.io/v1
kind: KafkaUser
metadata:
  name: alice
spec:
  clusterRef: { name: shop }
  authentication: { type: scram-sha-512 }
