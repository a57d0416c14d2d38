# Samsa with the variables of Kafka's images. Build the image first: docker build -t samsa:dev .
#
#   docker compose --profile one up      localhost:9092; from other containers, samsa:29092
#   docker compose --profile three up    localhost:19092 to 19094; samsa-1:29092 and so on

x-node: &node
  image: samsa:dev
  read_only: true
  healthcheck:
    test: [CMD, samsa, topic, list, --bootstrap-server, "localhost:29092"]
    interval: 10s

x-settings: &settings
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: HOST://:9092,INTERNAL://:29092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER

x-three: &three
  <<: *settings
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@samsa-1:9093,2@samsa-2:9093,3@samsa-3:9093
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  # Every container of this network could pose as a node. In production, use TLS between nodes.
  KAFKA_SAMSA_NODES_WITHOUT_TLS_ENABLE: "true"

services:
  samsa:
    <<: *node
    profiles: [one]
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["samsa:/data"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,INTERNAL://samsa:29092
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@samsa:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1

  samsa-1:
    <<: *node
    profiles: [three]
    ports: ["127.0.0.1:19092:9092"]
    volumes: ["samsa-1:/data"]
    environment:
      <<: *three
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:19092,INTERNAL://samsa-1:29092

  samsa-2:
    <<: *node
    profiles: [three]
    ports: ["127.0.0.1:19093:9092"]
    volumes: ["samsa-2:/data"]
    environment:
      <<: *three
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:19093,INTERNAL://samsa-2:29092

  samsa-3:
    <<: *node
    profiles: [three]
    ports: ["127.0.0.1:19094:9092"]
    volumes: ["samsa-3:/data"]
    environment:
      <<: *three
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:19094,INTERNAL://samsa-3:29092

volumes:
  samsa:
  samsa-1:
  samsa-2:
  samsa-3:
