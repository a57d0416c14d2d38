// What is told of a job, from its record, its place in the share partition and its notes. Pure.

import type { JobState, JobView } from '@samsa/proto/jobs'
import { headerText } from '@samsa/proto/record/dead-letter'
import { delayHeaders } from '@samsa/proto/record/delay'
import { jobHeaders, jobInfo } from '@samsa/proto/record/jobs'
import type { StoredNote } from '../../queues/held/job-notes.ts'
import { isFinal, noOwner, type Run } from '../../queues/share-partition/window.ts'
import type { WindowView } from '../../queues/share-partition/window-view.ts'
import type { StoredJob } from './log-reads.ts'
import { reporter } from './reports.ts'

export interface Place {
  /** Unless the last note tells better. */
  readonly state: JobState
  /** Which notes do: all that end a job, or also the one that it has begun. */
  readonly heeds: 'none' | 'ending' | 'all'
  readonly attempts: number
  readonly runAt: number | null
}

const waiting: Place = { state: 'waiting', heeds: 'none', attempts: 0, runAt: null }
const gone: Place = { ...waiting, state: 'unknown', heeds: 'ending' }

export function placeOf(window: WindowView, offset: number): Place {
  const run = window.runAt(offset)
  if (run !== undefined) return placeOfRun(run)
  return offset < window.startOffset ? gone : waiting
}

export function placeOfRun(run: Readonly<Run>): Place {
  const { state, owner, deliveries: attempts } = run
  if (isFinal(state)) return gone
  if (state === 'reserved') return { ...waiting, heeds: 'all', attempts }
  if (state === 'available' || state === 'blocked') return { ...waiting, attempts }
  if (run.isUnseen) return { ...waiting, attempts: attempts - 1 }
  if (state === 'waiting' && owner === noOwner) {
    return { ...waiting, state: 'delayed', attempts, runAt: run.dueMs || null }
  }
  const heeds = state === 'archiving' || owner === reporter ? 'ending' : 'none'
  return { ...waiting, state: 'active', heeds, attempts }
}

/** Null if the job is removed, or nothing of it is left. */
export function viewOf(
  record: StoredJob | null,
  place: Place,
  notes: readonly StoredNote[],
): JobView | null {
  const last = notes.at(-1)
  const state = stateOf(place, last)
  if (state === 'removed') return null
  const bare = last && { id: last.id.toString(), name: '', orderKey: null, headers: {} }
  const info = record === null ? bare : jobInfo(record)
  if (info === undefined) return null
  const ending = state === 'completed' || state === 'failed' ? last : undefined
  const failure = state === 'completed' ? last : notes.findLast(({ error }) => error !== null)
  const awaits = state === 'delayed' && record && headerText(record.headers, jobHeaders.awaits)
  const createdAt = record && headerText(record.headers, delayHeaders.createdAt)
  return {
    ...info,
    state,
    valueBase64: record?.value?.toString('base64') ?? null,
    progress: notes.findLast(({ progress }) => progress !== null)?.progress?.toString() ?? null,
    result: ending?.result?.toString() ?? null,
    error: failure?.error?.toString() ?? null,
    attempts: ending?.attempt ?? Math.max(place.attempts, last?.attempt ?? 0),
    timestamp: record && (Number(createdAt) || record.timestampMs),
    processedOn: last?.startedMs || null,
    finishedOn: ending?.timeMs ?? null,
    runAt: place.runAt,
    ...(awaits && { state: 'waiting-children', runAt: null, awaits }),
  }
}

function stateOf({ state, heeds }: Place, last: StoredNote | undefined): JobState | 'removed' {
  const kind = heeds === 'none' ? undefined : last?.kind
  if (kind === 'completed' || kind === 'failed' || kind === 'removed') return kind
  return kind === 'active' && heeds === 'all' ? kind : state
}

export function bytesOf({ valueBase64, result, progress, error, headers }: JobView): number {
  const texts = [valueBase64, result, progress, error, ...Object.entries(headers).flat()]
  return texts.reduce((sum, text) => sum + (text?.length ?? 0), 0)
}
