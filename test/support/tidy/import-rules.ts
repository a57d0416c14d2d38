// Import rules: the project's layers, from the wire up. THINK before changing this file: an import
// that it forbids is most likely in the wrong place. A path names a file, or a folder with all its
// contents; the entry with the longest matching path applies to a file.

import { broker } from './broker-layers.ts'
import { console } from './console-layers.ts'
import type { Layer } from './layer.ts'
import { operator } from './operator-layers.ts'
import { productFolders } from './source-files.ts'

const wire: readonly Layer[] = [
  { path: 'proto/wire', packages: ['node:util'] },
  { path: 'proto/kafka', values: ['proto/wire'] },
  {
    path: 'proto/record',
    values: ['proto/wire'],
    packages: [
      'node:zlib',
      'node:module',
      'node:worker_threads',
      '@node-rs/crc32',
      'lz4-napi',
      'snappy',
    ],
  },
  { path: 'proto/amqp', values: ['proto/wire', 'proto/record'], packages: ['node:buffer'] },
  { path: 'proto/stomp' },
  { path: 'proto/mqtt', values: ['proto/wire'], packages: ['node:buffer'] },
  {
    path: 'proto/rocketmq',
    values: ['proto/record'],
    packages: ['node:net', 'node:util', 'node:zlib'],
  },
  { path: 'proto/grpc', packages: ['@grpc/grpc-js', 'node:module', 'protobufjs'] },
  {
    path: 'proto/key-stores',
    packages: ['node:crypto', 'node:timers/promises', 'node:util', 'node-forge'],
  },
  {
    path: 'proto/key-stores/issue.ts',
    packages: ['node:crypto', '@peculiar/x509', 'reflect-metadata'],
  },
  {
    path: 'proto/schema',
    values: ['proto/client-error.ts', 'proto/grpc/longs.ts'],
    packages: ['ajv', 'ajv-formats', 'node:buffer', 'protobufjs'],
  },
  {
    path: 'proto/schema/json/patterns.ts',
    values: ['proto/schema'],
    packages: ['node:vm', 'node:worker_threads', 're2js'],
  },
  { path: 'proto/schedule-times.ts', packages: ['croner'] },
  { path: 'base/json-shape.ts', packages: ['node:module', 'typebox'] },
  { path: 'base' },
  { path: 'base/http-client.ts', packages: ['node:http', 'node:https'] },
  { path: 'base/networks.ts', packages: ['node:net'] },
  { path: 'proto/acl-hosts.ts', values: ['base/networks.ts'], packages: ['node:net'] },
  { path: 'base/text.ts', packages: ['node:buffer'] },
  { path: 'base/timers.ts', packages: ['node:timers/promises'] },
  { path: 'base/with-timeout.ts', types: ['base/timers.ts'] },
]

const raft: readonly Layer[] = [
  // Pure: no clock, randomness, disk or socket, and no other part of the project.
  { path: 'raft/core' },
  { path: 'raft' },
  // Loops, storage and transport around the core, behind interfaces; checksums are pure.
  { path: 'raft/driver', values: ['raft/core', 'base/timers.ts'], packages: ['node:zlib'] },
  // The transport between processes; the voters' addresses and identities are passed in.
  {
    path: 'raft/grpc',
    values: ['raft/core', 'proto/grpc'],
    types: ['raft/driver'],
    packages: ['@grpc/grpc-js', 'node:net'],
  },
  {
    path: 'raft/driver/node-directory.ts',
    values: ['raft/driver'],
    packages: ['node:fs', 'node:fs/promises', 'node:path'],
  },
]

const controller: readonly Layer[] = [
  // Decides and replays using only its inputs. Digests and checksums are pure.
  {
    path: 'controller',
    values: [
      'proto/wire',
      'proto/acl-hosts.ts',
      'proto/amqp/field-table.ts',
      'proto/kafka/errors.ts',
      'proto/mqtt/acl-filters.ts',
      'proto/record/jobs.ts',
      'proto/table-names.ts',
    ],
    packages: ['node:crypto', 'node:zlib'],
  },
  // Below the metadata log: the Raft quorum, and how a node joins one.
  {
    path: 'controller/quorum',
    values: ['controller', 'raft', 'proto/grpc'],
    packages: ['@grpc/grpc-js', 'node:zlib'],
  },
  {
    path: 'controller/recovery',
    values: ['controller', 'proto/grpc', 'proto/wire'],
    packages: ['node:zlib'],
  },
  // Streams and sockets around the pure session logic.
  {
    path: 'controller/sessions',
    values: ['controller/assert.ts', 'raft/core/allowed-silence.ts'],
    types: ['controller/image.ts'],
  },
  {
    path: 'controller/service',
    values: ['controller', 'proto/grpc', 'proto/kafka/errors.ts'],
    packages: ['@grpc/grpc-js'],
  },
]

const kafkaClient: readonly Layer[] = [
  // A client for any Kafka cluster, using only the protocol: for the commands, the operator and the
  // console.
  { path: 'kafka-client', values: ['base', 'proto'], packages: ['node:net', 'node:tls'] },
  { path: 'kafka-client/version.ts', packages: ['node:fs'] },
  {
    path: 'kafka-client/records/json-record.ts',
    types: ['kafka-client/records/records.ts'],
    packages: ['node:buffer'],
  },
  {
    path: 'kafka-client/log-in.ts',
    values: ['kafka-client'],
    packages: ['node:crypto', 'node:util'],
  },
  // OAUTHBEARER tokens, from a file or from the issuing server.
  {
    path: 'kafka-client/bearer-tokens.ts',
    values: ['kafka-client', 'base/http-client.ts'],
    packages: ['node:fs/promises', 'node:tls', 'node:url'],
  },
  {
    path: 'kafka-client/topics/compaction-warning.ts',
    values: ['kafka-client'],
    packages: ['node:crypto'],
  },
  // Passwords are salted before they are sent.
  {
    path: 'kafka-client/access/scram.ts',
    values: ['kafka-client'],
    packages: ['node:crypto', 'node:util'],
  },
  // Requests that the Kafka protocol lacks.
  {
    path: 'kafka-client/nodes/call-controller.ts',
    values: ['kafka-client', 'controller/methods.ts', 'proto/grpc'],
    packages: ['@grpc/grpc-js', 'node:crypto', 'node:tls'],
  },
  // Record schemas from a schema registry.
  {
    path: 'kafka-client/schema-registry',
    values: ['kafka-client', 'base', 'proto'],
    packages: ['node:tls', 'node:util'],
  },
  { path: 'doctor', values: ['base', 'kafka-client', 'proto'] },
  // Imports nothing, so that code for browsers can use these types.
  { path: 'doctor/types.ts' },
  {
    path: 'cli/bench',
    values: ['kafka-client', 'base', 'proto'],
    packages: ['node:crypto', 'node:perf_hooks'],
  },
  // Pure: plans depend only on their inputs.
  { path: 'kafka-client/plan', values: ['kafka-client/client-error.ts'] },
]

const cli: readonly Layer[] = [
  // The entry point: loads everything else by name, on demand.
  {
    path: 'cli',
    values: [
      'broker/disk/private-folder.ts',
      'cli/command',
      'kafka-client/client-error.ts',
      'kafka-client/size.ts',
      'kafka-client/time.ts',
      'kafka-client/version.ts',
    ],
    packages: ['node:fs'],
  },
  {
    path: 'cli/from-source.js',
    values: ['cli'],
    packages: ['node:fs', 'node:url'],
  },
  {
    path: 'cli/checkout-build.js',
    packages: ['node:child_process', 'node:crypto', 'node:fs', 'node:path'],
  },
  {
    path: 'cli/command',
    values: [
      'kafka-client',
      'cli/commands',
      'cli/kube',
      'cli/errors.ts',
      'cli/units.ts',
      'proto/mqtt/acl-filters.ts',
      'base/timers.ts',
    ],
    packages: ['node:net', 'node:readline', 'node:util', 'node:stream'],
  },
  // Runs another program for system information that Node cannot get.
  { path: 'cli/command/watch-output.ts', packages: ['node:child_process', 'node:fs'] },
  {
    path: 'cli/command/contexts.ts',
    values: ['cli/command/client-config.ts', 'cli/command/nearest.ts', 'cli/errors.ts'],
    packages: ['node:fs', 'node:path'],
  },
  // Properties, JAAS and URLs are read as the node reads them.
  {
    path: 'cli/command/client-config.ts',
    values: [
      'kafka-client',
      'cli/command/client-bearer.ts',
      'cli/command/client-providers.ts',
      'cli/command/client-settings.ts',
      'cli/command/client-tls.ts',
      'cli/errors.ts',
      'broker/config/jaas.ts',
      'broker/config/properties.ts',
    ],
    packages: ['node:fs'],
  },
  {
    path: 'cli/command/client-settings.ts',
    values: ['cli/command', 'cli/errors.ts'],
    types: ['broker/config/properties.ts'],
  },
  {
    path: 'cli/command/client-tls.ts',
    values: ['cli/errors.ts', 'broker/config/tls-offer.ts', 'proto/key-stores/read.ts'],
    types: ['cli/command/client-settings.ts'],
    packages: ['node:fs/promises', 'node:tls'],
  },
  {
    path: 'cli/command/client-providers.ts',
    values: ['broker/config', 'cli/command', 'cli/errors.ts'],
  },
  {
    path: 'cli/command/this-machine.ts',
    values: ['broker/config'],
    packages: ['node:fs', 'node:path'],
  },
  {
    path: 'cli/command/config-names.ts',
    values: ['broker/config', 'broker/features/table.ts'],
    types: ['kafka-client'],
  },
  {
    path: 'cli/command/client-bearer.ts',
    values: ['kafka-client', 'cli/errors.ts', 'broker/config/oauth-url.ts'],
  },
  {
    path: 'cli/format',
    values: [
      'cli/command/io.ts',
      'cli/errors.ts',
      'cli/units.ts',
      'kafka-client/client-error.ts',
      'kafka-client/counted.ts',
      'kafka-client/records/json-record.ts',
      'base/timers.ts',
    ],
    types: ['kafka-client/plan', 'kafka-client/records/records.ts', 'proto/record'],
    packages: ['node:buffer', 'node:util'],
  },
  {
    path: 'cli/mosquitto',
    values: ['cli/errors.ts', 'proto/mqtt/acl-filters.ts'],
    types: ['kafka-client/access/acls.ts'],
    packages: ['node:fs', 'node:path'],
  },
  {
    path: 'cli/rocketmq',
    values: [
      'cli/errors.ts',
      'broker/features/rocketmq/messages/names.ts',
      'controller/topic-names.ts',
      'kafka-client',
      'proto/acl-hosts.ts',
    ],
    types: ['proto/rocketmq-import.ts'],
    packages: ['js-yaml'],
  },
  {
    path: 'cli/commands',
    values: [
      'cli',
      'doctor',
      'broker/features/rocketmq/messages/names.ts',
      'proto/rocketmq-import.ts',
      'proto/table-names.ts',
      'kafka-client',
      'proto/jobs.ts',
      'proto/mqtt',
      'proto/record/jobs.ts',
      'base/text.ts',
      'base/timers.ts',
    ],
    packages: [
      'node:buffer',
      'node:fs',
      'node:fs/promises',
      'node:net',
      'node:path',
      'node:readline',
      'node:stream',
      'node:stream/consumers',
    ],
  },
  // Ordinary clients of the cluster that `samsa dev` runs.
  {
    path: 'cli/demo',
    values: ['kafka-client', 'base', 'proto'],
    packages: ['node:fs', 'node:net', 'node:path'],
  },
  // Runs in the process of a user's test, so it must load nothing of a broker.
  {
    path: 'cli/testing',
    values: [
      'broker/config/properties.ts',
      'cli/command/nearest.ts',
      'cli/errors.ts',
      'cli/serve/dev-bucket.ts',
      'cli/serve/dev-listeners.ts',
      'cli/serve/dev-ports.ts',
      'cli/serve/dev-properties.ts',
      'cli/serve/memory-limit.ts',
      'cli/serve/node-ports.ts',
      'cli/serve/node-process.ts',
      'cli/v8-flags.ts',
      'base/timers.ts',
    ],
    packages: [
      'node:child_process',
      'node:crypto',
      'node:events',
      'node:fs',
      'node:net',
      'node:os',
      'node:path',
      'node:url',
      'node:worker_threads',
    ],
  },
  // These three run in processes of `samsa`.
  { path: 'cli/testing/dev-json.ts', values: ['cli'], packages: ['node:readline'] },
  { path: 'cli/testing/node-main.ts', values: ['cli'], packages: ['node:module', 'node:url'] },
  {
    path: 'cli/testing/set-up.ts',
    values: ['kafka-client', 'base/timers.ts'],
    types: ['cli/testing'],
  },
  // Key and certificate files, created by the same code as the operator's.
  {
    path: 'cli/certs',
    values: ['proto/key-stores/issue.ts', 'cli/command', 'cli/errors.ts'],
    packages: ['node:crypto', 'node:fs', 'node:path'],
  },
  // Reads segment files with the same code as the node.
  {
    path: 'cli/logs',
    values: ['broker/disk'],
    packages: ['node:fs/promises', 'node:path'],
  },
  // Commands on the disks of a stopped node.
  {
    path: 'cli/offline',
    values: ['cli', 'kafka-client', 'broker/recovery', 'broker/import'],
    types: ['broker/config'],
    packages: ['node:fs/promises'],
  },
  // Commands on Kubernetes resources; the operator carries them out.
  {
    path: 'cli/kube',
    values: [
      'broker/config/queues.ts',
      'cli',
      'kafka-client',
      'operator/kube',
      'operator/desired',
      'operator/resources',
      'operator/strimzi',
      'operator/cluster/topic-facts.ts',
      // Converted and exported resources follow the brokers' own rules, which are pure.
      'broker/features/rabbitmq/admin',
      'broker/features/table.ts',
      'broker/features/rabbitmq/errors.ts',
      'broker/features/rabbitmq/topology',
      'controller',
      'base',
      'proto',
    ],
    types: ['operator/cluster/admin.ts'],
    packages: ['node:crypto', 'node:fs', 'node:path', 'node:stream', 'js-yaml'],
  },
  {
    path: 'cli/serve',
    values: [
      'broker/wiring/node.ts',
      'broker/node/foreign-directory.ts',
      'broker/node/kernel-limits.ts',
      'broker/node/node-keys.ts',
      'broker/wiring/start-checks.ts',
      'broker/runtime/address.ts',
      'broker/runtime/pause.ts',
      'broker/config',
      'broker/disk/directory-lock.ts',
      'broker/features/table.ts',
      'broker/features/tiering/config.ts',
      'cli/command/io.ts',
      'cli/command/options.ts',
      'cli/command/this-machine.ts',
      'cli/errors.ts',
      'cli/v8-flags.ts',
      'base/timers.ts',
    ],
    packages: ['node:child_process', 'node:fs', 'node:net', 'node:path', 'node:readline', 'pino'],
  },
  {
    path: 'cli/serve/brokers',
    values: [
      'base/timers.ts',
      'broker/config',
      'broker/disk/directory-lock.ts',
      'broker/disk/disk-errors.ts',
      'broker/features/table.ts',
      'broker/features/tables/config.ts',
      'broker/log/file-names.ts',
      'broker/node/identity.ts',
      'broker/node/kernel-limits.ts',
      'broker/runtime/pause.ts',
      'cli/command/io.ts',
      'cli/errors.ts',
      'cli/serve',
      'cli/v8-flags.ts',
    ],
    types: ['broker/wiring'],
    packages: ['node:fs', 'node:path'],
  },
  {
    path: 'cli/serve/memory-limit.ts',
    values: [
      'broker/config/memory-budgets.ts',
      'broker/node/kernel-limits.ts',
      'cli/errors.ts',
      'kafka-client/size.ts',
    ],
    packages: ['node:v8'],
  },
  {
    path: 'cli/serve/node-bucket.ts',
    values: [
      'cli',
      'broker/features/tiering/bucket',
      'broker/features/tiering/config.ts',
      'broker/features/tiering/clusters.ts',
    ],
  },
  {
    path: 'cli/serve/dev-terminal.ts',
    values: ['cli/serve', 'cli/command/io.ts', 'cli/format/colour.ts'],
    packages: ['node:path', 'node:stream'],
  },
  { path: 'cli/serve/keep-small.ts', packages: ['node:perf_hooks', 'node:v8'] },
  {
    path: 'cli/serve/serve-console.ts',
    values: ['cli/serve', 'cli/command/io.ts', 'cli/errors.ts', 'console'],
    types: ['kafka-client'],
  },
  {
    path: 'cli/serve/serve-operator.ts',
    values: ['cli/serve', 'cli/command/io.ts', 'operator'],
    packages: ['node:crypto', 'node:os'],
  },
  {
    path: 'cli/serve/operator-gate.ts',
    values: [
      'broker/access/security/http',
      'broker/config/checks.ts',
      'broker/runtime/system-time.ts',
    ],
    packages: ['node:fs', 'node:fs/promises', 'pino'],
  },
]

const client: readonly Layer[] = [
  // A standalone library: uses the wire protocol and nothing of the broker.
  {
    path: 'client',
    values: [
      'proto/address.ts',
      'proto/grpc',
      'proto/jobs.ts',
      'proto/kafka/api-versions.ts',
      'proto/record',
      'base/timers.ts',
      'proto/wire',
      'base/with-timeout.ts',
    ],
    packages: ['node:util', '@grpc/grpc-js', 'node:net', 'node:tls'],
  },
  { path: 'client/bundle', packages: ['node:vm'] },
]

/** No shipped code imports these; they may use any package and any part of the product. */
const tools: readonly Layer[] = [
  { path: 'scripts', values: productFolders, packages: ['*'] },
  // Runs the tests' chaos simulation for any length of time.
  { path: 'scripts/chaos.ts', values: [...productFolders, 'test/support'], packages: ['*'] },
  { path: 'scripts/fuzz.ts', values: [...productFolders, 'test/fuzz'], packages: ['*'] },
  {
    path: 'scripts/gen-kafka-data.ts',
    values: [...productFolders, 'test/support'],
    packages: ['*'],
  },
  {
    path: 'scripts/gen-kafka-positions.ts',
    values: [...productFolders, 'test/support'],
    packages: ['*'],
  },
  { path: 'scripts/gen-rights.ts', values: [...productFolders, 'test/support'], packages: ['*'] },
  {
    path: 'scripts/gen-released-data.ts',
    values: [...productFolders, 'test/support'],
    packages: ['*'],
  },
  {
    path: 'scripts/gen-screenshot.ts',
    values: [...productFolders, 'test/support'],
    packages: ['*'],
  },
  { path: 'scripts/in-sandbox.ts', values: [...productFolders, 'test/support'], packages: ['*'] },
  {
    path: 'scripts/share-java-classes.ts',
    values: [...productFolders, 'test/support'],
    packages: ['*'],
  },
  { path: 'scripts/setup-commands.ts', values: ['test/support'], packages: ['*'] },
  { path: 'scripts/setup-debezium.ts', values: ['scripts', 'test/support'], packages: ['*'] },
  { path: 'scripts/setup-mqtt.ts', values: ['scripts', 'test/support'], packages: ['*'] },
  { path: 'scripts/setup-prometheus.ts', values: ['scripts', 'test/support'], packages: ['*'] },
  { path: 'scripts/setup-rabbit.ts', values: ['scripts', 'test/support'], packages: ['*'] },
  { path: 'scripts/setup-rocketmq.ts', values: ['scripts', 'test/support'], packages: ['*'] },
  { path: 'scripts/setup-tables.ts', values: ['scripts', 'test/support'], packages: ['*'] },
  { path: 'scripts/with-kube.ts', values: [...productFolders, 'test/support'], packages: ['*'] },
  { path: 'scripts/sim.ts', values: [...productFolders, 'test/simulation'], packages: ['*'] },
  { path: 'bench', values: [...productFolders, 'scripts', 'test/support'], packages: ['*'] },
  { path: 'test', values: [...productFolders, 'scripts', 'bench'], packages: ['*'] },
]

export const layers: readonly Layer[] = [
  ...wire,
  ...raft,
  ...controller,
  ...broker,
  ...kafkaClient,
  ...console,
  ...cli,
  ...client,
  ...operator,
  ...tools,
]
