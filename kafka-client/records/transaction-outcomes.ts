// Tells which records of a read_uncommitted fetch are of aborted or open transactions. Such a fetch
// does not say: a transaction's marker does, or a read_committed fetch of the same batches.

import {
  baseOffset,
  isControl,
  isTransactional,
  lastOffset,
  producerId,
} from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import { decodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import type { Chunk } from './chunk.ts'
import { AbortedFilter } from './read-records.ts'

/**
 * Why a read_committed consumer does not get a record. `open` includes a transaction that ends
 * beyond the chunk while an earlier one is still open: no request tells how that one ended.
 */
export type Uncommitted = 'aborted' | 'open'

interface Batch {
  readonly first: number
  readonly last: number
  state: Uncommitted | null
}

/**
 * Returns a look-up by offset, to be called with ascending offsets. `fetchCommitted` fetches the
 * chunk's offset again with read_committed; it is called only if a marker is missing.
 */
export async function uncommittedIn(
  { records }: Chunk,
  fetchCommitted: () => Promise<Chunk | undefined>,
): Promise<(offset: number) => Uncommitted | null> {
  const batches: Batch[] = []
  const unended = new Map<number, Batch[]>()
  for (const position of batchPositions(records)) {
    if (!isTransactional(records, position)) continue
    const producer = producerId(records, position)
    const own = unended.get(producer) ?? []
    if (isControl(records, position)) {
      const isAbort = decodeEndTransactionMarker(records, position)?.type === 'abort'
      for (const batch of own) batch.state = isAbort ? 'aborted' : null
      unended.delete(producer)
      continue
    }
    const [first, last] = [baseOffset(records, position), lastOffset(records, position)]
    const batch: Batch = { first, last, state: 'open' }
    batches.push(batch)
    own.push(batch)
    unended.set(producer, own)
  }
  if (unended.size > 0) settle([...unended.values()].flat(), await fetchCommitted())
  let at = 0
  return (offset) => {
    while ((batches[at]?.last ?? offset) < offset) at++
    const batch = batches[at]
    return batch !== undefined && batch.first <= offset ? batch.state : null
  }
}

/**
 * A read_committed fetch ends before the first open transaction. It lists the aborted ones, or
 * leaves out their batches, as Samsa does before the first visible record.
 */
function settle(batches: readonly Batch[], committed: Chunk | undefined): void {
  if (committed === undefined || committed.records.length === 0) return
  const { records, nextOffset } = committed
  const filter = new AbortedFilter(committed)
  const visible = new Set<number>()
  for (const position of batchPositions(records)) {
    if (!filter.isAborted(records, position)) visible.add(baseOffset(records, position))
  }
  for (const batch of batches) {
    if (batch.first < nextOffset) batch.state = visible.has(batch.first) ? null : 'aborted'
  }
}
