// Finds a schedule's run in a log that was written under another topic id: a promoted mirror's, or
// a restored topic's. The producer's id follows from the topic's, so only the job's id tells.

import { headerText } from '@samsa/proto/record/dead-letter'
import { digestProducerIdMin } from '@samsa/proto/record/digest-producers'
import { jobIdHeader } from '@samsa/proto/record/jobs'
import { recordCursor } from '@samsa/proto/record/records'
import { runIdOf } from '@samsa/proto/schedule-times'
import { type PartitionLog, wholeLog } from '../../../log/partition-log.ts'
import { readStored } from '../../../partition/io/read.ts'

/** The timestamp of the last run for `atMs` or a later time; null if the log has none. */
export async function inheritedRunMs(log: PartitionLog, name: string, atMs: number) {
  let lastRunMs: number | null = null
  for (const { producerId, producerEpoch } of log.activeProducers()) {
    const isOfBroker = producerId >= digestProducerIdMin && producerEpoch === 0
    const last = isOfBroker ? log.lastBatchOf(producerId) : null
    if (last === null || last.baseOffset !== last.lastOffset || last.timestamp < atMs) continue
    if (last.baseOffset < wholeLog(log).logStartOffset) continue
    const one = { offset: last.baseOffset, maxBytes: 1 }
    const { records } = await readStored(log, one, log.logEndOffset)
    const cursor = records.length === 0 ? null : recordCursor(records, 0)
    const id = (cursor?.next() ? headerText(cursor.headers(), jobIdHeader) : null) ?? ''
    if (id.startsWith(`${name}@`) && id >= runIdOf(name, atMs)) {
      lastRunMs = Math.max(lastRunMs ?? 0, Number(last.timestamp))
    }
  }
  return lastRunMs
}
