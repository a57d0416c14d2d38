# Resources of RabbitMQ's messaging topology operator, as people keep them in Git.
apiVersion: rabbitmq.com/v1beta1
kind: Exchange
metadata: { name: orders, namespace: ns, labels: { team: shop } }
spec:
  name: orders
  type: topic
  durable: true
  rabbitmqClusterReference: { name: rabbit }
---
apiVersion: rabbitmq.com/v1beta1
kind: Queue
metadata: { name: invoices, namespace: ns }
spec:
  name: shop.Invoices
  type: quorum
  arguments: { x-delivery-limit: 5 }
  deletionPolicy: retain
  rabbitmqClusterReference: { name: rabbit }
---
apiVersion: rabbitmq.com/v1beta1
kind: Binding
metadata: { name: paid, namespace: ns }
spec:
  source: orders
  destination: shop.Invoices
  destinationType: queue
  routingKey: order.paid
  rabbitmqClusterReference: { name: rabbit }
---
apiVersion: rabbitmq.com/v1beta1
kind: Binding
metadata: { name: from-devices, namespace: ns }
spec:
  source: amq.topic
  destination: orders
  destinationType: exchange
  routingKey: "order.#"
  rabbitmqClusterReference: { name: rabbit }
---
apiVersion: rabbitmq.com/v1beta1
kind: Policy
metadata: { name: limits, namespace: ns }
spec:
  name: limits
  pattern: ^shop\.
  applyTo: queues
  priority: 2
  definition: { max-length: 10000, federation-upstream-set: all }
  rabbitmqClusterReference: { name: rabbit }
---
apiVersion: rabbitmq.com/v1beta1
kind: OperatorPolicy
metadata: { name: limits, namespace: ns }
spec:
  name: limits
  pattern: .*
  definition: { max-length-bytes: 1000000000 }
  rabbitmqClusterReference: { name: rabbit }
---
apiVersion: v1
kind: Secret
metadata: { name: billing-login, namespace: ns }
stringData: { username: billing, password: canary }
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata: { name: billing-app, namespace: ns }
spec:
  importCredentialsSecret: { name: billing-login }
  rabbitmqClusterReference: { name: rabbit }
---
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata: { name: billing, namespace: ns }
spec:
  vhost: /
  userReference: { name: billing-app }
  permissions: { write: ^orders$, read: ^shop\..* }
  rabbitmqClusterReference: { name: rabbit }
---
apiVersion: rabbitmq.com/v1beta1
kind: Shovel
metadata: { name: to-the-warehouse, namespace: ns }
spec:
  name: to-the-warehouse
  uriSecret: { name: warehouse }
  srcQueue: shop.Invoices
  rabbitmqClusterReference: { name: rabbit }
