# For the cluster of start.yaml: an exchange, a queue with dead letters, a stream, a policy and a schema.
apiVersion: samsa.io/v1
kind: KafkaExchange
metadata:
  name: sales
spec:
  clusterRef: { name: shop }
  type: topic
  bindings:
    - { destination: invoices, routingKey: order.paid }
    - { destination: history, routingKey: "#" }
---
apiVersion: samsa.io/v1
kind: KafkaQueue
metadata:
  name: invoices
spec:
  clusterRef: { name: shop }
  type: quorum
  groupConfig:
    share.retry.delays: 10s,1m
---
apiVersion: samsa.io/v1
kind: KafkaQueue
metadata:
  name: invoices.failed
spec:
  clusterRef: { name: shop }
  type: quorum
---
apiVersion: samsa.io/v1
kind: KafkaQueue
metadata:
  name: history
spec:
  clusterRef: { name: shop }
  type: stream
  arguments:
    x-max-age: 30D
---
# Unlike a queue's arguments, a policy can be edited.
apiVersion: samsa.io/v1
kind: KafkaPolicy
metadata:
  name: invoices
spec:
  clusterRef: { name: shop }
  pattern: ^invoices$
  applyTo: queues
  definition:
    delivery-limit: 5
    dead-letter-exchange: ""
    dead-letter-routing-key: invoices.failed
  deletionPolicy: Delete
---
apiVersion: samsa.io/v1
kind: KafkaSchema
metadata:
  name: orders-value
spec:
  clusterRef: { name: shop }
  compatibility: BACKWARD_TRANSITIVE
  schema: |
    {"type": "record", "name": "Order", "fields": [
      {"name": "id", "type": "long"},
      {"name": "coupon", "type": ["null", "string"], "default": null}
    ]}
