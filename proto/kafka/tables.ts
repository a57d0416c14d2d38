// The admin operations on the Iceberg tables of topics (docs/guides/tables.md).

/** All three take `{ topic }`, which `describe` may leave out, and respond with `TableStatus[]`. */
export const tableOperations = {
  /** Needs DESCRIBE on a topic; without `topic`, the others are left out. */
  describe: 'tables.describe',
  /** Begins a commit now, and responds at once. Needs ALTER on the topic. */
  flush: 'tables.flush',
  /** Needs DELETE on the topic, which must have no table.enable. The files go in the background. */
  drop: 'tables.drop',
} as const

/**
 * `writing`: table.enable is set, and nothing has failed. `failing`: a broker waits for the store,
 * the registry or the catalog. `unknown`: a partition has no leader, or a leader did not respond.
 * `stopped`: the topic is deleted, or has no table.enable. `copying`: the cluster was restored, or
 * its bucket has moved.
 */
export type TableState = 'writing' | 'failing' | 'unknown' | 'stopped' | 'copying' | 'dropping'

export interface TablePartition {
  readonly index: number
  /** The table has all records before this offset, unless they were deleted first. */
  readonly offset: number
  /** The last stable offset; null if the leader did not tell it. */
  readonly endOffset: number | null
}

export interface TableStatus {
  readonly topic: string
  readonly state: TableState
  /** Why it is failing or unknown, with the fix if one is known; else empty. */
  readonly message: string
  /** The table is named like its topic. That of its errors is in `NAMESPACE_errors`. */
  readonly namespace: string
  /** The URL of the outside catalog; null for the brokers' own. */
  readonly catalog: string | null
  /** The URL of its folder; null until it is created. */
  readonly location: string | null
  readonly rows: number
  readonly files: number
  readonly bytes: number
  /** Records that could not be decoded, and are in the table of errors. */
  readonly errorRows: number
  /** Offsets that the log lost before the table had them. */
  readonly skippedOffsets: number
  readonly committedAtMs: number | null
  /** Offsets that the table lacks; null if that is not known, or the table is stopped. */
  readonly lagOffsets: number | null
  /** For how long the table has lacked some of them; null like `lagOffsets`. */
  readonly lagMs: number | null
  /** Empty unless the table has a topic with table.enable. */
  readonly partitions: readonly TablePartition[]
}
