// Arbitrary values of the records and requests that concern the bucket.

import * as fc from 'fast-check'

const int32 = fc.integer()
const int64 = fc.maxSafeInteger()
const text = fc.string({ unit: 'grapheme', maxLength: 10 })
const bytes = fc.uint8Array({ minLength: 16, maxLength: 16 }).map((array) => Buffer.from(array))
const topicId = bytes.map((id) => id.toString('base64url'))
const list = <T>(of: fc.Arbitrary<T>) => fc.array(of, { maxLength: 2 })

const span = {
  endOffset: int64,
  bytes: int64,
  objectCount: int32,
  maxTimestamp: int64,
  retainedMs: int64,
}
const upload = {
  sequence: int64,
  manifest: text,
  ...span,
  first: fc.option(fc.record(span)),
  epochs: list(fc.record({ epoch: int32, startOffset: int64 })),
  forgotten: list(fc.record({ from: int64, to: int64 })),
  flaws: list(text),
}
const partition = {
  topicId,
  partition: int32,
  isTiered: fc.boolean(),
  startOffset: int64,
  completeAtMs: int64,
}
const remoteLog = {
  ...partition,
  ...upload,
  folder: text,
  committedOffset: int64,
  restoredEnd: int64,
  sources: list(text),
}
const topic = {
  topicId,
  name: text,
  configs: list(fc.record({ name: text, value: text })),
  partitionCount: int32,
  replicationFactor: fc.nat(32_767),
  leaderEpoch: int32,
}
const backup = { sequence: int64, offset: int64, atMs: int64 }
const restored = { formerClusters: list(text), restoreReport: list(text) }
const deletion = {
  deletedAtMs: int64,
  expiredAtMs: int64,
  isRemoved: fc.boolean(),
  cause: text,
  sourceId: text,
  beganAtMs: int64,
  queue: bytes,
  pending: list(fc.record({ partition: int32, leader: int32, leaderEpoch: int32 })),
}

const table = {
  name: text,
  id: text,
  version: int64,
  namespace: text,
  catalog: text,
  folder: text,
  location: text,
  rowsMetadata: text,
  errorsMetadata: text,
  restoredTopics: list(fc.record({ topicId, originId: topicId })),
  progress: fc.record({
    sequence: int64,
    topicId,
    offsets: list(int64),
    rows: int64,
    files: int64,
    bytes: int64,
    errorRows: int64,
    skippedOffsets: int64,
    committedAtMs: int64,
  }),
  isDropped: fc.boolean(),
  isRemoved: fc.boolean(),
}

export const bucketRecords = [
  fc.record({ type: fc.constant('table' as const), ...table }),
  fc.record({ type: fc.constant('catalogSecret' as const), secret: fc.string() }),
  fc.record({ type: fc.constant('remoteLog' as const), ...remoteLog }),
  fc.record({ type: fc.constant('deletedTopic' as const), ...topic, ...deletion }),
  fc.record({
    type: fc.constant('backup' as const),
    ...backup,
    ...restored,
    topicDefaults: topic.configs,
    token: text,
    name: text,
    isOfAllTopics: fc.boolean(),
    logIns: text,
    deniesByDefault: fc.boolean(),
  }),
]

const change = fc.record({
  ...partition,
  leaderEpoch: int32,
  isLast: fc.boolean(),
  upload: fc.option(fc.record({ afterSequence: int64, ...upload })),
})

export const bucketRequests = {
  swapTable: fc.record(table),
  commitUploads: fc.record({ brokerId: int32, brokerEpoch: int64, changes: list(change) }),
  commitBackup: fc.record({ afterSequence: int64, ...backup }),
  nameCluster: fc.record({ token: text, name: text }),
  expireTopic: fc.record({ topicId, isEmptied: fc.boolean() }),
  keepTopic: fc.record({
    topicId,
    partition: int32,
    brokerId: int32,
    leaderEpoch: int32,
    cause: text,
    localStartOffset: int64,
  }),
  restoreTopic: fc.record({ topicId, name: text, keepsAll: fc.boolean() }),
  restorePart: fc.record({
    ...restored,
    topics: list(fc.record({ ...topic, logs: list(fc.record(remoteLog)) })),
    records: list(bytes),
    isOfAllTopics: fc.boolean(),
  }),
}
