apiVersion: v2
name: samsa
description: The operator of Samsa, Kafka-compatible event streaming for Kubernetes
type: application
version: 0.6.0
appVersion: "0.6.0"
kubeVersion: ">=1.30.0-0"
keywords: [kafka, streaming, operator]
