// When the pieces of a replication stream are sent, and in which messages.

import { type JoinedPieces, Outbox } from '@samsa/broker/peer/outbox'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../support/disk/log-fixture.ts'

const mebibyte = 1024 * 1024
const iteration = () => new Promise((resolve) => setImmediate(resolve))
const news = (text: string) => ({ takePiece: () => Buffer.from(text) })

/** An outbox whose connection takes a message only when `take` is called. */
function connected() {
  const time = new FakeTime()
  const written: Buffer[] = []
  const waiting: (() => void)[] = []
  const write = (message: JoinedPieces, done: () => void) => {
    expect(waiting).toEqual([])
    const frame = Buffer.alloc(5 + message.byteLength)
    message.copy(frame, 5)
    written.push(frame.subarray(5))
    waiting.push(done)
  }
  const texts = () => written.map(String)
  return { time, outbox: new Outbox(write, time), written, texts, take: () => waiting.pop()?.() }
}

describe('pieces of a replication stream', () => {
  it('are joined if pushed in one event-loop iteration or during one write', async () => {
    const { outbox, texts, take } = connected()
    for (const pieces of ['ab', 'c', 'd']) {
      for (const piece of pieces) outbox.push(Buffer.from(piece))
      await iteration()
    }
    expect(texts()).toEqual(['ab'])
    take()
    take()
    expect(texts()).toEqual(['ab', 'cd'])
  })

  it('are joined up to a mebibyte; a larger one goes alone', async () => {
    const { outbox, written, take } = connected()
    for (const size of [mebibyte - 1, 1, 1, 2 * mebibyte, 1]) outbox.push(Buffer.alloc(size))
    await iteration()
    for (let count = 0; count < 4; count++) take()
    expect(written.map(({ length }) => length)).toEqual([mebibyte, 1, 2 * mebibyte, 1])
  })

  it('that are not urgent are sent alone when their time is up', async () => {
    const { outbox, time, texts } = connected()
    outbox.pushLater(news('a'), 10)
    time.advance(9)
    await iteration()
    expect(texts()).toEqual([])
    time.advance(1)
    await iteration()
    expect(texts()).toEqual(['a'])
    expect(time.pendingCount).toBe(0)
  })

  it('that are not urgent go with an urgent one in the second half of their time', async () => {
    const { outbox, time, texts, take } = connected()
    outbox.pushLater(news('a'), 10)
    for (const piece of 'bc') {
      outbox.push(Buffer.from(piece))
      await iteration()
      take()
      time.advance(5)
    }
    await iteration()
    expect(texts()).toEqual(['b', 'ac'])
  })

  it('that have become needless are not sent', async () => {
    const { outbox, time, texts } = connected()
    outbox.pushLater({ takePiece: () => null }, 10)
    time.advance(10)
    await iteration()
    expect(texts()).toEqual([])
  })

  it('are dropped when the stream closes', async () => {
    const { outbox, time, texts } = connected()
    outbox.pushLater(news('a'), 10)
    outbox.push(Buffer.from('b'))
    outbox.close()
    outbox.push(Buffer.from('c'))
    time.advance(10)
    await iteration()
    expect(texts()).toEqual([])
  })

  it('all arrive in the order in which they were made, whatever happens between them', async () => {
    const steps = fc.array(fc.constantFrom('push', 'later', 'take', 'iterate', 'wait'))
    const property = fc.property(steps, async (all) => {
      const { outbox, time, texts, take } = connected()
      let pushed = ''
      const piece = (index: number) => {
        pushed += `${index},`
        return Buffer.from(`${index},`)
      }
      for (const [index, step] of all.entries()) {
        if (step === 'take') take()
        else if (step === 'iterate') await iteration()
        else if (step === 'wait') time.advance(3)
        else if (step === 'push') outbox.push(piece(index))
        else outbox.pushLater({ takePiece: () => piece(index) }, 10)
      }
      time.advance(10)
      await iteration()
      take()
      expect(texts().join('')).toBe(pushed)
      const count = all.filter((step) => step === 'push' || step === 'later').length
      expect(pushed.split(',')).toHaveLength(count + 1)
      expect(texts()).not.toContain('')
    })
    await fc.assert(property, { numRuns: 500 })
  })
})
