// What the metadata knows of the bucket, as fields for its records and for requests alike.

import {
  array,
  boolean,
  bytes,
  exactInt64,
  type Infer,
  int16,
  int32,
  int64,
  nullable,
  string,
  struct,
  tagged,
  uuid,
} from '@samsa/proto/wire/types'

/** Of one object, or of several in a row. */
export const spanFields = {
  endOffset: int64,
  bytes: int64,
  objectCount: int32,
  maxTimestamp: exactInt64,
  /** The time from which retention.ms counts. */
  retainedMs: int64,
}

export const epochStarts = array({ epoch: int32, startOffset: int64 })

/** A manifest, and as much of it as a broker must know while the store is down. */
const uploadFields = {
  /** Rises with each commit. An object's key has the sequence that it was written for. */
  sequence: int64,
  /** Its key; empty if there is none. */
  manifest: string,
  ...spanFields,
  first: nullable(struct(spanFields)),
  /** The latest ones. */
  epochs: epochStarts,
  /** Sequences that the metadata had forgotten. Their objects are unknown, and so they are kept. */
  forgotten: array({ from: int64, to: int64 }),
  /** Keys of objects that were found unreadable, so that the next leader knows of them. */
  flaws: tagged(0, array(string)),
}

const partitionFields = {
  topicId: uuid,
  partition: int32,
  /** Otherwise it is a backup: the disks have the whole log, and nobody reads this copy. */
  isTiered: boolean,
  startOffset: int64,
  /** All that was committed before this time is uploaded; -1 if no such time is known. */
  completeAtMs: int64,
}

export const remoteLogFields = {
  ...partitionFields,
  ...uploadFields,
  /** Below the cluster's id. It outlasts the topic's id, which changes when that is restored. */
  folder: string,
  /** A backup of the metadata from this offset on has the manifest. */
  committedOffset: int64,
  /** Where the log ended when it was restored, and positions are lowered to; else 0. */
  restoredEnd: int64,
  /** The folders of other logs whose objects its manifest may name; see undo.ts. */
  sources: tagged(1, array(string)),
}

const remoteChangeFields = {
  ...partitionFields,
  leaderEpoch: int32,
  /** Null only begins the remote log, or raises its start. */
  upload: nullable(struct({ afterSequence: int64, ...uploadFields })),
  /** For a topic that can be restored: its leader has uploaded this partition to the end. */
  isLast: tagged(0, boolean),
}

export const commitFields = {
  brokerId: int32,
  brokerEpoch: int64,
  changes: array(remoteChangeFields),
}

/** What it takes to create a topic again. */
const storedTopicFields = {
  topicId: uuid,
  name: string,
  configs: array({ name: string, value: string }),
  partitionCount: int32,
  replicationFactor: int16,
  /** The highest of its partitions. */
  leaderEpoch: int32,
}

export const deletedTopicFields = {
  ...storedTopicFields,
  deletedAtMs: int64,
  /** When its objects were given up; 0 while it can be restored. */
  expiredAtMs: int64,
  /** Empty for a deletion. Otherwise this is the topic `sourceId` before it lost records. */
  cause: tagged(0, string),
  sourceId: tagged(1, string),
  /** The partitions whose last records are not uploaded, with their leaders of that time. */
  pending: tagged(2, array({ partition: int32, leader: int32, leaderEpoch: int32 })),
  /** A later trim can move `deletedAtMs`, but not this. 0 if `pending` says nothing. */
  beganAtMs: tagged(3, int64),
  /** The encoded record of the queue that was deleted with its topic; else empty. */
  queue: tagged(4, bytes),
}

export const keepFields = {
  topicId: uuid,
  partition: int32,
  brokerId: int32,
  leaderEpoch: int32,
  cause: string,
  localStartOffset: int64,
}

/** The latest copy of the metadata in the bucket; sequence 0 if there is none. */
export const metadataBackupFields = { sequence: int64, offset: int64, atMs: int64 }

const restoreOutcomeFields = {
  /** The cluster that was restored, and those that it had been restored from. */
  formerClusters: array(string),
  /** Empty until the restore is complete. */
  restoreReport: array(string),
}

export const backupFields = {
  ...metadataBackupFields,
  ...restoreOutcomeFields,
  /** Only in the bucket's copy: the defaults that decide what topics keep, from a broker's file. */
  topicDefaults: array({ name: string, value: string }),
  /** Random, so that it tells apart clusters with one id; empty up to format 8. */
  token: tagged(0, string),
  /** See name.ts. */
  name: tagged(1, string),
  /** The default of samsa.backup.all.topics.enable; in the bucket's copy, its value. */
  isOfAllTopics: tagged(2, boolean),
  /** Only in the bucket's copy: on which listeners clients logged in. Empty up to format 9. */
  logIns: tagged(3, string),
  /** Only in the bucket's copy: whether a resource without ACLs was closed. */
  deniesByDefault: tagged(4, boolean),
}

export const restoreFields = {
  ...restoreOutcomeFields,
  topics: array({ ...storedTopicFields, logs: array(remoteLogFields) }),
  /** Encoded records of everything else. */
  records: array(bytes),
  isOfAllTopics: tagged(0, boolean),
}

export type Span = Readonly<Infer<typeof spanFields>>
export type Upload = Readonly<Infer<typeof uploadFields>>
export type RemoteLog = Readonly<Infer<typeof remoteLogFields>>
export type RemoteChange = Readonly<Infer<typeof remoteChangeFields>>
export type CommitUploads = Infer<typeof commitFields>
export type StoredTopic = Readonly<Infer<typeof storedTopicFields>>
export type DeletedTopic = Readonly<Infer<typeof deletedTopicFields>>
export type Backup = Readonly<Infer<typeof backupFields>>
export type CommitBackup = Infer<typeof metadataBackupFields> & { afterSequence: number }
export type KeepTopic = Readonly<Infer<typeof keepFields>>
export type RestorePart = Infer<typeof restoreFields>

export interface ExpireTopic {
  readonly topicId: string
  /** Its objects are gone, so that it can be forgotten. */
  readonly isEmptied: boolean
}

export interface NameCluster {
  readonly token: string
  /** Empty to set only the token. */
  readonly name: string
}

export interface RestoreTopic {
  readonly topicId: string
  readonly name: string
  /** It gets retention.ms=-1. */
  readonly keepsAll?: boolean
}

export const noBackup: Backup = {
  sequence: 0,
  offset: -1,
  atMs: 0,
  formerClusters: [],
  topicDefaults: [],
  restoreReport: [],
  token: '',
  name: '',
  isOfAllTopics: false,
  logIns: '',
  deniesByDefault: false,
}

export function emptyUpload(sequence: number, endOffset = 0): Upload {
  const span = { endOffset, bytes: 0, objectCount: 0, maxTimestamp: -1, retainedMs: -1 }
  return { sequence, manifest: '', ...span, first: null, epochs: [], forgotten: [], flaws: [] }
}

export function remoteLogKey({ topicId, partition }: { topicId: string; partition: number }) {
  return `${topicId}/${partition}`
}
