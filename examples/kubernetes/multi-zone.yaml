# Brokers and controllers pinned to three zones. A partition's replicas are in different zones, so
# losing one zone leaves a majority of voters and two replicas of each partition.
apiVersion: samsa.io/v1
kind: KafkaCluster
metadata:
  name: multi-zone
spec:
  nodePools:
    - name: controllers
      roles: [controller]
      replicas: 3
      zones: [eu-north-1a, eu-north-1b, eu-north-1c]
      volumes:
        - id: 0
          size: 10Gi
    - name: brokers
      roles: [broker]
      replicas: 6
      zones: [eu-north-1a, eu-north-1b, eu-north-1c]
      volumes:
        - id: 0
          size: 200Gi
        - id: 1
          size: 200Gi
  listeners:
    - name: plain
      port: 9092
      type: internal
  config:
    default.replication.factor: 3
    min.insync.replicas: 2
  rebalance:
    throttleBytesPerSecond: 104857600
  metrics:
    podMonitor: true
