// Samsa's own tagged fields for the bucket (docs/operating/backups.md). DescribeCluster reports
// what one broker knows, and AlterReplicaLogDirs asks it to act, as for mirrors.

import {
  array,
  boolean,
  errorText,
  field,
  type Infer,
  type InferInput,
  int16,
  int32,
  int64,
  nullable,
  string,
  struct,
  tagged,
  uuid,
} from '../wire/types.ts'

export const bucketTag = 10_101

export const bucketQuery = {
  /** The topics whose partitions are reported one by one. */
  topics: field(array(string)),
}

export const bucketChange = {
  /**
   * `positions` and `records` begin to upload what this broker leads: groups' positions, and
   * all else. They are done when `completeAtMs` has reached the `nowMs` of their response.
   * `metadata` uploads that before it answers. `claim`, sent to all, accepts a bucket that lacks
   * this cluster's objects. `restore-topic` brings back the deleted topic `topicId` as `name`.
   * `verify` begins to read all objects of the led partitions that were not read since `sinceMs`
   * (0 for now). `verify-metadata` is `metadata`, and reads the copy again. `erase` gives up the
   * deleted topic `topicId` before its time.
   */
  action: string,
  topicId: field(uuid),
  name: field(string),
  sinceMs: tagged(0, int64),
  /** 0 for the default. */
  bytesPerSecond: tagged(1, int64),
  /** The restored topic gets retention.ms=-1. */
  keepsAll: tagged(2, boolean),
}

export type BucketChange = Infer<typeof bucketChange>

const usage = {
  localBytes: int64,
  remoteBytes: int64,
  /** Committed, and not in the bucket. */
  pendingBytes: int64,
  /** The bucket has all that was committed before this time; -1 if no such time is known. */
  completeAtMs: int64,
  /** The same for what a restore would find: uploads count once the metadata is backed up. */
  backedUpAtMs: int64,
  problem: nullable(errorText),
}

const partitionReport = {
  index: int32,
  ...usage,
  startOffset: int64,
  localStartOffset: int64,
  /** The first offset that is not in the bucket. */
  uploadedEndOffset: int64,
}

export type BucketPartition = Infer<typeof partitionReport>

export const bucketResponse = {
  errorCode: int16,
  errorMessage: nullable(errorText),
  /** Empty for a broker without one. */
  bucket: field(string),
  nowMs: field(int64),
  maxLagMs: field(int64),
  /** Why this broker cannot use the bucket, or back up the metadata. */
  problem: field(nullable(errorText), { default: null }),
  /** When the metadata was last backed up; 0 for never. */
  metadataAtMs: field(int64),
  /** Topics that go to the bucket. The figures cover the partitions that this broker leads. */
  topics: field(
    array({
      name: string,
      /** Otherwise it is only backed up, and stays whole on the disks. */
      isTiered: boolean,
      /** remote.log.copy.disable */
      isPaused: boolean,
      partitionCount: int32,
      ledCount: int32,
      ...usage,
      partitions: array(partitionReport),
      ledIndexes: tagged(0, array(int32)),
      /** The latest reading of all objects. `atMs` is its beginning, and -1 until it has ended. */
      verified: tagged(
        1,
        struct({ atMs: int64, bytes: int64, mendedCount: int32, keyIds: array(string) }),
      ),
    }),
  ),
  /** Topics that a restore would bring back empty. */
  localTopics: field(array(string)),
  /** Those that can still be restored. */
  deletedTopics: field(
    array({
      name: string,
      topicId: uuid,
      deletedAtMs: int64,
      expiresAtMs: int64,
      remoteBytes: int64,
      /** The time of its last upload: later records are lost. */
      uploadedAtMs: int64,
      /** Empty for a deletion; otherwise what has removed records from a topic that lived on. */
      cause: tagged(0, string),
      /** Its leaders have uploaded their last records. */
      isWhole: tagged(1, boolean),
      /** The queue that returns with it, if it gets its former name; else empty. */
      queue: tagged(2, string),
      /** Of the time that its records span, the part that retention.ms would delete at once. */
      expiredPercent: tagged(3, int32),
      /** Its delivery.target, if it loses that under another name; else empty. */
      lostTarget: tagged(4, string),
    }),
  ),
  /** The cluster that this one was restored from; empty if none. */
  restoredFrom: field(string),
  /** What that has brought back and lost, in sentences. */
  restoreReport: field(array(errorText)),
  /** Restored clusters whose objects are kept until samsa.restore.retired.clusters has them. */
  keptClusters: field(array(string)),
  /** What the other clusters in the bucket mean for this one, in sentences. */
  notes: tagged(0, array(errorText)),
  // The tags 1 and 2 are taken by release 0.5.0.
  /** For `erase`: `off`, `on` or `suspended`; empty if the store does not tell. */
  versioning: tagged(3, string),
}

export type BucketResponse = Infer<typeof bucketResponse>
export type BucketReport = Omit<InferInput<typeof bucketResponse>, 'errorCode' | 'errorMessage'>
