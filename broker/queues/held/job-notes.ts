// The format of notes: what has become of the jobs of a queue (features/jobs/README.md). They are
// control records in the queue's own log, like the journal, so consumers and earlier releases skip
// them. One record has all notes of a moment. Pure.

import { decodeVersioned, encodeVersioned } from '@samsa/proto/kafka/versioned'
import { isControl, maxTimestamp } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { recordCursor } from '@samsa/proto/record/records'
import { message } from '@samsa/proto/wire/message'
import { array, boolean, bytes, int8, int32, int64, nullable } from '@samsa/proto/wire/types'

/** Stored by position, also in the index: add new kinds at the end. */
export const noteKinds = [
  'active',
  'retrying',
  'completed',
  'failed',
  'removed',
  /** A delayed job is due now. */
  'promoted',
  /** In the log of a parent, with its offset. `id` and `attempt` are the child's key and index. */
  'child-completed',
  'child-failed',
  'child-ignored',
  /** Of `attempt` offsets from `offset` on, whose ids are free. It tells no state of a job. */
  'purged',
] as const

export type NoteKind = (typeof noteKinds)[number]

export interface Note {
  readonly kind: NoteKind
  /** Of the job's record. */
  readonly offset: number
  readonly id: Buffer
  readonly attempt: number
  /** When the attempt began; 0 if that is not known. */
  readonly startedMs: number
  /** No earlier note tells of this attempt. */
  readonly isFirst: boolean
  readonly progress: Buffer | null
  readonly result: Buffer | null
  readonly error: Buffer | null
}

export interface StoredNote extends Note {
  readonly timeMs: number
}

export function isOfChild({ kind }: Note): boolean {
  return kind.startsWith('child-')
}

export function noteOf(kind: NoteKind, offset: number, id: string): Note {
  const nothing = { progress: null, result: null, error: null }
  return { kind, offset, id: Buffer.from(id), attempt: 0, startedMs: 0, isFirst: false, ...nothing }
}

/** Follows that of the journal. */
const controlType = 0x5342

const format = message(
  { name: 'JobNotes', versions: '0', flexible: '0+' },
  {
    notes: array({
      kind: int8,
      offset: int64,
      id: bytes,
      attempt: int32,
      startedMs: int64,
      isFirst: boolean,
      progress: nullable(bytes),
      result: nullable(bytes),
      error: nullable(bytes),
    }),
  },
)

export function notesBatch(all: readonly Note[], nowMs: number): Buffer {
  const key = Buffer.alloc(4)
  key.writeInt16BE(controlType, 2)
  const notes = all.map((note) => ({ ...note, kind: noteKinds.indexOf(note.kind) }))
  const value = encodeVersioned(format, { notes }, 0)
  return encodeBatch([{ key, value, timestampMs: nowMs }], { isControl: true })
}

/** None for other batches. Leaves out the kinds of later releases. */
export function notesIn(batches: Buffer, at: number): StoredNote[] {
  const cursor = isControl(batches, at) ? recordCursor(batches, at) : null
  if (!cursor?.next()) return []
  const [key, value] = [cursor.key(), cursor.value()]
  if (value === null || key?.length !== 4 || key.readInt16BE(2) !== controlType) return []
  const timeMs = Number(maxTimestamp(batches, at))
  return decodeVersioned(format, value).notes.flatMap((note) => {
    const kind = noteKinds[note.kind]
    return kind === undefined ? [] : { ...note, kind, timeMs }
  })
}
