# Three nodes, each both broker and controller: the smallest cluster that survives losing a node.
apiVersion: samsa.io/v1
kind: KafkaCluster
metadata:
  name: samsa
spec:
  nodePools:
    - name: nodes
      roles: [broker, controller]
      replicas: 3
      volumes:
        - id: 0
          size: 10Gi
  listeners:
    - name: plain
      port: 9092
      type: internal
  config:
    default.replication.factor: 3
    min.insync.replicas: 2
---
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: orders
spec:
  clusterRef:
    name: samsa
  partitions: 6
  replicas: 3
  config:
    min.insync.replicas: 2
