# The passwords come from a Secret of your own, so they stay the same in a restored cluster.
apiVersion: samsa.io/v1
kind: KafkaUser
metadata:
  name: owner
spec:
  clusterRef: { name: shop }
  authentication:
    type: scram-sha-512
    password: { valueFrom: { name: passwords, key: owner } }
  superUser: true
---
apiVersion: samsa.io/v1
kind: KafkaUser
metadata:
  name: till
spec:
  clusterRef: { name: shop }
  authentication:
    type: scram-sha-512
    password: { valueFrom: { name: passwords, key: till } }
  acls:
    - resource: { type: topic, name: orders }
      operations: [Write]
    - resource: { type: topic, name: /exchange/events }
      operations: [Write]
    - resource: { type: mqtt, name: "tills/#" }
      operations: [Write]
  quotas: { producerByteRate: 1000000 }
---
apiVersion: samsa.io/v1
kind: KafkaUser
metadata:
  name: billing
spec:
  clusterRef: { name: shop }
  authentication:
    type: scram-sha-512
    password: { valueFrom: { name: passwords, key: billing } }
  acls:
    - resource: { type: topic, name: orders }
      operations: [Read]
    - resource: { type: group, name: billing }
      operations: [Read]
    - resource: { type: topic, name: invoices }
      operations: [Read]
    - resource: { type: group, name: invoices.queue }
      operations: [Read]
