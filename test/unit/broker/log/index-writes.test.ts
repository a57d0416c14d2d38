// An index whose write a full disk took only in part, followed by a truncation.

import { IndexPages } from '@samsa/broker/log/index/index-pages'
import { OffsetIndex } from '@samsa/broker/log/index/offset-index'
import { TransactionIndex } from '@samsa/broker/log/index/transaction-index'
import { LogFile, OpenFiles } from '@samsa/broker/log/segment/open-files'
import { expect, it } from 'vitest'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

function fileWithRoomFor(capacityBytes: number): LogFile {
  const disk = Object.assign(new MemoryDisk(), { capacityBytes })
  return new LogFile(new OpenFiles(disk, 10), '/index')
}

it('removed entries of an offset index do not return at the next start', async () => {
  const file = fileWithRoomFor(3 * 8)
  const index = new OffsetIndex(file, new IndexPages(), 0)
  for (const offset of [1, 2, 3, 4]) index.append(offset, offset * 100)
  await expect(index.entries.writeAll()).rejects.toThrow('ENOSPC')
  await index.truncateTo(2)
  await index.entries.sync()
  const loaded = new OffsetIndex(file, new IndexPages(), 0)
  await loaded.entries.load()
  expect(await loaded.lookup(9)).toEqual({ position: 100, nextPosition: null })
})

it('removed aborts do not return at the next start', async () => {
  const file = fileWithRoomFor(3 * 34)
  const index = new TransactionIndex(file)
  for (const lastOffset of [1, 2, 3, 4]) {
    index.append({ producerId: lastOffset, firstOffset: 0, lastOffset, lastStableOffset: 0 })
  }
  await expect(index.writeAll()).rejects.toThrow('ENOSPC')
  await index.truncateTo(2)
  await index.sync()
  const loaded = new TransactionIndex(file)
  await loaded.load()
  expect((await loaded.all()).map(({ lastOffset }) => lastOffset)).toEqual([1])
})
