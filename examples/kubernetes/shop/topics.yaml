apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: orders
spec:
  clusterRef: { name: shop }
  partitions: 3
  config:
    remote.storage.enable: "true"
    local.retention.ms: 1d
    retention.ms: 365d
    confluent.value.schema.validation: "true"
---
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: prices
spec:
  clusterRef: { name: shop }
  partitions: 1
  config: { cleanup.policy: compact }
---
# What the tills send by MQTT.
apiVersion: samsa.io/v1
kind: KafkaTopic
metadata:
  name: tills
spec:
  clusterRef: { name: shop }
  partitions: 3
  config: { retention.ms: 7d }
