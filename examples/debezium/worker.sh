#!/bin/sh
# Runs a Kafka Connect worker until Ctrl-C.
set -eu
cd "$(dirname "$0")"

# worker.properties and connector.json read these variables.
export SAMSA_BOOTSTRAP_SERVER="${SAMSA_BOOTSTRAP_SERVER:-localhost:9092}"
export CONNECT_PORT="${CONNECT_PORT:-8083}"
export PGPORT="${PGPORT:-5432}"

exec java -Xmx512m -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp 'target/worker/*' \
  org.apache.kafka.connect.cli.ConnectDistributed worker.properties
