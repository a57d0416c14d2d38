// What proto/native is built into, where there was a compiler and the processor is known: functions
// in C for what every batch goes through. The only importer of it. Whoever uses one
// has another way to the same answer.

import { createRequire } from 'node:module'

interface Native {
  /** As crc32c.ts has it; absent where the processor has no instruction for it. */
  readonly crc32c?: (buffer: Buffer, start: number, end: number, before: number) => number
  readonly checkRecords?: CheckRecords
  /**
   * How long this thread has worked, and a million for each time that it waited for something: all
   * but the time that others had the processor for.
   */
  readonly heldMs?: () => number
  /** Returns freed memory of all threads to the system. Only with glibc, which would keep it. */
  readonly trimMemory?: () => void
}

/**
 * Unpacks the records of a batch, whose header is sound, into memory of its own and looks at each.
 * Returns the greatest of their times, which are relative to the batch's, as the bounds are. It is
 * Infinity where more than `unpackedBytesMax` is inside, and NaN where anything is wrong or only
 * unusual: to be looked at by other means.
 */
export type CheckRecords = (
  batch: Buffer,
  unpackedBytesMax: number,
  timeMin: number,
  timeMax: number,
  keysRequired: boolean,
) => number

export const native: Native = loaded()

function loaded(): Native {
  // In dist/ it lies at the same place, as seen from the built files.
  const path = '../native/records.node'
  try {
    return createRequire(import.meta.url)(path) as Native
  } catch {
    return {}
  }
}
