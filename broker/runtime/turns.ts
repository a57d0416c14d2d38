// Shares the event loop between connections that send many requests at once. One read can hold
// thousands of messages, each of which may be expensive. So after each a protocol asks whether the
// turn is over, and then waits for its next one. All protocols share one turn per iteration.

import { nextIteration } from './time-slices.ts'

/**
 * Far below the second of silence after which a broker is fenced, and above the time that a full
 * read of ordinary messages takes, so that those seldom wait.
 */
export const turnMs = 25

/** Of this iteration of the event loop; null until somebody has asked. */
let beganMs: number | null = null
const waiting: (() => void)[] = []

/** Ask after a request, not before: a client with a single request then waits for no other. */
export function isTurnOver(): boolean {
  const nowMs = performance.now()
  if (beganMs === null) {
    beganMs = nowMs
    // Never rejects.
    void giveTurns()
  }
  return nowMs - beganMs >= turnMs
}

/** Resolves in a later turn, in the order of the calls. */
export function nextTurn(): Promise<void> {
  // Starts `giveTurns`, unless that runs.
  isTurnOver()
  return new Promise((resolve) => waiting.push(resolve))
}

async function giveTurns(): Promise<void> {
  do {
    await nextIteration()
    beganMs = performance.now()
    while (waiting.length > 0 && !isTurnOver()) {
      waiting.shift()?.()
      // A tick runs after all promises that can settle, and so after the work of that connection.
      await new Promise((resolve) => process.nextTick(resolve))
    }
  } while (waiting.length > 0)
  beganMs = null
}
