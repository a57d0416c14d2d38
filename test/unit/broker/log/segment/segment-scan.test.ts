// Scanning a segment: chunked reads, batches larger than one read, and every kind of invalid batch.

import { LogFile, OpenFiles } from '@samsa/broker/log/segment/open-files'
import { type ScanOptions, scanBatches } from '@samsa/broker/log/segment/segment-scan'
import { baseOffset, nextOffset } from '@samsa/proto/record/batch'
import { describe, expect, it } from 'vitest'
import { batchOf } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

async function fileOf(content: Buffer): Promise<LogFile> {
  const disk = new MemoryDisk()
  const file = new LogFile(new OpenFiles(disk, 5), '/segment.log')
  await file.useOrMake((open) => open.write([content], 0))
  return file
}

function batchesOf(sizes: readonly number[], firstOffset = 0): Buffer[] {
  let offset = firstOffset
  return sizes.map((size) => {
    const batch = batchOf(['x'.repeat(size)], { baseOffset: offset })
    offset = nextOffset(batch, 0)
    return batch
  })
}

async function scan(content: Buffer, options: Partial<ScanOptions> = {}) {
  const offsets: number[] = []
  const result = await scanBatches({
    file: await fileOf(content),
    from: 0,
    to: content.length,
    nextOffset: 0,
    checkCrc: true,
    onBatch: (buffer, at) => {
      offsets.push(baseOffset(buffer, at))
    },
    ...options,
  })
  return { ...result, offsets }
}

describe('a scan', () => {
  it('visits every batch, also those that span reads or are larger than one read', async () => {
    const batches = batchesOf([10, 700_000, 700_000, 5, 3_500_000, 20, 1_048_500, 1])
    const content = Buffer.concat(batches)
    expect(await scan(content)).toEqual({
      offsets: [0, 1, 2, 3, 4, 5, 6, 7],
      position: content.length,
      nextOffset: 8,
      damage: null,
    })
  })

  it('of an empty file finds no batch and no damage', async () => {
    expect(await scan(Buffer.alloc(0))).toEqual({
      offsets: [],
      position: 0,
      nextOffset: 0,
      damage: null,
    })
  })

  it('starts at `from`, and stops before the batch for which onBatch returns false', async () => {
    const batches = batchesOf([10, 20, 30, 40])
    const content = Buffer.concat(batches)
    const from = batches[0]?.length ?? 0
    const found: number[] = []
    const result = await scan(content, {
      from,
      onBatch: (buffer, at) => {
        if (baseOffset(buffer, at) === 3) return false
        found.push(baseOffset(buffer, at))
        return true
      },
    })
    expect(found).toEqual([1, 2])
    expect(result.position).toBe(content.length - (batches[3]?.length ?? 0))
    expect(result).toMatchObject({ nextOffset: 3, damage: null })
  })

  it('accepts offset gaps, which compaction leaves', async () => {
    const content = Buffer.concat([...batchesOf([1], 5), ...batchesOf([1], 90)])
    expect(await scan(content)).toMatchObject({ offsets: [5, 90], damage: null })
  })

  it('reports a file that ends within a batch as truncated, not corrupt', async () => {
    const batches = batchesOf([10, 10, 10])
    const content = Buffer.concat(batches)
    const last = content.length - (batches[2]?.length ?? 0)
    for (let to = last + 1; to < content.length; to++) {
      const result = await scan(content.subarray(0, to))
      expect(result).toMatchObject({
        position: last,
        nextOffset: 2,
        damage: { isIncomplete: true },
      })
    }
  })

  it.each([
    ['its checksum', 17, 0xff],
    ['its content', 65, 0xff],
    ['its magic', 16, 1],
  ])('stops at a batch with damage in %s', async (_, at, value) => {
    const batches = batchesOf([10, 10, 10])
    const content = Buffer.concat(batches)
    const start = batches[0]?.length ?? 0
    content[start + at] = value
    expect(await scan(content)).toMatchObject({
      offsets: [0],
      position: start,
      damage: { isIncomplete: false },
    })
  })

  it.each([-1, 0, 48, -2_147_483_648])('stops at a batch whose length is %s', async (length) => {
    const content = Buffer.concat(batchesOf([10, 10]))
    content.writeInt32BE(length, 8)
    expect(await scan(content)).toMatchObject({
      offsets: [],
      position: 0,
      damage: { isIncomplete: false },
    })
  })

  it('stops at a batch whose length goes past the end of the file', async () => {
    const content = Buffer.concat(batchesOf([10, 10]))
    content.writeInt32BE(0x7fff_fff0, 8)
    expect(await scan(content)).toMatchObject({ offsets: [], damage: { isIncomplete: true } })
  })

  it('stops at a batch whose offset is not greater than the previous one', async () => {
    const content = Buffer.concat([...batchesOf([1], 5), ...batchesOf([1], 5)])
    expect(await scan(content)).toMatchObject({ offsets: [5], damage: { isIncomplete: false } })
  })

  it('does not verify checksums when checkCrc is false', async () => {
    const content = Buffer.concat(batchesOf([10, 10]))
    content[65] = 0xff
    expect(await scan(content, { checkCrc: false })).toMatchObject({
      offsets: [0, 1],
      damage: null,
    })
  })
})
