# Dedicated controllers, and brokers spread over zones. Every client logs in over TLS, and may do only
# what its KafkaUser allows. Changes that replace pods are applied only on Sunday nights.
apiVersion: samsa.io/v1
kind: KafkaCluster
metadata:
  name: production
spec:
  nodePools:
    - name: controllers
      roles: [controller]
      replicas: 3
      volumes:
        - id: 0
          size: 10Gi
          accessMode: ReadWriteOncePod # needs a CSI driver; leave it out for other storage
      resources:
        requests: { cpu: 250m, memory: 256Mi }
        limits: { memory: 512Mi }
    - name: brokers
      roles: [broker]
      replicas: 6
      topologyKey: topology.kubernetes.io/zone
      volumes:
        - id: 0
          size: 500Gi
          accessMode: ReadWriteOncePod
      resources:
        requests: { cpu: 1500m, memory: 4Gi } # a broker uses about one core
        limits: { memory: 4Gi }
  listeners:
    - name: inside
      port: 9093
      type: internal
      tls: true
      authentication: { type: scram-sha-512 }
    - name: outside
      port: 9094
      type: loadbalancer
      tls: true
      authentication: { type: scram-sha-512 }
  authorization: {}
  config:
    default.replication.factor: 3
    min.insync.replicas: 2
    auto.create.topics.enable: "false"
  updatePolicy:
    type: Window
    windows:
      - schedule: "0 2 * * 0"
        durationMinutes: 240
---
# Its password, the addresses and the certificate authority are in the Secret of the same name.
apiVersion: samsa.io/v1
kind: KafkaUser
metadata:
  name: orders
spec:
  clusterRef: { name: production }
  authentication: { type: scram-sha-512 }
  acls:
    - resource: { type: topic, name: orders, patternType: prefix }
      operations: [Read, Write, Describe]
    - resource: { type: group, name: orders, patternType: prefix }
      operations: [Read]
