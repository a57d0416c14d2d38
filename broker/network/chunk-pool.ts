// Reusable buffers for received bytes and for data read from disk to be sent. Owns the free chunks
// by size class. A chunk is reference-counted: it returns to the pool when its last holder releases
// it, and must not be used afterwards (CVE-2026-35554 was a pool that forgot this). Only the
// produce and fetch paths hold chunks across event-loop iterations; other requests get a copy.

import { type NetworkBudgets, unlimited } from '../config/memory-budgets.ts'
import { assert } from '../runtime/assert.ts'
import { inTimeSlices } from '../runtime/time-slices.ts'
import { pooledChunkBytesMax, receiveBytesMax, receiveBytesMin } from './limits.ts'

// V8 discards all optimized code that uses buffers when the first one is freed, some 130 functions
// in a busy broker. Here there is none yet.
free(Buffer.allocUnsafeSlow(1))

export class Chunk {
  readonly buffer: Buffer
  readonly #pool: ChunkPool
  #holders = 1

  constructor(buffer: Buffer, pool: ChunkPool) {
    this.buffer = buffer
    this.#pool = pool
  }

  get holders(): number {
    return this.#holders
  }

  retain(): void {
    assert(this.#holders > 0, 'a released chunk is retained')
    this.#holders++
  }

  release(): void {
    assert(this.#holders > 0, 'a chunk is released twice')
    this.#holders--
    if (this.#holders === 0) this.#pool.recycle(this.buffer)
  }
}

/** Free buffers of one size. */
interface FreeList {
  readonly buffers: Buffer[]
  /** The smallest length of `buffers` since the last trim: that many were never needed. */
  least: number
}

export class ChunkPool {
  readonly #budgets: NetworkBudgets
  readonly #unread: { readonly isSpent: boolean }
  /** By size class. */
  readonly #free = new Map<number, FreeList>()
  #freeBytes = 0
  #usedBytes = 0
  /** The part of `#usedBytes` in chunks larger than `receiveBytesMin`. */
  #largeBytes = 0

  constructor(budgets = unlimited.network, unread = { isSpent: false }) {
    this.#budgets = budgets
    this.#unread = unread
  }

  /** Bytes in chunks that are in use. */
  get usedBytes(): number {
    return this.#usedBytes
  }

  get freeBytes(): number {
    return this.#freeBytes
  }

  /** Bytes that can be acquired before memory is short. Advisory: `acquire` never refuses. */
  get ampleBytes(): number {
    return Math.max(0, this.#budgets.ampleBytes - this.#largeBytes)
  }

  /** Bytes that a fetch may plan with; null if it has to wait. */
  get fetchBytes(): number | null {
    return this.isFull ? null : Math.max(this.ampleBytes, this.#budgets.fetchBytesMin)
  }

  get isFull(): boolean {
    return this.#largeBytes >= this.#budgets.largeBytes || this.#unread.isSpent
  }

  /**
   * Whether a read for a response may acquire this much. Only its first read may exceed the ample
   * bytes. That may take several chunks, and is never refused for those that it holds itself.
   */
  admitsRead(sizeBytes: number, isFirst: boolean, held: readonly Chunk[] | null): boolean {
    if (sizeBytes <= receiveBytesMin || this.ampleBytes > 0) return true
    if (!isFirst) return false
    let othersBytes = this.#largeBytes
    for (const { buffer } of held ?? []) {
      if (buffer.length > receiveBytesMin) othersBytes -= buffer.length
    }
    return othersBytes < this.#budgets.largeBytes
  }

  /** Whether a connection may read into a larger chunk than it needs. */
  get allowsReadAhead(): boolean {
    return this.#largeBytes < this.#budgets.readAheadBytes
  }

  /**
   * A chunk of at least `sizeBytes`. Above `pooledChunkBytesMax` it is allocated to size and not
   * pooled.
   */
  acquire(sizeBytes: number): Chunk {
    const size = classOf(sizeBytes)
    this.#usedBytes += size
    if (size > receiveBytesMin) this.#largeBytes += size
    const list = this.#free.get(size)
    const free = list?.buffers.pop()
    if (list === undefined || free === undefined) {
      return new Chunk(Buffer.allocUnsafeSlow(size), this)
    }
    list.least = Math.min(list.least, list.buffers.length)
    this.#freeBytes -= size
    return new Chunk(free, this)
  }

  recycle(buffer: Buffer): void {
    const size = buffer.length
    this.#usedBytes -= size
    if (size > receiveBytesMin) this.#largeBytes -= size
    if (size > pooledChunkBytesMax || this.#freeBytes + size > this.#budgets.pooledBytes)
      return free(buffer)
    const list = this.#free.get(size)
    if (list === undefined) this.#free.set(size, { buffers: [buffer], least: 0 })
    else list.buffers.push(buffer)
    this.#freeBytes += size
  }

  /**
   * Frees the buffers that were not needed since the last trim, so that a burst's memory is
   * returned.
   */
  async trim(): Promise<void> {
    const surplus: Buffer[] = []
    for (const [size, list] of this.#free) {
      surplus.push(...list.buffers.splice(0, list.least))
      this.#freeBytes -= list.least * size
      list.least = list.buffers.length
    }
    await inTimeSlices(freeEach(surplus))
  }
}

function* freeEach(buffers: readonly Buffer[]): Generator<void, void, void> {
  for (const buffer of buffers) yield free(buffer)
}

/**
 * Returns the memory to the system at once; a megabyte takes 0.2 ms. Left to the garbage
 * collector, the chunks of large half-received frames would pile up between collections.
 */
function free({ buffer }: Buffer): void {
  ;(buffer as ArrayBuffer).transfer(0)
}

/** Powers of two; above `receiveBytesMax` eight steps between two powers, to waste less. */
function classOf(sizeBytes: number): number {
  if (sizeBytes > pooledChunkBytesMax) return sizeBytes
  let size = receiveBytesMin
  while (size < sizeBytes) size *= 2
  if (size <= receiveBytesMax) return size
  const step = size / 16
  return Math.ceil(sizeBytes / step) * step
}
