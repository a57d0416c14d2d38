// Import rules for the parts of a node: rows of the table in import-rules.ts.

import type { Layer } from './layer.ts'

/** Small broker modules that any layer may use. */
const common = [
  'broker/address.ts',
  'broker/assert.ts',
  'broker/background-slices.ts',
  'broker/byte-budget.ts',
  'broker/errors.ts',
  'broker/file-range.ts',
  'broker/free-buffer.ts',
  'broker/memory-budget.ts',
  'broker/thread-entry.ts',
  'broker/time-slices.ts',
  'broker/uuid.ts',
]
const commonTypes = ['broker/clock.ts']

export const broker: readonly Layer[] = [
  { path: 'broker/address.ts', packages: ['node:net'] },
  { path: 'broker/assert.ts' },
  { path: 'broker/background-slices.ts' },
  { path: 'broker/byte-budget.ts' },
  { path: 'broker/clock.ts' },
  { path: 'broker/errors.ts', values: ['proto/kafka/errors.ts'] },
  { path: 'broker/file-range.ts' },
  { path: 'broker/memory-budget.ts', values: ['broker/errors.ts'] },
  { path: 'broker/thread-entry.ts' },
  { path: 'broker/uuid.ts', packages: ['node:crypto'] },
  {
    path: 'broker/system-time.ts',
    values: ['proto/timers.ts'],
    types: commonTypes,
    packages: ['node:perf_hooks'],
  },
  { path: 'broker/scheduling.ts', values: ['proto/record/native.ts'] },
  {
    path: 'broker/garbage.ts',
    values: ['proto/record/native.ts'],
    packages: ['node:async_hooks', 'node:perf_hooks'],
  },
  { path: 'broker/event-loop-delay.ts', packages: ['node:perf_hooks'] },
  { path: 'broker/young-memory.ts', values: ['broker/garbage.ts'] },
  { path: 'broker/busy-time.ts', packages: ['node:async_hooks'] },
  { path: 'broker/time-slices.ts', values: ['broker/busy-time.ts', 'broker/garbage.ts'] },
  { path: 'broker/thread-priority.ts', packages: ['node:os'] },
  // Filters on headers of records: pure.
  { path: 'broker/filter' },
  {
    path: 'broker/config',
    values: [...common, 'broker/filter', 'controller/image.ts', 'controller/topic-names.ts'],
    types: ['proto/kafka/errors.ts', 'controller'],
    packages: ['node:net'],
  },
  // The only layer that accesses files.
  {
    path: 'broker/disk',
    packages: ['node:fs', 'node:fs/promises', 'node:path', 'node:perf_hooks'],
  },
  {
    path: 'broker/disk/node-disk.ts',
    values: ['broker/disk', 'proto/record/native.ts'],
    packages: ['node:fs', 'node:fs/promises', 'node:path', 'node:perf_hooks', 'node:util'],
  },
  { path: 'broker/disk/cached-file.ts', values: ['broker/disk', 'proto/record/native.ts'] },
  { path: 'broker/disk/read-folders.ts', values: ['broker/disk', 'proto/record/native.ts'] },
  {
    path: 'broker/disk/make-folder.ts',
    values: ['broker/disk', 'proto/record/native.ts'],
    packages: ['node:os'],
  },
  // A directory's lock is a socket: see that file.
  { path: 'broker/disk/directory-lock.ts', packages: ['node:fs/promises', 'node:net'] },
  {
    path: 'broker/disk/lease',
    values: ['broker/disk', 'broker/assert.ts', 'proto/timers.ts'],
    packages: ['node:fs/promises', 'node:os', 'node:path'],
  },
  {
    path: 'broker/disk/encryption',
    values: ['broker/disk', 'broker/assert.ts', 'proto/record/native.ts'],
    packages: ['node:crypto', 'node:zlib'],
  },
  {
    path: 'broker/log',
    values: [
      'broker/disk',
      'broker/garbage.ts',
      'broker/young-memory.ts',
      'proto/record',
      ...common,
    ],
    types: ['broker/config', ...commonTypes],
    packages: ['node:path'],
  },
  // Keys are compared by digest; hashing is pure.
  {
    path: 'broker/log/cleaner',
    values: ['broker/disk', 'broker/log', 'proto/record', ...common],
    types: commonTypes,
    packages: ['node:crypto', 'node:path'],
  },
  // The cleaner, in a thread of its own.
  {
    path: 'broker/cleaner-thread',
    values: [
      'proto/timers.ts',
      'broker/disk',
      'broker/log/cleaner',
      'broker/thread-priority.ts',
      'broker/system-time.ts',
      'broker/thread-entry.ts',
    ],
    types: commonTypes,
    packages: ['node:worker_threads'],
  },
  // Batch and pattern checks, also in their own threads.
  { path: 'broker/on-demand-thread.ts', types: commonTypes, packages: ['node:worker_threads'] },
  {
    path: 'broker/unpacking-thread',
    values: [
      'broker/log/batch-check.ts',
      'broker/on-demand-thread.ts',
      'broker/thread-priority.ts',
      'proto/record/batch.ts',
      'proto/record/record-error.ts',
      ...common,
    ],
    types: ['proto/kafka/errors.ts', ...commonTypes],
    packages: ['node:worker_threads'],
  },
  {
    path: 'broker/pattern-thread',
    values: ['broker/on-demand-thread.ts', 'broker/thread-priority.ts', ...common],
    types: commonTypes,
    packages: ['node:worker_threads', 're2js'],
  },
  {
    path: 'broker/replica',
    values: [
      'broker/log',
      'proto/record',
      'controller/errors.ts',
      'controller/image.ts',
      ...common,
    ],
    types: ['controller/requests.ts', 'proto/kafka/errors.ts', ...commonTypes],
  },
  // The single entry point to a partition: all protocols read and write records through it.
  {
    path: 'broker/partition-io',
    values: ['broker/log', 'proto/record', ...common],
    types: [
      'broker/coordinator/partition-writer.ts',
      'broker/replica',
      'broker/unpacking-thread',
      'controller/image.ts',
      'proto/kafka/errors.ts',
      ...commonTypes,
    ],
  },
  // Delayed records. Their index is an SQLite table, in its own thread.
  {
    path: 'broker/held',
    values: [
      'broker/partition-io',
      'broker/trace',
      'controller/image.ts',
      'proto/kafka',
      'proto/record',
      'proto/wire',
      ...common,
    ],
    types: ['broker/config', 'broker/log', 'broker/replica', ...commonTypes],
    packages: ['node:crypto', 'node:fs', 'node:sqlite'],
  },
  {
    path: 'broker/held-thread',
    values: ['broker/held', 'broker/on-demand-thread.ts', ...common],
    types: commonTypes,
    packages: ['node:crypto', 'node:fs', 'node:worker_threads'],
  },
  // Coordinators use a PartitionWriter and have no access to logs or sockets.
  {
    path: 'broker/coordinator',
    values: ['proto/kafka', 'proto/wire', ...common],
    types: ['broker/config', 'broker/pattern-thread', ...commonTypes],
  },
  // Events of traced records: pure.
  { path: 'broker/trace' },
  // The partition leader's side of share groups; the state store is behind an interface.
  {
    path: 'broker/share-partition',
    values: ['broker/partition-io', 'broker/trace', 'proto/record', ...common],
    types: [
      'broker/config',
      'broker/coordinator/share/persister.ts',
      'broker/filter',
      'broker/log',
      'broker/replica',
      'controller/image.ts',
      'proto/kafka/errors.ts',
      ...commonTypes,
    ],
  },
  // Needs node:crypto because its producer id is a digest.
  {
    path: 'broker/share-partition/dead-letters',
    values: ['broker/partition-io/read.ts', 'broker/share-partition', 'proto/record', ...common],
    types: [
      'broker/config',
      'broker/coordinator/share/persister.ts',
      'broker/log',
      'broker/partition-io',
      ...commonTypes,
    ],
    packages: ['node:crypto'],
  },
  // Fetch sessions: pure.
  { path: 'broker/fetch-sessions', types: ['proto/kafka', 'proto/wire', 'broker/replica'] },
  {
    path: 'broker/handlers',
    values: [
      'broker/fetch-sessions',
      'broker/coordinator/group/consumer/describe.ts',
      'broker/coordinator/group/share/describe.ts',
      'broker/coordinator/group/share/request-check.ts',
      'broker/coordinator/group/share/state-done.ts',
      'broker/coordinator/group/streams/describe.ts',
      'broker/coordinator/group/streams/status.ts',
      'proto/kafka',
      'proto/record',
      'proto/wire',
      'controller',
      'broker/config',
      'broker/partition-io',
      'broker/replica',
      'broker/share-partition',
      'broker/authorization/acl.ts',
      'broker/authorization/authorizer.ts',
      'broker/security/sasl/scram.ts',
      ...common,
    ],
    types: [
      'broker/security',
      'broker/log',
      'broker/network',
      'broker/coordinator',
      'broker/telemetry',
      'broker/services.ts',
      ...commonTypes,
    ],
  },
  {
    path: 'broker/handlers/registry.ts',
    values: ['broker/handlers', 'broker/request/api-table.ts'],
  },
  // Client quotas: pure; the metadata and the time are passed in.
  { path: 'broker/quota', values: ['broker/address.ts'], types: ['controller/image.ts'] },
  // Frames and sockets, with or without TLS; knows neither the protocol nor users.
  {
    path: 'broker/network',
    values: [
      'proto/timers.ts',
      'proto/record/native.ts',
      'broker/quota/token-bucket.ts',
      ...common,
    ],
    types: commonTypes,
    packages: ['node:net', 'node:tls'],
  },
  // Uses node:fs for the descriptors of sockets, not for files.
  {
    path: 'broker/network/send-parts.ts',
    values: ['proto/record/native.ts', 'broker/network'],
    types: ['broker/file-range.ts'],
    packages: ['node:fs', 'node:net'],
  },
  // Authorization: pure, on the requests and responses of handlers.
  {
    path: 'broker/authorization',
    values: [
      'proto/kafka/errors.ts',
      'proto/record/batch.ts',
      'controller/topic-names.ts',
      ...common,
    ],
    types: ['broker/handlers/handler.ts', 'controller/image.ts', 'proto/kafka'],
  },
  // Formats audit events as lines; does not know where they are written.
  {
    path: 'broker/audit',
    values: ['proto/kafka/errors.ts', 'broker/authorization/acl.ts', 'broker/config', ...common],
    types: [
      'broker/authorization',
      'broker/handlers/handler.ts',
      'proto/kafka/apis.ts',
      ...commonTypes,
    ],
  },
  // Authentication. The mechanisms are pure.
  {
    path: 'broker/security',
    values: ['broker/config', 'broker/network', 'controller/security.ts', ...common],
    types: ['broker/disk', 'controller/image.ts', ...commonTypes],
    packages: ['node:crypto', 'node:net', 'node:tls', 'node:util'],
  },
  // Externally issued tokens: their signatures, and the keys that verify them.
  {
    path: 'broker/security/sasl/oauth',
    values: ['broker/security/sasl/mechanism.ts'],
    types: ['broker/config', 'broker/disk'],
    packages: ['jose', 'node:http', 'node:https', 'node:url'],
  },
  {
    path: 'broker/request',
    values: [
      'proto/kafka',
      'proto/wire',
      'broker/audit',
      'broker/authorization',
      'broker/busy-time.ts',
      ...common,
    ],
    types: [
      'broker/handlers',
      'broker/network',
      'broker/security',
      'broker/services.ts',
      ...commonTypes,
    ],
  },
  // Fast path for common Produce requests: skips schemas and handlers, same partition entry point.
  {
    path: 'broker/request/plain-produce',
    values: [
      'proto/kafka',
      'proto/record',
      'proto/wire',
      'controller/topic-names.ts',
      'broker/handlers/shared/produce-answer.ts',
      'broker/partition-io',
      'broker/request',
      ...common,
    ],
    types: [
      'controller/image.ts',
      'broker/log',
      'broker/network',
      'broker/replica',
      'broker/services.ts',
    ],
  },
  // Fast path for common Fetch requests: skips the dispatcher, same steps as all fetches.
  {
    path: 'broker/request/plain-fetch',
    values: [
      'proto/kafka',
      'proto/wire',
      'broker/handlers/fetch.ts',
      'broker/handlers/shared',
      'broker/partition-io',
      'broker/request',
      ...common,
    ],
    types: [
      'controller/image.ts',
      'broker/handlers',
      'broker/network',
      'broker/replica',
      'broker/services.ts',
    ],
  },
  {
    path: 'broker/admin',
    values: ['broker/event-loop-delay.ts', 'broker/quota/limits.ts', ...common],
    types: [
      'controller/image.ts',
      'broker/coordinator',
      'broker/fetch-sessions',
      'broker/held',
      'broker/log/cleaner',
      'broker/network',
      'broker/peer',
      'broker/quota',
      'broker/replica',
      'broker/request',
      'broker/security/http',
      'broker/share-partition',
      ...commonTypes,
    ],
    packages: ['node:http', 'node:net', '@prometheus-io/client'],
  },
  // Client telemetry; knows neither requests nor connections.
  {
    path: 'broker/telemetry',
    values: ['broker/config', 'proto/record', ...common],
    types: ['controller/image.ts', ...commonTypes],
  },
  {
    path: 'broker/telemetry/selectors.ts',
    types: ['broker/telemetry'],
    packages: ['re2js'],
  },
  // The public gRPC API: beside the handlers, on the same replicas and coordinators.
  {
    path: 'broker/storage',
    values: [
      'proto/grpc',
      'proto/kafka',
      'proto/record',
      'proto/wire',
      'controller',
      'broker/handlers/shared',
      'broker/partition-io',
      'broker/replica',
      'broker/share-partition',
      'broker/young-memory.ts',
      ...common,
    ],
    types: ['broker/log', 'broker/coordinator', 'broker/services.ts', ...commonTypes],
    packages: ['@grpc/grpc-js'],
  },
  // This node's side of the connections to other nodes; independent of clients.
  {
    path: 'broker/peer',
    values: [
      'proto/timers.ts',
      'controller',
      'proto/grpc',
      'proto/kafka/errors.ts',
      'proto/record',
      'broker/config',
      'broker/network/accept.ts',
      'broker/security/tls/node-names.ts',
      ...common,
    ],
    types: [
      'broker/coordinator/share',
      'broker/log',
      'broker/network',
      'broker/partition-io',
      'broker/replica',
      'broker/security',
      'broker/young-memory.ts',
      ...commonTypes,
    ],
    packages: ['@grpc/grpc-js', 'node:net', 'node:tls'],
  },
  // Mutual TLS to other nodes; loaded only if configured.
  // The replication stream without grpc-js: HTTP/2 on a socket.
  {
    path: 'broker/peer/follow-call',
    values: [
      'proto/address.ts',
      'proto/grpc',
      'broker/network/send-parts.ts',
      'broker/network/socket-reader.ts',
    ],
    types: ['broker/peer/outbox.ts', ...commonTypes],
    packages: ['node:events', 'node:net'],
  },
  {
    path: 'broker/peer/node-credentials.ts',
    values: ['proto/grpc', 'broker/address.ts', 'broker/security/tls/node-names.ts'],
    types: ['broker/security'],
    packages: ['@grpc/grpc-js', 'node:crypto', 'node:net', 'node:tls'],
  },
  // The controller, in a thread of its own.
  {
    path: 'broker/controller-thread',
    values: [
      'proto/timers.ts',
      'controller',
      'raft',
      'proto/grpc',
      'broker/config',
      'broker/disk',
      'broker/peer',
      'broker/event-loop-delay.ts',
      'broker/garbage.ts',
      'broker/log/file-names.ts',
      'broker/system-time.ts',
      'broker/wiring/endpoints.ts',
      'broker/wiring/first-credentials.ts',
      'broker/wiring/node-keys.ts',
      ...common,
    ],
    types: commonTypes,
    packages: ['@grpc/grpc-js', 'node:events', 'node:os', 'node:path', 'node:worker_threads'],
  },
  // Wires the parts of a node for node.ts, with real clocks, disks and sockets.
  {
    path: 'broker/wiring',
    values: ['broker', 'controller', 'raft', 'proto'],
    packages: [
      'node:crypto',
      'node:os',
      'node:path',
      'node:util',
      'node:v8',
      'node:worker_threads',
    ],
  },
  { path: 'broker/producer-ids.ts', values: ['controller', ...common], types: commonTypes },
  { path: 'broker/services.ts', types: ['broker', 'controller'] },
  {
    path: 'broker/node.ts',
    values: ['broker', 'controller', 'raft', 'proto'],
    packages: ['node:crypto', 'node:os', 'node:path'],
  },
]
