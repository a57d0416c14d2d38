apiVersion: samsa.io/v1
kind: KafkaSchema
metadata:
  name: orders-value
spec:
  clusterRef: { name: shop }
  compatibility: FULL
  schema: |
    {
      "type": "record",
      "name": "Order",
      "fields": [{ "name": "id", "type": "int" }]
    }
