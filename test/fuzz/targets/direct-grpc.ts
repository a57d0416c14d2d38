// The HTTP/2 frames of a replication stream, while a message waits to be sent.

import { CallProtocol, openingFrames } from '@samsa/broker/peer/direct-grpc/call-protocol'
import { encodeFrame, frameTypes, headersFrame } from '@samsa/broker/peer/direct-grpc/frames'
import { MessageSender } from '@samsa/broker/peer/direct-grpc/sending'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, type Target } from '../engine/target.ts'

const limits = { bufferBytes: 1024, frameBytesMax: 16_384, messageBytesMax: 64 * 1024 * 1024 }
const waiting = Buffer.alloc(100_000)

export const directGrpc: Target = {
  name: 'direct-grpc',
  shortRuns: 1_000,
  async open() {
    return {
      make(random) {
        const frames = [openingFrames(limits), headersFrame({ te: 'trailers' })]
        const sender = new MessageSender((buffers) => frames.push(...buffers))
        for (let count = random.integer(0, 5); count > 0; count--) {
          sender.write([Buffer.alloc(random.pick([0, 3, 40, 20_000]), 1)])
          const type = random.pick(Object.values(frameTypes))
          const header = { type, flags: random.pick([0, 1, 8]), streamId: random.integer(0, 1) }
          frames.push(encodeFrame(header, Buffer.alloc(random.pick([0, 4, 6, 8]))))
        }
        return mutate(random, Buffer.concat(frames))
      },
      run(input) {
        const protocol = new CallProtocol(limits, {
          send: (_, onSent) => onSent?.(),
          onMessage() {},
          onEnd() {},
        })
        protocol.sender.write([waiting])
        for (let at = 0; at < input.length;) {
          const count = input.copy(protocol.space(), 0, at)
          if (count === 0) throw new BrokenPromiseError('there is no room for the next read')
          protocol.filled(count)
          at += count
        }
      },
      close: () => Promise.resolve(),
    }
  },
}
