// What surrounds the writers of a table, without faults: logs with leader epochs, a store, the
// controller's record and an outside catalog.

import { resumedAt } from '@samsa/broker/features/tables/host'
import {
  firstMetadata,
  type Metadata,
  updated,
} from '@samsa/broker/features/tables/iceberg/metadata'
import { packRecords } from '@samsa/broker/features/tables/packed-records'
import type { Chunk, Position, TablePart } from '@samsa/broker/features/tables/types'
import type { Catalog } from '@samsa/broker/features/tables/writer/context'
import type { Table } from '@samsa/controller/tables/fields'
import type { TableSwapped } from '@samsa/controller/tables/methods'
import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'

export interface Logged {
  readonly key: string | Buffer
  readonly value: Buffer
  readonly timestampMs: number
}

export class Log {
  records: Logged[] = []
  epoch = 0
  /** Where each epoch begins. */
  starts = [0]

  /** A new leader, which has only the first records. */
  elect(keptCount: number): void {
    this.records = this.records.slice(0, keptCount)
    this.starts = [...this.starts.map((start) => Math.min(start, keptCount)), keptCount]
    this.epoch++
  }

  /** As a former leader still has it. */
  copy(): Log {
    const { records, epoch, starts } = this
    return Object.assign(new Log(), { records: [...records], epoch, starts })
  }

  endOfEpoch(epoch: number): number {
    return this.starts[epoch + 1] ?? this.records.length
  }

  read(position: Position | null, count: number): Chunk {
    const endOffsetForEpoch = (epoch: number) => ({ epoch, endOffset: this.endOfEpoch(epoch) })
    const from = resumedAt({ logStartOffset: 0, endOffsetForEpoch }, this.epoch, position)
    const some = this.records.slice(from, from + count)
    const runs = some.map(({ key, value, timestampMs }, at) => {
      const batch = encodeBatch([{ key: Buffer.from(key), value, timestampMs }])
      batch.writeBigInt64BE(BigInt(from + at))
      return {
        header: batch.subarray(0, batchHeaderBytes),
        records: batch.subarray(batchHeaderBytes),
      }
    })
    const next = [from + some.length, this.epoch] as const
    return { from, next, records: packRecords(runs), isDamaged: false }
  }
}

export class Controller {
  table: Table

  constructor(table: Table) {
    this.table = table
  }

  isCurrent(requested: Table): boolean {
    return requested.version === this.table.version
  }

  swap(requested: Table): TableSwapped {
    const isSwapped = this.isCurrent(requested)
    if (isSwapped) this.table = { ...requested, version: this.table.version + 1 }
    return { isSwapped, table: this.table }
  }
}

/** Checks only what the REST protocol can ask for. */
export class OutsideCatalog implements Catalog {
  readonly tables = new Map<TablePart, Metadata>()

  readonly load: Catalog['load'] = async (part) => this.tables.get(part) ?? null

  readonly create: Catalog['create'] = async (part, table) =>
    this.tables.has(part) ? null : this.#set(part, firstMetadata(table, part, 0))

  readonly commit: Catalog['commit'] = async (part, base, updates) => {
    const current = this.tables.get(part)
    if (current === undefined || current['current-snapshot-id'] !== base['current-snapshot-id'])
      return null
    return this.#set(part, updates.reduce(updated, current))
  }

  readonly drop: Catalog['drop'] = async (part) => void this.tables.delete(part)

  #set(part: TablePart, metadata: Metadata): Metadata {
    this.tables.set(part, metadata)
    return metadata
  }
}
