// Derives trace events for the sampled records of a hold log (held-topics.ts): from the changes of
// its index (hold-index.ts), and from the batches that a target has appended. Pure.

import { isSampled, type TraceEvent, traceKey } from '../trace/event.ts'
import type { HeldEntry, HoldWatcher, SentPart } from './index-entries.ts'

/** The hold log, and its queue.trace.sample. */
export interface Traced extends Pick<TraceEvent, 'topic' | 'partition'> {
  readonly sampleRate: number
}

/** Most events for one read of the log; further ones are left out. */
const foldedEventsMax = 2_000

export class HoldTrace implements HoldWatcher {
  readonly events: TraceEvent[] = []
  readonly #traced: Traced
  #appendedMs = 0

  constructor(traced: Traced) {
    this.#traced = traced
  }

  onBatch(appendedMs: number): void {
    this.#appendedMs = appendedMs
  }

  onAdded({ offset, kind, dueMs }: HeldEntry): void {
    if (dueMs === 0 || !this.#isNeeded(offset)) return
    this.#trace({ event: 'held', offset, ...(kind === 'record' && { until: timeOf(dueMs) }) })
  }

  onRemoved(offset: number, by: HeldEntry): void {
    if (!this.#isNeeded(offset)) return
    const record = traceKey({ ...this.#traced, offset: by.offset })
    this.#trace({ event: removals[by.kind] ?? 'replaced', offset, record })
  }

  #isNeeded(offset: number): boolean {
    return this.events.length < foldedEventsMax && isSampled(offset, this.#traced.sampleRate)
  }

  #trace(event: Omit<TraceEvent, 'topic' | 'partition'>): void {
    const { topic, partition } = this.#traced
    this.events.push({ ...event, topic, partition, time: timeOf(this.#appendedMs) })
  }
}

const removals: Partial<Record<HeldEntry['kind'], TraceEvent['event']>> = {
  cancel: 'cancelled',
  rollback: 'rolled-back',
}

/** Records from before the topic had a target may have timestamps that no Date can hold. */
function timeOf(ms: number): string {
  const dateMsMax = 8.64e15
  return new Date(Math.min(Math.max(ms, 0), dateMsMax)).toISOString()
}

/** `target` is where the part's batch ends; the batch must have all records of the part. */
export function sentEvents(
  { topic, partition, sampleRate }: Traced,
  part: SentPart,
  target: { readonly topic: string; readonly lastOffset: number },
): TraceEvent[] {
  const event = part.isQuestion ? 'asked' : 'due'
  const firstOffset = target.lastOffset - part.offsets.length + 1
  return part.offsets.flatMap((offset, index) => {
    if (!isSampled(offset, sampleRate)) return []
    const position = { topic: target.topic, partition: part.partition, offset: firstOffset + index }
    return { event, topic, partition, offset, record: traceKey(position) }
  })
}
