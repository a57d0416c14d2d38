// Frames cut from a byte stream without copies.

import { type Chunk, ChunkPool } from '@samsa/broker/network/chunk-pool'
import { FrameError, FrameReader } from '@samsa/broker/network/frame-reader'
import { receiveBytesMax } from '@samsa/broker/network/limits'
import { describe, expect, it } from 'vitest'

function push(reader: FrameReader, bytes: Buffer): void {
  bytes.copy(reader.space())
  reader.filled(bytes.length)
}

function sized(size: number, body = Buffer.alloc(0)): Buffer {
  const head = Buffer.alloc(4)
  head.writeInt32BE(size)
  return Buffer.concat([head, body])
}

describe('FrameReader', () => {
  it.each([-1, -2, -2147483648, 1001, 2147483647])('refuses a frame of %i bytes', (size) => {
    const reader = new FrameReader(new ChunkPool(), 1000, () => true)
    expect(() => push(reader, sized(size))).toThrow(FrameError)
  })

  it('allocates memory as a large frame arrives, not when its size is announced', () => {
    const pool = new ChunkPool()
    const frames: Buffer[] = []
    const reader = new FrameReader(pool, 100_000_000, (frame) => {
      frames.push(Buffer.from(frame))
      return true
    })
    const body = Buffer.from(Uint8Array.from({ length: 3_000_000 }, (_, index) => index % 251))
    push(reader, sized(body.length))
    for (let position = 0; position < body.length;) {
      const space = reader.space()
      expect(pool.usedBytes).toBeLessThanOrEqual(Math.max(65_536, position * 32))
      const count = Math.min(space.length, body.length - position, 10_000)
      push(reader, body.subarray(position, position + count))
      position += count
    }
    expect(frames).toEqual([body])
  })

  it('holds frames back once the listener returns false, until deliver is called', () => {
    const seen: number[] = []
    let go = false
    const reader = new FrameReader(new ChunkPool(), 1000, (frame) => {
      seen.push(frame.length)
      return go
    })
    push(reader, Buffer.concat([sized(1, Buffer.alloc(1)), sized(2, Buffer.alloc(2)), sized(0)]))
    expect(seen).toEqual([1])
    expect(reader.deliver()).toBe(false)
    expect(seen).toEqual([1, 2])
    go = true
    expect(reader.deliver()).toBe(true)
    expect(seen).toEqual([1, 2, 0])
  })

  it('grows its read buffer while reads fill it, and shrinks it when they do not', () => {
    const reader = new FrameReader(new ChunkPool(), 10_000_000, () => true)
    const small = reader.space().length
    const body = Buffer.alloc(4_000_000)
    const stream = sized(body.length, body)
    for (let position = 0; position < stream.length;) {
      expect(reader.space().length).toBeLessThanOrEqual(receiveBytesMax)
      const count = Math.min(reader.space().length, stream.length - position)
      stream.copy(reader.space(), 0, position, position + count)
      reader.filled(count)
      position += count
    }
    const large = reader.space().length
    expect(large).toBeGreaterThan(small)
    for (let turn = 0; turn < 500; turn++) push(reader, sized(10, Buffer.alloc(10)))
    expect(reader.space().length).toBeLessThan(large)
  })

  it('copies under 5 % of the bytes of large frames, even if chunks are retained', () => {
    const pool = new ChunkPool()
    const sizes = Array.from({ length: 400 }, (_, index) => 90_000 + ((index * 7919) % 170_000))
    const stream = Buffer.concat(sizes.map((size) => sized(size, Buffer.alloc(size))))
    /** The memory that the socket wrote to, from each stream position on. */
    const put: { readonly from: number; readonly memory: ArrayBufferLike }[] = []
    const held: Chunk[] = []
    let delivered = 0
    let movedBytes = 0
    const reader = new FrameReader(pool, 1_000_000, (frame, chunk) => {
      // Retains the chunk like an append that completes several requests later.
      chunk.retain()
      held.push(chunk)
      if (held.length > 5) held.shift()?.release()
      const end = delivered + 4 + frame.length
      for (const [index, { from, memory }] of put.entries()) {
        const next = put[index + 1]?.from ?? end
        const isHere = Math.min(next, end) - Math.max(from, delivered)
        if (isHere > 0 && memory !== frame.buffer) movedBytes += isHere
      }
      delivered = end
      return true
    })
    for (let position = 0; position < stream.length;) {
      const space = reader.space()
      const count = Math.min(space.length, stream.length - position, 200_000)
      stream.copy(space, 0, position, position + count)
      put.push({ from: position, memory: space.buffer })
      position += count
      reader.filled(count)
    }
    expect(delivered).toBe(stream.length)
    expect(movedBytes / stream.length).toBeLessThan(0.05)
  })
})
