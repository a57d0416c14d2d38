// The HTTP/2 of replication streams, without sockets: messages arrive whole within any windows and
// however the bytes are read, and nothing that a peer sends does more than end the call.

import { CallProtocol } from '@samsa/broker/peer/direct-grpc/call-protocol'
import {
  encodeFrame,
  frameFlags,
  frameTypes,
  ProtocolError,
  settingIds,
  settingsFrame,
  windowUpdateFrame,
} from '@samsa/broker/peer/direct-grpc/frames'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const limits = { bufferBytes: 64, frameBytesMax: 20_000, messageBytesMax: 100_000 }

function end({ isReading = true } = {}) {
  const sent: Buffer[] = []
  const messages: Buffer[] = []
  const ends: (Error | null)[] = []
  const protocol = new CallProtocol(limits, {
    send: (buffers, onSent) => {
      sent.push(Buffer.concat(buffers))
      if (isReading) onSent?.()
    },
    onMessage: (message) => messages.push(message),
    onEnd: (error) => ends.push(error),
  })
  const receive = (bytes: Buffer, readSizes = [bytes.length]) => {
    for (let at = 0, reads = 0; at < bytes.length; reads++) {
      const size = readSizes[reads % readSizes.length] ?? 1
      const count = bytes.copy(protocol.space(), 0, at, Math.min(at + size, bytes.length))
      if (count === 0) throw new Error('no room for a read')
      protocol.filled(count)
      at += count
    }
  }
  return { protocol, sent, messages, ends, receive }
}

const frame = (type: number, payload: Buffer | number[], { flags = 0, streamId = 1 } = {}) =>
  encodeFrame({ type, flags, streamId }, Buffer.from(payload))
const dataOf = (frames: Buffer[]) => frames.filter((each) => each[3] === frameTypes.data)
const payloadBytes = (frames: Buffer[]) => frames.reduce((sum, { length }) => sum + length - 9, 0)

const piece = fc
  .tuple(fc.oneof(fc.nat(30), fc.nat(30_000)), fc.uint8Array({ minLength: 1, maxLength: 7 }))
  .map(([size, pattern]) => Buffer.alloc(size, pattern))
const readSizes = fc.array(fc.integer({ min: 1, max: 5_000 }), { minLength: 1 })

describe('the messages of a call', () => {
  it("arrive whole and in order, within the peer's windows and frame size", async () => {
    const step = fc.oneof(
      fc.record({ write: fc.array(piece, { maxLength: 3 }) }),
      fc.record({ widen: fc.integer({ min: 1, max: 40_000 }), streamId: fc.nat(1) }),
      fc.record({ initial: fc.nat(100_000), frameMax: fc.integer({ min: 16_384, max: 20_000 }) }),
    )
    const last = [1, 0].map((streamId) => ({ widen: 2 ** 30, streamId }))
    const property = fc.property(fc.array(step), readSizes, (steps, sizes) => {
      const [from, to] = [end(), end()]
      const written: Buffer[] = []
      const done: number[] = []
      const granted = { connection: 65_535, stream: 0, initial: 65_535, frameMax: 16_384 }
      for (const each of [...steps, ...last]) {
        const before = from.sent.length
        if ('write' in each) {
          const index = written.push(Buffer.concat(each.write)) - 1
          from.protocol.sender.write(each.write, () => done.push(index))
        } else if ('widen' in each) {
          granted[each.streamId === 0 ? 'connection' : 'stream'] += each.widen
          from.receive(windowUpdateFrame(each.streamId, each.widen))
        } else {
          Object.assign(granted, each)
          const window = [settingIds.initialWindowSize, each.initial] as const
          from.receive(settingsFrame([window, [settingIds.maxFrameSize, each.frameMax]]))
          expect(from.sent[before]).toEqual(frame(4, [], { flags: frameFlags.ack, streamId: 0 }))
        }
        for (const data of dataOf(from.sent.slice(before))) {
          expect(data.length - 9).toBeLessThanOrEqual(granted.frameMax)
          const window = Math.min(granted.connection, granted.initial + granted.stream)
          expect(payloadBytes(dataOf(from.sent))).toBeLessThanOrEqual(window)
        }
      }
      to.receive(Buffer.concat(from.sent), sizes)
      // Compared at the end, so that a later read cannot have overwritten them.
      expect(to.messages.map(String)).toEqual(written.map(String))
      expect(Buffer.concat(to.messages).equals(Buffer.concat(written))).toBe(true)
      expect(done).toEqual([...written.keys()])
      expect([from.ends, to.ends]).toEqual([[], []])
    })
    await fc.assert(property, { numRuns: 200 })
  })

  it('may be cut into frames anywhere, padded, and mixed with unknown frames', async () => {
    const message = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes))
    const cut = fc.record({ size: fc.nat(300), padding: fc.option(fc.nat(255)) })
    const property = fc.property(
      fc.array(message),
      fc.array(cut),
      readSizes,
      (all, cuts, sizes) => {
        let rest = Buffer.concat(all.flatMap((one) => [Buffer.from([0, 0, 0, 0, one.length]), one]))
        const frames = [...cuts, { size: rest.length, padding: null }].flatMap(
          ({ size, padding }) => {
            const data = rest.subarray(0, size)
            rest = rest.subarray(size)
            if (padding === null) return frame(frameTypes.data, data)
            const padded = [padding, ...data, ...Buffer.alloc(padding)]
            return [frame(frameTypes.data, padded, { flags: frameFlags.padded }), frame(0xbe, data)]
          },
        )
        const to = end()
        to.receive(Buffer.concat(frames), sizes)
        expect([to.messages, to.ends]).toEqual([all, []])
      },
    )
    await fc.assert(property, { numRuns: 300 })
  })
})

describe('a peer that breaks the rules', () => {
  const onConnection = { streamId: 0 }
  it.each([
    ['a frame above the limit', frame(frameTypes.data, Buffer.alloc(20_001))],
    ['a message above the limit', frame(frameTypes.data, [0, 0, 1, 0x86, 0xa1])],
    ['a compressed message', frame(frameTypes.data, [1, 0, 0, 0, 0])],
    ['too much padding', frame(frameTypes.data, [2, 0], { flags: frameFlags.padded })],
    ['a second stream', frame(frameTypes.headers, [], { streamId: 3 })],
    ['a push', frame(frameTypes.pushPromise, [0, 0, 0, 2])],
    ['a cut setting', frame(frameTypes.settings, [0, 4, 0], onConnection)],
    ['a frame size of 0', settingsFrame([[settingIds.maxFrameSize, 0]])],
    ['a window of 2 GiB', windowUpdateFrame(0, 2 ** 31 - 1)],
    ['a short ping', frame(frameTypes.ping, [0], onConnection)],
  ])('ends the call with %s', (_, bytes) => {
    const to = end()
    to.receive(Buffer.concat([bytes, frame(frameTypes.data, [0, 0, 0, 0, 0])]))
    expect([to.messages, to.ends]).toEqual([[], [expect.any(ProtocolError)]])
  })

  it('is dropped if it sends pings and does not read the answers', () => {
    const pings = Buffer.concat(Array(2_000).fill(frame(6, Buffer.alloc(8), onConnection)))
    const [reading, other] = [end(), end({ isReading: false })]
    reading.receive(pings)
    other.receive(pings)
    expect([reading.sent.length, reading.ends]).toEqual([2_000, []])
    expect([other.sent.length, other.ends]).toEqual([1_024, [expect.any(ProtocolError)]])
  })

  it('ends the call at most once, and causes no exception, whatever it sends', async () => {
    const anyFrame = fc
      .tuple(fc.nat(10), fc.nat(255), fc.nat(2), fc.uint8Array({ maxLength: 12, max: 5 }))
      .map(([type, flags, streamId, bytes]) => frame(type, [...bytes], { flags, streamId }))
    const bytes = fc.array(fc.oneof({ arbitrary: anyFrame, weight: 9 }, fc.uint8Array()))
    const property = fc.property(bytes, readSizes, (parts, sizes) => {
      const to = end()
      to.receive(Buffer.concat(parts), sizes)
      expect(to.ends.length).toBeLessThanOrEqual(1)
    })
    await fc.assert(property, { numRuns: 3_000 })
  })
})
