apiVersion: samsa.io/v1
kind: KafkaExchange
metadata:
  name: events
spec:
  clusterRef: { name: shop }
  type: topic
  bindings:
    - { destination: invoices, routingKey: order.paid }
---
apiVersion: samsa.io/v1
kind: KafkaQueue
metadata:
  name: invoices
spec:
  clusterRef: { name: shop }
  type: quorum
---
apiVersion: samsa.io/v1
kind: KafkaPolicy
metadata:
  name: backlog
spec:
  clusterRef: { name: shop }
  pattern: ^invoices$
  applyTo: queues
  definition: { max-length: 100000, overflow: reject-publish }
