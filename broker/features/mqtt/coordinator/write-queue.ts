// One queue for a shard's writes and for what it tells others, so that nothing leaves the shard
// before the state behind it is committed. A write is repeated until it succeeds or the leadership
// ends: the state in memory is never undone.

import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { appendBytesMax } from '../../../coordinator/limits.ts'
import type { KeyValueRecord } from '../../../coordinator/partition-writer.ts'
import { nextIteration } from '../../../runtime/time-slices.ts'

export interface Write {
  /** Called when its turn has come, so many changes share it. They share a batch if they fit. */
  takeRecords(): readonly KeyValueRecord[]
}

export class WriteQueue {
  readonly #append: (records: readonly KeyValueRecord[]) => Promise<unknown>
  readonly #signal: AbortSignal
  readonly #queue: (Write | (() => void))[] = []
  readonly #queued = new Set<Write>()
  #isRunning = false

  /** `append` resolves when the records are committed, or the signal has aborted. */
  constructor(
    append: (records: readonly KeyValueRecord[]) => Promise<unknown>,
    signal: AbortSignal,
  ) {
    this.#append = append
    this.#signal = signal
  }

  write(write: Write): void {
    if (this.#queued.has(write)) return
    this.#queued.add(write)
    this.#push(write)
  }

  put(records: readonly KeyValueRecord[]): void {
    this.#push({ takeRecords: () => records })
  }

  /** Runs the action when all earlier writes are committed; never if the leadership ends first. */
  afterCommit(action: () => void): void {
    this.#push(action)
  }

  #push(step: Write | (() => void)): void {
    this.#queue.push(step)
    // Rejects only for a bug, which ends the process.
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    while (this.#queue.length > 0) {
      await nextIteration()
      const { records, steps } = this.#take()
      if (records.length > 0) await this.#append(records)
      if (this.#signal.aborted) return
      for (const step of steps) if (typeof step === 'function') step()
    }
    this.#isRunning = false
  }

  #take() {
    const records: KeyValueRecord[] = []
    let [count, bytes] = [0, 0]
    for (const step of this.#queue) {
      if (typeof step !== 'function') {
        if (bytes >= appendBytesMax) break
        this.#queued.delete(step)
        for (const one of step.takeRecords()) {
          records.push(one)
          bytes += storedBytes(one)
        }
      }
      count++
    }
    return { records, steps: this.#queue.splice(0, count) }
  }
}

/** At least what the record takes in a batch. */
export function storedBytes({ key, value }: KeyValueRecord): number {
  return 32 + key.length + (value?.length ?? 0)
}

/** Those that one batch takes, and at least one. */
export function recordsThatFit(records: readonly KeyValueRecord[], batchBytesMax: number) {
  let bytes = batchHeaderBytes
  return records.filter((one, index) => {
    bytes += storedBytes(one)
    return index === 0 || bytes <= batchBytesMax
  })
}
