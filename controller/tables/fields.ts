// What the metadata knows of a topic's table, as fields for its record and its request alike.

import { array, boolean, type Infer, int64, string, struct } from '@samsa/proto/wire/types'

/** A copy of what the table itself says, for retention and for people. It may be behind. */
const progressFields = {
  /** Iceberg's sequence number of the commit that it describes. */
  sequence: int64,
  /** The topic that `offsets` are of. */
  topicId: string,
  /** By partition; -1 where the table has not begun. */
  offsets: array(int64),
  rows: int64,
  files: int64,
  bytes: int64,
  errorRows: int64,
  skippedOffsets: int64,
  committedAtMs: int64,
}

export const tableFields = {
  /** That of its topic, which it outlasts. */
  name: string,
  id: string,
  /** Rises with each change; 0 for a table that is not recorded yet. */
  version: int64,
  namespace: string,
  /** The URL of the outside catalog that owns it; else empty. */
  catalog: string,
  /** The key of its folder in the bucket, and the URL by which readers find that. */
  folder: string,
  location: string,
  /** The URLs of the current metadata files, if the brokers' catalog owns it; else empty. */
  rowsMetadata: string,
  errorsMetadata: string,
  /** Restored topics, which have new ids, but go on with the offsets of their origins. */
  restoredTopics: array({ topicId: string, originId: string }),
  progress: struct(progressFields),
  /** Its files are being deleted. */
  isDropped: boolean,
  isRemoved: boolean,
}

export type Table = Readonly<Infer<typeof tableFields>>
export type TableProgress = Table['progress']
