// Records that wait in a member's buffer, where its application has not seen them. Their locks do
// not expire, and a delivery that ends there does not count. Pure; changes the window (window.ts).

import { free } from './give-up.ts'
import { deliveriesMax } from './limits.ts'
import type { OffsetRange } from './types.ts'
import type { Run, Window } from './window.ts'

export interface BufferStep extends OffsetRange {
  /** `start` hands records to the application, `defer` undoes that, `return` frees unseen ones. */
  readonly type: 'start' | 'defer' | 'return'
  readonly owner: number
  /** Returned records wait for so long. */
  readonly delayMs?: number
}

/** Makes an acquired run available, as if it had not been delivered this time. */
export function undeliver(run: Run): void {
  // The stored count never falls, and a lower one would lose against it.
  if (run.deliveries < deliveriesMax) run.deliveries--
  free(run, { state: 'available', reason: null })
}

/**
 * A start is all or nothing: unless the member holds the whole range unseen, it returns the part
 * that it does hold, and the result is false.
 */
export function takeStep(
  window: Window,
  step: BufferStep,
  { lockEndMs, dueMs }: Pick<Run, 'lockEndMs' | 'dueMs'>,
): boolean {
  const { first, last, type, owner } = step
  const applies = (run: Readonly<Run>) =>
    run.state === 'acquired' &&
    run.owner === owner &&
    run.next === null &&
    run.isUnseen === (type !== 'defer')
  const change = (act: (run: Run) => void) =>
    window.update(Math.max(first, window.start), Math.min(last, window.end - 1), (run) => {
      if (applies(run)) act(run)
    })
  if (type === 'return' || (type === 'start' && !holdsAll(window, step, applies))) {
    change((run) => {
      undeliver(run)
      if (dueMs > 0) Object.assign(run, { state: 'waiting', dueMs, lockEndMs: dueMs })
    })
    return type === 'return'
  }
  change((run) => {
    run.isUnseen = type === 'defer'
    run.lockEndMs = run.isUnseen ? Infinity : lockEndMs
  })
  return true
}

function holdsAll(
  window: Window,
  { first, last }: OffsetRange,
  isHeld: (run: Readonly<Run>) => boolean,
): boolean {
  for (let offset = first; offset <= last;) {
    const run = window.at(offset)
    if (run === undefined || run.first > offset || !isHeld(run)) return false
    offset = run.last + 1
  }
  return true
}
