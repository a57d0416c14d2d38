# A whole shop in one folder: see docs/kubernetes/gitops.md, which also has the Secrets that it
# needs.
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
      type: nodeport
      tls: true
      authentication: { type: scram-sha-512 }
    - name: amqp
      protocol: amqp
      port: 5671
      type: nodeport
      tls: true
      authentication: { type: scram-sha-512 }
    - name: stomp
      protocol: stomp
      port: 61614
      type: nodeport
      tls: true
      authentication: { type: scram-sha-512 }
    - name: admin
      protocol: management
      port: 15671
      type: nodeport
      tls: true
      authentication: { type: scram-sha-512 }
    - name: mqtt
      protocol: mqtt
      port: 8883
      type: nodeport
      tls: true
      authentication: { type: scram-sha-512 }
    - name: schemas
      protocol: registry
      port: 8082
      type: nodeport
      tls: true
      authentication: { type: scram-sha-512 }
  authorization: {}
  mqtt:
    rules:
      - { filter: "tills/#", topic: tills, levels: [2] }
  config:
    default.replication.factor: 3
    min.insync.replicas: 2
  bucket:
    url: s3://events/shop
    endpoint: https://s3.example.org
    credentials: { secretName: bucket }
  # Founds a cluster if the prefix is empty, and otherwise restores the newest backup.
  restore: {}
