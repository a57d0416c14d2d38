// A search of the aborted transactions finds what a filter finds, wherever the entries are kept.

import { type AbortedTxn, TransactionIndex } from '@samsa/broker/log/index/transaction-index'
import { LogFile, OpenFiles } from '@samsa/broker/log/segment/open-files'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

const step = fc.record({
  added: fc.nat(1500),
  action: fc.constantFrom('none', 'write', 'load', 'truncate'),
  back: fc.nat(4000),
})

it('`since` yields the entries from an offset on, also during a write', async () =>
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 6 }), async (steps) => {
      const file = new LogFile(new OpenFiles(new MemoryDisk(), 10), '/index')
      let index = new TransactionIndex(file)
      let offsets: number[] = []
      for (const { added, action, back } of steps) {
        for (let count = 0; count < added; count++) {
          const lastOffset = 2 * offsets.length
          offsets.push(lastOffset)
          index.append({ producerId: 1, firstOffset: 0, lastOffset, lastStableOffset: 0 })
        }
        if (action === 'load') {
          await index.sync()
          index = new TransactionIndex(file)
          await index.load()
        } else if (action === 'truncate') {
          await index.truncateTo(back)
          offsets = offsets.filter((offset) => offset < back)
        }
        const writing = action === 'write' ? index.writeAll() : null
        for (const from of [back, 2, 1].map((distance) => 2 * offsets.length - distance)) {
          const found: AbortedTxn[] = []
          for await (const piece of index.since(from)) found.push(...piece)
          expect(found.map(({ lastOffset }) => lastOffset)).toEqual(
            offsets.filter((offset) => offset >= from),
          )
          await writing
        }
      }
    }),
  ))
