# Samsa's only image: the node, the tools and the operator are subcommands of `samsa`. Runs as a
# non-root user on a read-only root file system; data goes to the volume at /data. Any user id in
# group 0 can write there, as OpenShift expects.

# The version of the package "node" in cli/package.json, which the tests run on.
ARG NODE_IMAGE=docker.io/library/node:26.15.1-bookworm-slim

# Compiles with the development dependencies; only dist/ ships from this stage.
FROM ${NODE_IMAGE} AS build
WORKDIR /build
COPY package.json package-lock.json ./
COPY base/package.json base/
COPY proto/package.json proto/
COPY raft/package.json raft/
COPY controller/package.json controller/
COPY broker/package.json broker/
COPY kafka-client/package.json kafka-client/
COPY doctor/package.json doctor/
COPY console/package.json console/
COPY cli/package.json cli/
COPY client/package.json client/
COPY operator/package.json operator/
RUN npm ci --no-audit --no-fund --ignore-scripts
# A C compiler for proto/native.
RUN apt-get update -q && apt-get install -y -q --no-install-recommends gcc libc6-dev
COPY . .
RUN npm run build

# Runtime dependencies that are not bundled in dist/, at the lockfile's versions.
FROM ${NODE_IMAGE} AS packages
WORKDIR /build
COPY --from=build /build/dist/package.json /build/dist/package-lock.json ./
RUN npm ci --no-audit --no-fund --ignore-scripts --omit=dev \
 && rm -rf node_modules/.bin node_modules/.package-lock.json

FROM ${NODE_IMAGE}
LABEL org.opencontainers.image.title="samsa" \
      org.opencontainers.image.description="Kafka-compatible event streaming" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV NODE_ENV=production
COPY --from=packages /build/node_modules /opt/samsa/node_modules
COPY --from=build /build/dist /opt/samsa/dist
COPY LICENSE /opt/samsa/LICENSE
# Fails unless the C module was built and loads.
RUN node --require /opt/samsa/dist/native/records.node --eval ''
# These flags avoid most of a node's full garbage collections, which are half the work of
# replication. The operator and the console keep smaller heaps. NODE_OPTIONS stays free for users.
RUN printf '%s\n' '#!/bin/sh' \
    'case "$1" in node | dev) floor=--initial-old-space-size=64 ;; *) floor= ;; esac' \
    'exec node --expose-gc $floor /opt/samsa/dist/cli/main.js "$@"' \
    > /usr/local/bin/samsa \
 && chmod 755 /usr/local/bin/samsa \
 && install -d -o 1000 -g 0 -m 775 /data
# A new volume takes the owner of its mount point, and compose files for Kafka mount theirs here.
RUN install -d -o 1000 -g 0 -m 775 /var/lib/kafka /var/lib/kafka/data \
    /bitnami /bitnami/kafka /bitnami/kafka/data
USER 1000:1000
WORKDIR /data
VOLUME /data
EXPOSE 9092
ENTRYPOINT ["samsa"]
# Configured by KAFKA_* variables; without any, a single node for development.
CMD ["node"]
