// DescribeLogDirs (key 35): the log directories of a broker and the replicas in them. KIP-113,
// KIP-784 top-level error (v3), KIP-827 size of the volume (v4), cordoned directories (v5).
// Samsa's own tagged fields, which other implementations skip, list stray logs and mark directories
// that refuse writes (docs/operating/stray-logs.md and disk-failures.md).

import { message } from '../wire/message.ts'
import {
  array,
  boolean,
  field,
  int16,
  int32,
  int64,
  nullable,
  string,
  tagged,
  uuid,
} from '../wire/types.ts'

/** Far above Kafka's own tags, which begin at 0. */
export const straysTag = 21_314
const fullTag = 21_315

export const describeLogDirsRequest = message(
  { name: 'DescribeLogDirsRequest', versions: '1-5', flexible: '2+' },
  {
    topics: nullable(
      array({
        topic: string,
        partitions: array(int32),
      }),
    ),
  },
)

export const describeLogDirsResponse = message(
  { name: 'DescribeLogDirsResponse', versions: '1-5', flexible: '2+' },
  {
    throttleTimeMs: field(int32),
    errorCode: field(int16, { since: 3, ignorable: true }),
    results: array({
      errorCode: int16,
      logDir: string,
      topics: array({
        name: string,
        partitions: array({
          partitionIndex: int32,
          partitionSize: int64,
          offsetLag: int64,
          isFutureKey: boolean,
        }),
      }),
      totalBytes: field(int64, { since: 4, default: -1, ignorable: true }),
      usableBytes: field(int64, { since: 4, default: -1, ignorable: true }),
      isCordoned: field(boolean, { since: 5, ignorable: true }),
      samsaStrays: tagged(
        straysTag,
        array({
          path: string,
          topic: string,
          partition: int32,
          /** Zero if the log has lost it. */
          topicId: uuid,
          reason: string,
          sizeBytes: int64,
          logStartOffset: int64,
          /** -1 if unknown, like the epoch. */
          logEndOffset: int64,
          latestEpoch: int32,
          /** The config by which records have waited in it; empty if none has. */
          heldBy: tagged(0, string),
        }),
        { since: 2, ignorable: true },
      ),
      samsaIsFull: tagged(fullTag, boolean, { since: 2, ignorable: true }),
    }),
  },
)
