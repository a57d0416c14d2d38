# Three nodes that keep an hour of a topic on their volumes, and a year of it in a bucket. First:
#   kubectl create secret generic bucket \
#     --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
apiVersion: samsa.io/v1
kind: KafkaCluster
metadata:
  name: archive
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
  bucket:
    url: s3://events/archive
    endpoint: https://s3.example.org
    credentials:
      secretName: bucket
  # Founds a cluster if the prefix is empty, and otherwise restores the newest backup.
  restore: {}
---
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: history
spec:
  clusterRef:
    name: archive
  partitions: 6
  config:
    remote.storage.enable: "true"
    local.retention.ms: 3600000
    retention.ms: "31536000000"
