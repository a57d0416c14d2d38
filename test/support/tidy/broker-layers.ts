// Import rules for the parts of a node: rows of the table in import-rules.ts. Whatever a row
// allows, a room imports only the rooms below it.

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Layer } from './layer.ts'
import { repositoryDir } from './source-files.ts'

/** The folders of broker/, from the top down. */
export const rooms = [
  'wiring',
  'import',
  'controller-thread',
  'recovery',
  'features',
  'node',
  'protocols',
  'queues',
  'peer',
  'partition',
  'coordinator',
  'log',
  'access',
  'disk',
  'network',
  'config',
  'runtime',
]

/** The parts of runtime/ that any layer may use. The real clock and threads are not among them. */
const common = [
  'address',
  'assert',
  'background-slices',
  'busy-time',
  'byte-budget',
  'errors',
  'event-loop-delay',
  'file-range',
  'free-buffer',
  'garbage',
  'in-flight-map',
  'iteration-end',
  'memory-budget',
  'pause',
  'prometheus',
  'set-map',
  'thread-entry',
  'time-slices',
  'token-bucket',
  'turns',
  'user-shares',
  'uuid',
  'young-memory',
].map((name) => `broker/runtime/${name}.ts`)
const threads = ['broker/runtime/on-demand-thread.ts', 'broker/runtime/thread-priority.ts']
/** Any layer above peer/ may declare calls between brokers. */
const shapes = 'broker/peer/gateway/shapes.ts'
const featureTable = 'broker/features/table.ts'
/** The responses with which the kinds of groups refuse. */
const groupRefusals = ['kind', 'streams/request-check'].map(
  (name) => `broker/coordinator/group/${name}.ts`,
)
const native = 'proto/record/native.ts'
/** What readers need to treat a tiered log like any other. */
const sharePositions = ['events', 'position'].map((name) => `broker/coordinator/share/${name}.ts`)
const wholeLog = ['broker/log/partition-log.ts', 'broker/log/log-errors.ts']

/** Types may come from any part of the broker and the controller that the order of rooms allows. */
function part(path: string, values: readonly string[] = [], packages: readonly string[] = []) {
  const types = ['broker', 'controller', 'base', 'proto']
  return {
    path: `broker/${path}`,
    values: [...values, ...common, shapes],
    types,
    packages: [...packages, 'lru-cache'],
  }
}

const runtime = [
  part(
    'runtime',
    ['proto/kafka/errors.ts', 'base/timers.ts', native],
    [
      'node:async_hooks',
      'node:crypto',
      'node:net',
      'node:os',
      'node:perf_hooks',
      'node:worker_threads',
    ],
  ),
  part('runtime/memory-trimmer.ts', ['proto/record/native.ts'], ['node:v8']),
  part('runtime/prometheus.ts', [], ['@prometheus-io/client']),
  part('runtime/pattern-thread', threads, ['node:worker_threads', 're2js']),
]

const config = [
  part('config/node-brokers.ts', ['broker/config', 'controller'], ['node:path']),
  part('config/sources', ['broker/config'], ['node:path']),
  part(
    'config',
    [
      'controller/image.ts',
      'controller/topic-names.ts',
      'proto/schedule-times.ts',
      'base/networks.ts',
    ],
    ['node:net'],
  ),
  part('config/queues.ts', ['broker/config', 'controller', 'proto/amqp']),
  part('config/schedules.ts', ['broker/config', 'proto/record', 'proto/schedule-times.ts']),
]

// Frames and sockets, with or without TLS; knows neither protocols nor users.
const network = [
  part(
    'network',
    ['broker/config/memory-budgets.ts', 'base/timers.ts', native],
    ['node:crypto', 'node:net', 'node:stream', 'node:tls'],
  ),
  part(
    'network/web-socket.ts',
    ['broker/network'],
    ['ws', 'node:buffer', 'node:http', 'node:net', 'node:stream'],
  ),
  // Uses node:fs for the descriptors of sockets, not for files.
  part('network/send-parts.ts', ['broker/network', native], ['node:fs', 'node:net']),
]

// The only room that accesses files.
const disk = [
  part(
    'disk',
    [native],
    ['node:fs', 'node:fs/promises', 'node:os', 'node:path', 'node:perf_hooks', 'node:util'],
  ),
  // A directory's lock is a socket: see that file.
  part('disk/directory-lock.ts', [], ['node:fs/promises', 'node:net']),
  part(
    'disk/lease',
    ['broker/disk', 'base/timers.ts'],
    ['node:fs/promises', 'node:os', 'node:path'],
  ),
  part('disk/journal', ['broker/disk', 'proto/record/crc32c.ts'], ['node:path']),
  part('disk/encryption', ['broker/disk', native], ['node:crypto', 'node:zlib']),
  part(
    'features/tiering/bucket',
    [...threads, 'broker/disk', 'proto/record/crc32c.ts', 'base/timers.ts'],
    ['node:crypto', 'node:fs', 'node:path', 'node:worker_threads'],
  ),
  part(
    'features/tiering/bucket/s3',
    ['broker/features/tiering/bucket', 'base/timers.ts'],
    ['node:fs', 'node:https', 'node:tls'],
  ),
  part(
    'features/tiering/bucket/s3/client.ts',
    ['broker/features/tiering/bucket'],
    ['@aws-sdk/client-s3', 'node:crypto', 'node:https', 'node:stream'],
  ),
]

const access = [
  // Authentication. The mechanisms are pure.
  part(
    'access/security',
    [
      'broker/config',
      'broker/network',
      'controller/access-keys.ts',
      'controller/scram-credentials.ts',
      'controller/mosquitto-hashes.ts',
      'controller/security.ts',
      'proto/key-stores/read.ts',
    ],
    ['node:crypto', 'node:http', 'node:net', 'node:tls', 'node:util'],
  ),
  // Externally issued tokens: their signatures, and the keys that verify them.
  part(
    'access/security/sasl/oauth',
    ['broker/access/security/sasl/mechanism.ts', 'base/http-client.ts', 'proto/key-stores/read.ts'],
    ['jose', 'node:url'],
  ),
  // Pure; the metadata and the time are passed in.
  part('access/authorization', [
    'controller/image/persistent-map.ts',
    'controller/topic-names.ts',
    'proto/acl-hosts.ts',
  ]),
  part('access/quota'),
  // Formats audit events as lines; does not know where they are written.
  part('access/audit'),
]

const log = [
  part('log', ['broker/disk', 'proto/record'], ['node:path']),
  part('log/lifecycle/log-folders.ts', ['broker/log'], ['node:crypto']),
  part('features/tiering/log', [
    'broker/features/tiering/bucket/bucket.ts',
    'broker/log',
    'controller/bucket/fields.ts',
    'proto/kafka/versioned.ts',
    'proto/record',
    'proto/wire',
  ]),
  // Keys are compared by digest; hashing is pure.
  part('log/cleaner', ['broker/disk', 'broker/log', 'proto/record'], ['node:crypto', 'node:path']),
  part(
    'log/cleaner-thread',
    ['broker/disk', 'broker/log/cleaner', 'broker/runtime', 'base/timers.ts'],
    ['node:worker_threads'],
  ),
]

// Coordinators use a PartitionWriter and have no access to logs or sockets.
const coordinator = [
  {
    ...part('coordinator', ['proto/kafka', 'proto/wire']),
    types: ['broker/config', 'broker/runtime', 'controller/image.ts'],
  },
  part('coordinator/producer-ids.ts', ['controller']),
]

const partition = [
  // The single entry point to a partition: all protocols read and write records through it.
  part('partition/io', ['broker/log', 'proto/record']),
  part('partition/replica', [
    'broker/log',
    'controller/errors.ts',
    'controller/image.ts',
    'controller/recovery/epochs.ts',
    'controller/room.ts',
    'proto/record',
  ]),
  part(
    'partition/decompression-thread',
    [...threads, 'broker/log/append/batch-check.ts', 'proto/record'],
    ['node:worker_threads'],
  ),
  part('features/tiering', [
    'broker/config',
    'broker/coordinator/restored-positions.ts',
    'broker/features/tiering/bucket/bucket.ts',
    'broker/log',
    'controller',
    'proto/record',
    'proto/wire',
  ]),
  part('partition/metrics.ts'),
]

// This node's side of the connections to other nodes; independent of clients.
const nodeProof = 'broker/access/security/tls/node-proof.ts'
const peer = [
  part(
    'peer',
    [
      'broker/config',
      'broker/network/accept.ts',
      nodeProof,
      'controller',
      'proto/grpc',
      'proto/kafka/errors.ts',
      'proto/record',
      'base/timers.ts',
    ],
    ['@grpc/grpc-js', 'node:events', 'node:net', 'node:stream', 'node:tls'],
  ),
  part('peer/own-appends.ts', ['broker/partition/io', 'controller/topic-names.ts']),
  part('peer/audit-topic.ts', [
    'broker/access/audit',
    'broker/config',
    'broker/partition/io',
    'controller/topic-names.ts',
  ]),
  part('peer/transaction-calls.ts', ['proto/kafka', 'proto/wire']),
  part(
    'peer/gateway',
    [
      ...wholeLog,
      'broker/log/producer',
      'broker/log/limits.ts',
      'broker/partition/io',
      'broker/peer',
      'controller/features.ts',
      'proto/grpc',
      'proto/kafka/errors.ts',
      'proto/record',
    ],
    ['node:net'],
  ),
  // Follows another cluster as its client; loaded only if there is a mirror.
  part(
    'features/mirrors',
    [
      ...wholeLog,
      ...sharePositions,
      'broker/access/authorization/acl.ts',
      'broker/config',
      'broker/protocols/shared/group-offsets.ts',
      'controller',
      'kafka-client',
      'base',
      'proto',
    ],
    ['node:crypto', 'node:events'],
  ),
  // The replication stream without grpc-js: HTTP/2 on a socket.
  part(
    'peer/direct-grpc',
    ['broker/network/send-parts.ts', 'broker/network/socket-reader.ts', 'proto/grpc'],
    ['node:events', 'node:net'],
  ),
  // The handshake with other nodes; loaded only if configured.
  part(
    'peer/node-credentials.ts',
    [nodeProof, 'proto/grpc'],
    ['@grpc/grpc-js', 'node:net', 'node:tls'],
  ),
]

const queues = [
  // Pure: filters on headers of records, and the events of traced records.
  part('queues/filter'),
  part('queues/trace'),
  part('queues/trace/trace-writer.ts', ['controller/topic-names.ts', 'proto/record']),
  // The index of held records is an SQLite table, in its own thread.
  part(
    'queues/held',
    [
      'broker/log/file-names.ts',
      'broker/partition/io',
      'broker/queues/trace',
      'controller/image.ts',
      'proto/kafka',
      'proto/record',
      'proto/schedule-times.ts',
      'proto/wire',
    ],
    ['node:crypto', 'node:fs', 'node:sqlite'],
  ),
  part(
    'queues/held-thread',
    [...threads, 'broker/queues/held'],
    ['node:crypto', 'node:fs', 'node:worker_threads'],
  ),
  // The producer id of dead letters is a digest.
  part(
    'queues/share-partition',
    [
      ...wholeLog,
      'broker/partition/io',
      'broker/config/share-groups.ts',
      'broker/coordinator/share/batch-pages.ts',
      'broker/coordinator/share/position.ts',
      'broker/queues/filter',
      'broker/queues/read/page.ts',
      'broker/queues/trace',
      'proto/record',
    ],
    ['node:crypto'],
  ),
  part('queues/backlog', [
    ...wholeLog,
    'broker/config',
    'broker/partition/io',
    'controller/bucket/fields.ts',
    'proto/record',
  ]),
  part('queues/backlog/backlog-checks.ts', [
    'broker/log/maintenance/background.ts',
    'broker/queues/backlog',
  ]),
  part('queues/share-partition/dead-letters/letter-topics.ts', [
    'controller/image.ts',
    'controller/topic-names.ts',
  ]),
  // What concerns a whole share group, across the leaders of its partitions.
  part('queues/share-groups', [
    'broker/config',
    'broker/queues/share-partition',
    'controller',
    'proto/grpc/status-codes.ts',
    'proto/kafka/errors.ts',
    'base/with-timeout.ts',
  ]),
  // Knows records, but neither exchanges nor a client's protocol.
  part('queues/push', [
    'broker/peer/calls.ts',
    'broker/queues/backlog/stored-bytes.ts',
    'broker/queues/share-partition',
    'proto/record',
  ]),
  part('queues/read', ['broker/peer/gateway', 'broker/queues/share-partition', 'proto/record']),
  part('queues/stream', [
    ...wholeLog,
    'broker/peer/calls.ts',
    'broker/partition/io',
    'broker/peer/gateway',
    'broker/queues/backlog/stored-bytes.ts',
    'broker/queues/share-partition',
    'proto/record',
  ]),
]

// Has no sockets, and reaches logs only through the gateway, queues/push and queues/stream.
const belowMessaging = [
  'broker/access',
  'broker/config',
  'broker/network/arrivals.ts',
  'broker/network/http-api.ts',
  'controller',
  'proto/amqp',
  'proto/record',
  'proto/wire',
]
const messaging = [
  part(
    'features/rabbitmq',
    [
      ...belowMessaging,
      'broker/queues/filter',
      'broker/queues/push',
      'broker/queues/stream',
      'proto/kafka/management.ts',
      'proto/mqtt/names.ts',
      'proto/mqtt/rules.ts',
    ],
    ['node:buffer', 'node:crypto', 'node:util', 're2js'],
  ),
]

// Has no sockets either, and knows RabbitMQ's model only by an interface of its own.
const mqtt = [
  part(
    'features/mqtt',
    [
      ...wholeLog,
      'broker/access/authorization',
      'broker/config',
      'broker/coordinator/key-partition.ts',
      'broker/coordinator/limits.ts',
      'broker/peer/gateway/leaders.ts',
      'broker/peer/gateway/limits.ts',
      'broker/queues/backlog/finished.ts',
      'broker/queues/held/targets.ts',
      'broker/queues/read',
      'broker/queues/share-partition',
      'controller',
      'proto/kafka/mqtt-admin.ts',
      'proto/mqtt',
      'proto/record',
    ],
    ['node:buffer', 'node:crypto', 'node:string_decoder'],
  ),
  part('features/mqtt/exchanges', ['proto/amqp', 'proto/mqtt'], ['node:buffer']),
]

/** Without the formats: a broker parses schemas only in their thread. */
const schemaTerms = ['framed', 'limits', 'rule-lists', 'schema', 'schema-error', 'subjects'].map(
  (name) => `proto/schema/${name}.ts`,
)
const schemas = [
  part('features/schemas', [
    ...schemaTerms,
    ...wholeLog,
    'broker/access/authorization',
    'broker/config',
    'broker/log/limits.ts',
    'broker/partition/io',
    'broker/peer/gateway',
    'broker/queues/read/page.ts',
    'controller',
    'proto/record',
  ]),
  // Has neither logs nor metadata. Identities are digests.
  part('features/schemas/core', [...schemaTerms, 'broker/features/schemas'], ['node:crypto']),
  part('features/schemas/thread', [...threads, 'proto/schema'], ['node:worker_threads']),
]

const rest = [
  part(
    'features/rest',
    [
      ...schemaTerms,
      'broker/access',
      'broker/config',
      'broker/features/jobs',
      'broker/features/rabbitmq/topology/names.ts',
      'broker/features/schemas',
      'proto/jobs.ts',
      'broker/log/producer/one-time.ts',
      'broker/network/http-api.ts',
      'broker/partition/io',
      'broker/peer/gateway',
      'broker/protocols/shared',
      'broker/queues/read',
      'broker/queues/share-partition',
      'controller',
      'proto/record',
      'proto/schema/java.ts',
    ],
    ['node:buffer', 'node:crypto'],
  ),
]

const rocketmq = [
  part(
    'features/rocketmq',
    [
      ...wholeLog,
      'broker/access',
      'broker/config',
      'broker/network',
      'broker/disk/atomic-file.ts',
      'broker/disk/disk-errors.ts',
      'broker/partition/io/full-error.ts',
      'broker/partition/io/read.ts',
      'broker/peer/gateway',
      'broker/protocols/grpc/failure.ts',
      'broker/protocols/grpc/limits.ts',
      'broker/protocols/grpc/listener',
      'broker/protocols/shared',
      'broker/queues/filter',
      'broker/queues/held/carried.ts',
      'broker/queues/read',
      'broker/queues/share-partition',
      'controller',
      'base',
      'proto',
    ],
    ['node:buffer', 'node:crypto', 'node:http2', 'node:net', 'node:path'],
  ),
]

const balance = [
  part('features/balance', [
    'broker/config',
    'broker/peer/gateway/new-calls.ts',
    'controller',
    'kafka-client/counted.ts',
    'kafka-client/plan',
    'proto/kafka/describe-load.ts',
  ]),
]

const tables = [
  part(
    'features/tables',
    [
      ...wholeLog,
      'base',
      'broker/access/security',
      'broker/config',
      'broker/features/schemas/core/names.ts',
      'broker/features/schemas/feature.ts',
      'broker/features/tables',
      'broker/features/tiering/config.ts',
      'broker/network/http-api.ts',
      'broker/protocols/shared',
      'controller',
      'proto',
    ],
    ['node:crypto', 'node:path'],
  ),
  // The formats know nothing of brokers.
  part(
    'features/tables/iceberg',
    ['proto'],
    ['node:crypto', 'node:zlib', 'hyparquet', 'hyparquet-writer'],
  ),
  // Clocks and the store are passed in, so that a simulation can run it.
  part(
    'features/tables/writer',
    [
      'base/http-client.ts',
      'broker/features/tables/iceberg',
      'broker/features/tables/limits.ts',
      'broker/features/tables/packed-records.ts',
      'broker/features/tiering/bucket/bucket.ts',
      'controller/tables',
      'proto',
    ],
    ['node:buffer', 'node:fs', 'lru-cache'],
  ),
  part(
    'features/tables/thread',
    [...threads, 'base', 'broker/features/tables/writer', 'broker/features/tiering/bucket'],
    ['node:crypto', 'node:worker_threads'],
  ),
]

/** What every protocol may call; everything else comes with its services. */
const belowProtocols = [
  ...wholeLog,
  'broker/protocols/shared',
  'broker/queues/read/page.ts',
  'broker/queues/share-partition',
  'broker/partition',
  'broker/config',
  'controller',
  'proto/kafka',
  'proto/record',
  'proto/wire',
]
const kafka = (path: string) => `broker/protocols/kafka/${path}`
const group = (path: string) => `broker/coordinator/group/${path}.ts`
const onMessaging = [
  'broker/access/security',
  'broker/config',
  'broker/features/rabbitmq',
  'broker/network',
  'proto/amqp',
  'proto/wire',
]
const sockets = ['node:crypto', 'node:net', 'node:stream']
const protocols = [
  part('protocols/shared', belowProtocols),
  part('protocols/shared/rules', [
    ...belowProtocols,
    'broker/access/authorization/acl.ts',
    'proto/schedule-times.ts',
  ]),
  part(
    'protocols/shared/receives',
    [...belowProtocols, 'broker/peer/gateway', 'base/with-timeout.ts'],
    ['node:crypto'],
  ),
  part('protocols/shared/page-refusal.ts', ['broker/access/security/http']),
  ...['api-server', 'http-log-in', 'http-server'].map((name) =>
    part(
      `protocols/shared/${name}.ts`,
      ['broker/access/security', 'broker/config', 'broker/network', 'broker/protocols/shared'],
      ['node:net', 'node:stream', 'node:zlib'],
    ),
  ),
  part('protocols/kafka/services.ts'),
  part('protocols/kafka/admin', [...belowProtocols, 'broker/access/authorization', kafka('audit')]),
  part(
    'protocols/kafka/admin/access-keys.ts',
    [...belowProtocols, 'broker/access/authorization', 'broker/access/security/digest.ts'],
    ['node:crypto'],
  ),
  part('protocols/kafka/request', [
    ...belowProtocols,
    'broker/access/authorization',
    kafka('admin/operation.ts'),
    kafka('audit'),
    kafka('guards'),
    kafka('handlers/fetch.ts'),
    kafka('handlers/shared'),
  ]),
  // Pure, on the requests and responses of handlers.
  part('protocols/kafka/guards', [
    'broker/access/authorization',
    ...groupRefusals,
    'proto/wire/types.ts',
    'controller/topic-names.ts',
    'proto/kafka/errors.ts',
    'proto/record/batch.ts',
  ]),
  part('protocols/kafka/audit', [
    'broker/access/authorization/acl.ts',
    'broker/config',
    'proto/kafka/errors.ts',
  ]),
  part('protocols/kafka/handlers', [
    ...groupRefusals,
    ...belowProtocols,
    ...sharePositions,
    'broker/access/authorization',
    'broker/access/security/last-administrator.ts',
    'broker/access/security/sasl/scram.ts',
    kafka('fenced-brokers.ts'),
    kafka('fetch-sessions'),
    ...[
      'consumer/describe',
      'share/describe',
      'share/request-check',
      'share/state-done',
      'streams/describe',
      'streams/status',
    ].map(group),
  ]),
  part('protocols/kafka/handlers/registry.ts', [kafka('handlers'), kafka('request/api-table.ts')]),
  part('protocols/kafka/fenced-brokers.ts'),
  part('protocols/kafka/fetch-sessions'),
  // Knows neither requests nor connections.
  part('protocols/kafka/telemetry', ['broker/config', 'proto/record'], ['re2js']),
  part(
    'protocols/grpc',
    [...belowProtocols, 'broker/access/authorization/acl.ts', 'proto/grpc'],
    ['@grpc/grpc-js', 'node:events', 'node:http2', 'node:net'],
  ),
  part(
    'features/jobs',
    [
      ...belowProtocols,
      'broker/peer/gateway',
      'broker/protocols/grpc',
      'broker/access/security/digest.ts',
      'broker/queues/held/carried.ts',
      'broker/queues/held/job-ids.ts',
      'broker/queues/held/job-notes.ts',
      'broker/queues/held/job-repeats.ts',
      'base',
      'proto',
    ],
    ['node:buffer', 'node:crypto'],
  ),
  part('features/rabbitmq/amqp', onMessaging, sockets),
  part(
    'features/rabbitmq/stomp',
    [...onMessaging, 'broker/protocols/shared', 'proto/stomp'],
    sockets,
  ),
  part(
    'features/mqtt/protocol',
    [
      'broker/features/mqtt/config.ts',
      'broker/access/security',
      'broker/network',
      'broker/protocols/shared',
      'proto/mqtt',
    ],
    sockets,
  ),
  part(
    'features/rabbitmq/admin/server.ts',
    [
      ...onMessaging,
      'broker/access/authorization/acl.ts',
      'broker/protocols/shared',
      'proto/kafka/management.ts',
    ],
    ['node:http', 'node:net'],
  ),
  part(
    'features/schemas/rest-api',
    [
      'broker/network',
      'broker/protocols/shared',
      'broker/features/schemas/errors.ts',
      ...schemaTerms,
    ],
    ['node:net'],
  ),
  part(
    'protocols/metrics-port.ts',
    ['broker/network/client-certificates.ts'],
    ['node:http', 'node:net'],
  ),
]

// These rooms and the wiring use the real clock and disk.
const belowNode = ['access', 'config', 'disk', 'log', 'peer', 'runtime'].map(
  (room) => `broker/${room}`,
)
const node = [
  part(
    'node',
    [...belowNode, 'controller', 'proto/grpc', 'raft/driver/storage/hard-state-file.ts'],
    ['node:crypto', 'node:net', 'node:os', 'node:path', 'node:v8'],
  ),
  // The commands load it before a node starts.
  part('node/kernel-limits.ts', [], ['node:fs', 'node:os', 'node:path']),
]

const onNode = [...belowNode, 'broker/node', 'controller', 'base', 'proto', 'raft']
const recovery = [
  part('recovery', onNode, ['node:os', 'node:path']),
  part('recovery/referee.ts', [...onNode, featureTable], ['@grpc/grpc-js']),
]

// The controller's thread loads none of the broker's own parts.
const controllerThread = [
  part(
    'controller-thread',
    [
      'broker/config',
      'broker/disk',
      featureTable,
      'broker/log/file-names.ts',
      'broker/node/endpoints.ts',
      'broker/node/first-credentials.ts',
      'broker/node/heap-limit.ts',
      'broker/node/metadata-log-path.ts',
      'broker/node/node-keys.ts',
      'broker/peer',
      'broker/recovery/copy-file.ts',
      'broker/runtime',
      'controller',
      'proto/grpc',
      'base/timers.ts',
      'raft',
    ],
    ['@grpc/grpc-js', 'node:events', 'node:module', 'node:os', 'node:path', 'node:worker_threads'],
  ),
]

const kafkaImport = [
  part(
    'import',
    [
      ...onNode,
      'broker/coordinator',
      'broker/partition/io/internal-topic.ts',
      'broker/recovery/copy-file.ts',
    ],
    ['node:crypto', 'node:path', 'node:util'],
  ),
]

/** A feature's declaration and its service join it to the node, and to other features. */
const features = [
  // Until a new feature has rows of its own.
  part('features', ['broker', 'controller', 'base', 'proto'], ['node:net']),
  part('features/feature.ts'),
  part('features/on-first-use.ts'),
  part('features/table.ts', ['broker/config', 'broker/features']),
  ...readdirSync(join(repositoryDir, 'broker/features'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => [`features/${name}/feature.ts`, `features/${name}/service.ts`])
    .map((path) =>
      part(path, ['broker', 'controller', 'base', 'proto', 'kafka-client/version.ts']),
    ),
  part('features/rabbitmq/calls.ts', ['broker/peer/calls.ts', shapes]),
  part('features/mqtt/admin/operation.ts', [kafka('admin'), 'proto/kafka']),
  part(
    'features/rabbitmq/admin/process-stats.ts',
    ['broker/disk', 'broker/log/limits.ts', 'broker/node'],
    ['node:os'],
  ),
]

// Creates the parts of a node, with real clocks, disks and sockets.
const everything = ['broker', 'controller', 'raft', 'base', 'proto', 'kafka-client/version.ts']
const wiring = [
  part('wiring', everything, [
    'node:crypto',
    'node:os',
    'node:path',
    'node:util',
    'node:v8',
    'node:worker_threads',
  ]),
]

export const broker: readonly Layer[] = [
  runtime,
  config,
  network,
  disk,
  access,
  log,
  coordinator,
  partition,
  peer,
  queues,
  messaging,
  mqtt,
  schemas,
  rest,
  rocketmq,
  tables,
  balance,
  protocols,
  features,
  node,
  recovery,
  controllerThread,
  kafkaImport,
  wiring,
].flat()
