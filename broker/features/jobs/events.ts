// The events of a partition's jobs, which are its records and its notes. Nothing more is stored.

import type { JobEventView } from '@samsa/proto/jobs'
import { baseOffset } from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import { jobIdOf } from '@samsa/proto/record/jobs'
import { type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { notesIn, type StoredNote } from '../../queues/held/job-notes.ts'
import type { Answer } from './calls.ts'
import { eventBytesMax } from './limits.ts'
import { readPage } from './log-reads.ts'

const nothing = { progress: null, result: null, error: null }

/** From an offset that the log no longer has, it goes on at the nearest. */
export async function readEvents(
  services: Pick<BrokerServices, 'lookUps'>,
  log: PartitionLog,
  from: number,
): Promise<Answer> {
  const end = log.lastStableOffset
  const offset = Math.max(from, wholeLog(log).logStartOffset)
  if (from < 0 || offset >= end) return { events: [], next: [end] }
  const { page, batches } = await readPage(services, log, { offset, maxBytes: eventBytesMax })
  const found: [offset: number, JobEventView[]][] = []
  for (const { offset: at, headers, timestampMs } of page.records(offset)) {
    const jobId = jobIdOf(headers, { partition: log.partition, offset: at })
    found.push([at, [{ event: 'waiting', jobId, timestamp: Number(timestampMs), ...nothing }]])
  }
  for (const position of batchPositions(batches)) {
    const at = baseOffset(batches, position)
    if (at >= offset && at < page.to) found.push([at, notesIn(batches, position).flatMap(eventsOf)])
  }
  const events = found.sort(([a], [b]) => a - b).flatMap(([, some]) => some)
  return { events, next: [page.damagedTo ?? page.to] }
}

function eventsOf(note: StoredNote): JobEventView[] {
  const { kind, isFirst, startedMs, timeMs: timestamp } = note
  const common = { jobId: note.id.toString(), timestamp, ...nothing }
  const [progress = null, result = null, error = null] = [
    note.progress,
    note.result,
    note.error,
  ].map((text) => text?.toString())
  const events: JobEventView[] = []
  if (isFirst) events.push({ ...common, event: 'active', timestamp: startedMs || timestamp })
  if (progress !== null) events.push({ ...common, event: 'progress', progress })
  if (kind === 'retrying' || kind === 'completed' || kind === 'failed' || kind === 'removed')
    events.push({ ...common, event: kind, result, error })
  return events
}
