// Reads the names and keys of delayed records on a topic with queue.enable, for listings of waiting
// records: they are hidden from consumers there.

import { delayHeaders } from '@samsa/proto/record/delay'
import { batchRecords } from '@samsa/proto/record/records'
import type { PartitionLog } from '../../log/partition-log.ts'
import { readStored } from '../../partition/io/read.ts'
import type { ListedRecord } from './index-entries.ts'

export interface ShownRecord extends ListedRecord {
  /** Its x-delay-id or x-half-id. */
  readonly name: Buffer | null
  readonly key: Buffer | null
}

/**
 * Most records whose name and key are read: each may be in a separate batch, which must be read and
 * decompressed.
 */
const shownMax = 100

const nameHeaders: readonly string[] = [delayHeaders.id, delayHeaders.half]

export async function shownRecords(
  log: PartitionLog,
  listed: readonly ListedRecord[],
): Promise<ShownRecord[]> {
  const shown = new Map<number, Pick<ShownRecord, 'name' | 'key'>>()
  const wanted = new Set(listed.slice(0, shownMax).map(({ offset }) => offset))
  let readTo = 0
  for (const offset of [...wanted].sort((a, b) => a - b)) {
    if (offset < readTo) continue
    const { records, nextOffset } = await readStored(log, { offset, maxBytes: 1 })
    if (records.length === 0) break
    readTo = nextOffset
    for (const { offset: at, key, headers } of batchRecords(records)) {
      const name = headers.findLast((header) => nameHeaders.includes(header.key))?.value ?? null
      if (wanted.has(at)) shown.set(at, { name, key })
    }
  }
  return listed.map((one) => ({ ...one, ...(shown.get(one.offset) ?? { name: null, key: null }) }))
}
