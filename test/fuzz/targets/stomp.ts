// Frames of STOMP, and what the server reads from their headers.

import { isDeepStrictEqual } from 'node:util'
import { ownQueue, parseDestination } from '@samsa/broker/features/rabbitmq/stomp/destinations'
import { headersOf, propertiesOf } from '@samsa/broker/features/rabbitmq/stomp/messages'
import { writeProperties } from '@samsa/proto/amqp/message'
import { AmqpWriter } from '@samsa/proto/amqp/writer'
import { encodeFrame, type Frame, StompError } from '@samsa/proto/stomp/frame'
import { FrameParser } from '@samsa/proto/stomp/parser'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, mayRefuse, type Target } from '../engine/target.ts'

const samples = [
  'CONNECT\r\naccept-version:1.1,1.2\r\npasscode:a:\\b\r\nheart-beat:10,0\r\n\r\n\0\n',
  'SEND\ndestination:/queue/a%2Fb\ncontent-length:3\npriority:9\ntimestamp:1\n\na\0b\0',
  'SEND\ndestination:/exchange/x/k\nreply-to:/temp-queue/r\npersistent:true\na\\c:\\n\\\\é\n\nhi\0',
  'SUBSCRIBE\nid:1\ndestination:/topic/a.#\ndurable:true\nx-expires:5\nx-overflow:x\n\n\0',
].map((text) => Buffer.from(text))

export const stomp: Target = {
  name: 'stomp',
  shortRuns: 500,
  async open() {
    return {
      make: (random) =>
        mutate(random, Buffer.concat([random.pick(samples), random.pick(samples)]), samples),
      run(input) {
        const frames = framesOf(input, input.length)
        if (!isDeepStrictEqual(frames, framesOf(input, 1 + (input.length >> 6)))) {
          throw new BrokenPromiseError('the frames depend on how the bytes are split')
        }
        for (const frame of frames) mayRefuse([StompError], () => deliver(frame))
      },
      close: () => Promise.resolve(),
    }
  },
}

function framesOf(input: Buffer, pieceBytes: number): Frame[] {
  const parser = new FrameParser()
  const frames: Frame[] = []
  mayRefuse([StompError], () => {
    for (let at = 0; at < input.length; at += pieceBytes) {
      parser.add(input.subarray(at, at + pieceBytes))
      for (let frame = parser.next(); frame !== null; frame = parser.next()) frames.push(frame)
    }
  })
  return frames
}

/** Whatever is accepted can be written for consumers of both protocols. */
function deliver({ headers, body }: Frame): void {
  ownQueue(headers)
  const properties = propertiesOf(headers)
  writeProperties(new AmqpWriter(), properties)
  const destination = parseDestination(headers.get('destination') ?? '')
  encodeFrame('MESSAGE', headersOf({ ...destination, properties, body }), body)
}
