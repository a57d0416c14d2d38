// What the parts of the feature share. Types only.

import type { Table } from '@samsa/controller/tables/fields'
import type { TableSwapped } from '@samsa/controller/tables/methods'
import type { SchemaId } from '@samsa/proto/schema/framed'
import type { Schema } from '@samsa/proto/schema/schema'
import type { TopicTable } from '../../config/topic-configs.ts'

/** A topic has a table of its rows, and one of the records that could not be decoded. */
export type TablePart = 'rows' | 'errors'

/** The tables of the brokers' own catalog. */
export interface CatalogSource {
  /** Of the rows; the errors are in `NAMESPACE_errors`. */
  namespace(): string
  /** The topics, also deleted ones, that have such a table. */
  list(part: TablePart): string[]
  /** Null if there is no such table. Rejects while the store is down. */
  load(topic: string, part: TablePart): Promise<LoadedTable | null>
}

export interface LoadedTable {
  readonly metadataLocation: string
  /** The text of that file. */
  readonly metadata: string
  /** Tells readers where the store is, as in `s3.endpoint`. Never has credentials. */
  readonly config: Readonly<Record<string, string>>
}

/** The next offset of a partition. The leader epoch shows whether the log has changed below it. */
export type Position = readonly [offset: number, leaderEpoch: number]

/** The committed records from `from` up to `next`. */
export interface Chunk {
  /** Differs from the requested offset if the log has lost its start, or its end. */
  readonly from: number
  readonly next: Position
  /** See packed-records.ts. */
  readonly records: Uint8Array
  /** Instead of records, these offsets have a batch that cannot be read. */
  readonly isDamaged: boolean
}

/** A later schema has a higher `order`. One that `isOfKeys` is registered for the topic's keys. */
export type FoundSchema =
  | { readonly schema: Schema; readonly order: number; readonly isOfKeys: boolean }
  | { readonly refusal: string }

/** What the thread asks of the broker. A rejection makes the table wait. */
export interface Host {
  /** Without a position, from the log's start. Null if this broker does not lead the partition. */
  read(topicId: string, partition: number, position: Position | null): Promise<Chunk | null>
  schema(topic: string, id: SchemaId): Promise<FoundSchema>
  swap(table: Table): Promise<TableSwapped>
  /** Reports the processor time since the last call. Resolves with the allowed part of a core. */
  beat(cpuMs: number): Promise<number>
}

export interface AppendJob {
  readonly kind: 'append'
  readonly config: TopicTable
  readonly topicId: string
  /** The number of restores that the cluster descends from. */
  readonly generation: number
  /** Those that this broker leads, with their last stable offsets. */
  readonly partitions: readonly { readonly index: number; readonly endOffset: number }[]
}

export type Job = { readonly table: Table } & (
  | AppendJob
  | { readonly kind: 'merge' | 'sweep'; readonly config: TopicTable }
  | { readonly kind: 'copy'; readonly folder: string; readonly location: string }
  | { readonly kind: 'drop'; readonly folder: string }
)

export interface Appended {
  readonly rows: number
  readonly errorRows: number
  /** What the log had lost before the table got it. */
  readonly gaps: readonly { partition: number; from: number; to: number }[]
}

export interface JobResult {
  /** The job has stopped at a limit, or was overtaken, and should run again at once. */
  readonly hasMore: boolean
  readonly appended?: Appended
  /** The folders that a drop has left, because another table may have their files. */
  readonly keptUrls?: readonly string[]
}

/** What the broker asks of the thread. */
export interface Work {
  run(job: Job): Promise<JobResult>
  load(table: Table, metadataLocation: string): Promise<LoadedTable>
}
