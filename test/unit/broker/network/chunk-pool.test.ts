// Pooled network memory: handed out, shared, given back.

import { memoryBudgets, unlimited } from '@samsa/broker/config/memory-budgets'
import { ChunkPool } from '@samsa/broker/network/chunk-pool'
import { pooledChunkBytesMax, receiveBytesMax, receiveBytesMin } from '@samsa/broker/network/limits'
import { describe, expect, it } from 'vitest'

const { ampleBytes: largeBytesAmple, largeBytes: largeBytesMax } = unlimited.network
const pooledBytesMax = unlimited.network.pooledBytes

describe('ChunkPool', () => {
  it('lets a fetch have more than a batch until it is full, under a limit', () => {
    const { network } = memoryBudgets(256 * 1024 * 1024)
    const pool = new ChunkPool(network)
    pool.acquire(network.ampleBytes)
    expect(pool.fetchBytes).toBeGreaterThan(256 * 1024)
    pool.acquire(network.largeBytes)
    expect(pool.fetchBytes).toBeNull()
  })

  it('keeps memory for fetches that connections may not read ahead into, under a limit', () => {
    const { network } = memoryBudgets(256 * 1024 * 1024)
    const pool = new ChunkPool(network)
    while (pool.allowsReadAhead) pool.acquire(receiveBytesMax)
    expect(pool.ampleBytes).toBeGreaterThan(network.ampleBytes / 3)
  })

  it('reuses a chunk only after its last release', () => {
    const pool = new ChunkPool()
    const first = pool.acquire(5000)
    const { buffer } = first
    first.retain()
    first.release()
    expect(pool.acquire(5000).buffer).not.toBe(buffer)
    first.release()
    expect(pool.acquire(5000).buffer).toBe(buffer)
  })

  it('throws when a chunk is released twice or retained after its release', () => {
    const chunk = new ChunkPool().acquire(1)
    chunk.release()
    expect(() => chunk.release()).toThrow('released twice')
    expect(() => chunk.retain()).toThrow('retained')
  })

  it('pools no more free memory than its limit, and no oversized chunk', () => {
    const pool = new ChunkPool()
    const count = (2 * pooledBytesMax) / receiveBytesMax
    const chunks = Array.from({ length: count }, () => pool.acquire(receiveBytesMax))
    const huge = pool.acquire(pooledChunkBytesMax + 1)
    for (const chunk of [...chunks, huge]) chunk.release()
    expect(pool.usedBytes).toBe(0)
    expect(pool.freeBytes).toBe(pooledBytesMax)
  })

  it('frees a chunk that it does not pool at once, even if still referenced', async () => {
    const pool = new ChunkPool()
    const huge = pool.acquire(pooledChunkBytesMax + 1)
    const spare = pool.acquire(receiveBytesMin)
    for (const chunk of [huge, spare]) chunk.release()
    expect([huge.buffer.length, spare.buffer.length]).toEqual([0, receiveBytesMin])
    await pool.trim()
    await pool.trim()
    expect(spare.buffer.length).toBe(0)
  })

  it('allocates at most 12.5 % extra for a large frame', () => {
    const pool = new ChunkPool()
    for (const bytes of [receiveBytesMax + 1, 5_000_000, pooledChunkBytesMax]) {
      const { length } = pool.acquire(bytes).buffer
      expect(length).toBeGreaterThanOrEqual(bytes)
      expect(length).toBeLessThanOrEqual(1.125 * bytes)
    }
  })

  it('reports high and full usage, not counting chunks of the minimum size', () => {
    const pool = new ChunkPool()
    const first = Array.from({ length: 100 }, () => pool.acquire(receiveBytesMin))
    expect(pool.ampleBytes).toBe(largeBytesAmple)
    const large = pool.acquire(largeBytesAmple)
    expect([pool.ampleBytes, pool.isFull]).toEqual([0, false])
    const more = pool.acquire(largeBytesMax - largeBytesAmple)
    expect(pool.isFull).toBe(true)
    for (const chunk of [...first, large, more]) chunk.release()
    expect([pool.ampleBytes, pool.isFull]).toEqual([largeBytesAmple, false])
  })

  it('frees chunks that were not used between two trims', async () => {
    const pool = new ChunkPool()
    const burst = Array.from({ length: 8 }, () => pool.acquire(receiveBytesMin))
    for (const chunk of burst) chunk.release()
    await pool.trim()
    expect(pool.freeBytes).toBe(8 * receiveBytesMin)
    const needed = Array.from({ length: 3 }, () => pool.acquire(receiveBytesMin))
    for (const chunk of needed) chunk.release()
    await pool.trim()
    expect(pool.freeBytes).toBe(3 * receiveBytesMin)
    await pool.trim()
    expect(pool.freeBytes).toBe(0)
  })
})
