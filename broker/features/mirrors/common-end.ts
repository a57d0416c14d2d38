// Finds where a log and its source's part, by comparing single batches: neither cluster need
// remember the failover. The result is never beyond a batch that was seen to be the same.

import { baseOffset, lastOffset, recordCount } from '@samsa/proto/record/batch'
import { adopt, isSameBatch } from './batches.ts'

export interface ComparedLog {
  readonly start: number
  readonly end: number
  /** The batch with that offset or the next one, first in a buffer that may be changed. */
  readonly read: (offset: number) => Promise<Buffer>
}

export interface Divergence {
  /** Both have the same records below it, as far as they have them. */
  readonly commonEnd: number
  /** Our log must be fetched again from here on. */
  readonly cutOffset: number
}

export async function divergenceOf(
  ours: ComparedLog,
  theirs: ComparedLog,
  { isCompacted }: { readonly isCompacted: boolean },
): Promise<Divergence> {
  const commonEnd = await commonEndOf(ours, theirs)
  // Compaction may have removed earlier values for the sake of records that are given up now.
  if (commonEnd !== null && (commonEnd === ours.end || !isCompacted)) {
    return { commonEnd, cutOffset: commonEnd }
  }
  const cutOffset = Math.min(ours.start, theirs.start)
  return { commonEnd: commonEnd ?? cutOffset, cutOffset }
}

/** Null if no batch is known to be the same. From the end, because most logs part near it. */
async function commonEndOf(ours: ComparedLog, theirs: ComparedLog): Promise<number | null> {
  let found: number | null = null
  let [low, high] = [Math.max(ours.start, theirs.start), Math.min(ours.end, theirs.end)]
  for (let step = 1; low < high; step *= 2) {
    const offset = Math.max(high - step, Math.floor((low + high) / 2))
    const end = await endIfSame(ours, theirs, offset)
    if (end === null) high = offset
    else found = low = end
  }
  return found
}

async function endIfSame(ours: ComparedLog, theirs: ComparedLog, offset: number) {
  const read = await Promise.all([ours.read(offset), theirs.read(offset)])
  const [a, b] = read.map((records) => adopt(records, 0, { isStored: true }))
  // An empty batch has no content to compare.
  if (!a?.length || !b?.length || recordCount(a, 0) === 0 || recordCount(b, 0) === 0) return null
  const isSame = baseOffset(a, 0) === baseOffset(b, 0) && isSameBatch(a, b, { isCompacted: false })
  return isSame ? lastOffset(a, 0) + 1 : null
}
