// Polls for the records that follow a cursor, for live mode, in which the list of records shows new
// ones as they arrive. Uses no browser-only APIs.

import type { RecordPage, RecordRow } from '../../model.ts'

/** Where live mode continues. It outlasts a pause, so that no record is shown twice. */
export interface Tail {
  cursor: string
}

type Polled = Pick<RecordPage, 'records' | 'cursor' | 'behind' | 'damaged' | 'unread'>

/** Offsets that live mode reads page by page to catch up; beyond them it skips to the newest. */
export const behindMax = 500

export interface Following {
  /** Undefined if this poll is skipped. */
  readonly read: (cursor: string) => Promise<Polled | undefined>
  /** Replaces the list with the newest records; returns the cursor that follows them. */
  readonly startOver: (why: 'too fast' | 'partition is back') => Promise<string>
  readonly pause: () => Promise<void>
  readonly onRecords: (newestFirst: readonly RecordRow[]) => void
  readonly onDamaged: (reasons: readonly string[]) => void
  readonly onUnread: (unread: RecordPage['unread']) => void
  /** Gets undefined when a poll succeeds. */
  readonly onError: (error: Error | undefined) => void
  readonly signal: AbortSignal
}

/** Polls until `signal` aborts; a response that arrives later is dropped. Never rejects. */
export async function follow(tail: Tail, following: Following): Promise<void> {
  const { read, startOver, pause, onRecords, onDamaged, onUnread, onError, signal } = following
  while (!signal.aborted) {
    try {
      const page = await read(tail.cursor)
      if (signal.aborted) return
      const isBack = page?.unread.some(({ reason }) => reason === 'back') === true
      if (page !== undefined && (isBack || page.behind > behindMax)) {
        tail.cursor = await startOver(isBack ? 'partition is back' : 'too fast')
        onError(undefined)
      } else if (page !== undefined) {
        tail.cursor = page.cursor
        if (page.records.length > 0) onRecords(page.records.toReversed())
        if (page.damaged.length > 0) onDamaged(page.damaged)
        onUnread(page.unread)
        onError(undefined)
        if (page.records.length > 0 && page.behind > 0) continue
      }
    } catch (error) {
      if (signal.aborted) return
      onError(error as Error)
    }
    await pause()
  }
}
