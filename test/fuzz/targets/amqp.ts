// AMQP: damaged frames for the parsers, damaged records for the way to a consumer, and random
// conversations with a real node, which must end each without an internal error.

import { inspect, isDeepStrictEqual } from 'node:util'
import { tableFromJson } from '@samsa/proto/amqp/field-values'
import {
  bodyBytesIn,
  FrameReader,
  frameTypes,
  messageFrames,
  methodFrame,
  propertiesIn,
} from '@samsa/proto/amqp/frames'
import { frameBytesMin } from '@samsa/proto/amqp/limits'
import type { Message } from '@samsa/proto/amqp/message'
import {
  type MethodInput,
  type MethodName,
  methodTable,
  readMethod,
} from '@samsa/proto/amqp/methods'
import { messageToRecord, recordToMessage } from '@samsa/proto/amqp/records'
import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { RecordError } from '@samsa/proto/record/record-error'
import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import * as fc from 'fast-check'
import type { Random } from '../../simulation/shared/random.ts'
import { anyMessage } from '../../support/amqp/arbitraries.ts'
import { RawClient } from '../../support/amqp/raw-client.ts'
import { startMessagingNode } from '../../support/messaging-nodes.ts'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, mayRefuse, type Target } from '../engine/target.ts'

const place = { queue: 'a', partition: 0, offset: 0 }
const channel = { channel: 1, frameBytesMax: frameBytesMin }
const close = () => Promise.resolve()

const allMethods = Object.keys(methodTable) as MethodName[]
/** Those that do not end the connection at once. */
const requests = allMethods.filter(
  (name) => !/^(connection|channel)|-ok|return|deliver|empty/.test(name),
)
const names = ['a', 'a', 'b', 'b', '', '', 'a.#', 'amq.topic', 'amq.rabbitmq.reply-to', '\0/é']
const argumentNames = [
  'message-ttl',
  'expires',
  'max-length',
  'max-priority',
  'dead-letter-exchange',
  'overflow',
  'queue-type',
  'single-active-consumer',
  'priority',
  'match',
  'delayed-type',
  'delay',
]
const argumentValues = [0, 1, 5, -1, 2 ** 53 - 1, 0.5, true, null, [], '', 'a', 'quorum', 'topic']

function methodOf(random: Random, name: MethodName): MethodInput {
  const pickValue = (key: string, type: string) => {
    if (key === 'type') return random.pick(['direct', 'topic', 'headers', 'x-delayed-message'])
    if (key === 'immediate' || key === 'prefetchSize') return undefined
    if (type === 'bit') return random.chance(key === 'requeue' ? 0.8 : 0.3)
    if (type === 'shortstr') return random.pick(names)
    if (type === 'longstr') return Buffer.from(random.pick(names))
    if (type !== 'table') return random.integer(0, 2)
    const argument = { [`x-${random.pick(argumentNames)}`]: random.pick(argumentValues) }
    return tableFromJson(random.chance(0.4) ? argument : {})
  }
  const fields = Object.entries<string>(methodTable[name][2])
  const values = Object.fromEntries(fields.map(([key, type]) => [key, pickValue(key, type)]))
  return { ...values, name } as MethodInput
}

/** With a fixed seed, so that an input follows from the seed of its run alone. */
const messages = await fc.sample(anyMessage, { seed: 1, numRuns: 1_000 })

function messageOf(random: Random): Message {
  const message = random.pick(messages)
  const expiration = random.chance(0.5) ? random.pick(['0', '5']) : undefined
  return { ...message, properties: { ...message.properties, userId: undefined, expiration } }
}

function framesOf(random: Random, methods: readonly MethodName[]): Buffer {
  const method = methodOf(random, random.chance(0.3) ? 'basic.publish' : random.pick(methods))
  if (method.name !== 'basic.publish') return methodFrame(1, method)
  return messageFrames(channel, method, messageOf(random))
}

function parse(input: Buffer): void {
  const reader = new FrameReader()
  reader.payloadBytesMax = frameBytesMin - 8
  reader.push(input)
  for (let frame = reader.next(); frame !== null; frame = reader.next()) {
    if (frame.type === frameTypes.method) methodFrame(1, readMethod(new Reader(frame.payload)))
    if (frame.type !== frameTypes.header) continue
    bodyBytesIn(frame.payload)
    const properties = propertiesIn(frame.payload)
    const message = { exchange: '', routingKey: '', properties, body: input }
    if (isDeepStrictEqual(recordToMessage(messageToRecord(message), place), message)) continue
    throw new BrokenPromiseError('a message is another after it was a record')
  }
}

export const amqpFrames: Target = {
  name: 'amqp-frames',
  shortRuns: 500,
  open: async () => ({
    make: (random) => mutate(random, framesOf(random, allMethods)),
    run: (input) => mayRefuse([DecodeError], () => parse(input)),
    close,
  }),
}

export const amqpRecords: Target = {
  name: 'amqp-records',
  shortRuns: 300,
  open: async () => ({
    make(random) {
      const record = messageToRecord(messageOf(random))
      const headers = record.headers.map(({ key, value }) => {
        return { key, value: value !== null && random.chance(0.3) ? mutate(random, value) : value }
      })
      return encodeBatch([{ ...record, headers: headers.slice(random.integer(0, 1)) }])
    },
    run: (input) =>
      mayRefuse([RecordError], () => {
        const cursor = new RecordCursor(input.subarray(batchHeaderBytes))
        if (!cursor.next()) return
        const record = { key: cursor.key(), value: cursor.value(), headers: cursor.headers() }
        parse(messageFrames(channel, { name: 'basic.deliver' }, recordToMessage(record, place)))
      }),
    close,
  }),
}

export const amqpConversations: Target = {
  name: 'amqp-conversations',
  shortRuns: 40,
  async open() {
    const errors: string[] = []
    const error = (fields: object, message: string) => errors.push(`${message}: ${inspect(fields)}`)
    const node = await startMessagingNode([], { logger: { error } })
    // After an error, a channel discards all until then.
    const reopen = [
      methodFrame(1, { name: 'channel.close' }),
      methodFrame(1, { name: 'channel.open' }),
    ]
    return {
      make(random) {
        const frames = Array.from({ length: 30 }, () => {
          const bytes = framesOf(random, random.chance(0.2) ? ['queue.declare'] : requests)
          return [
            random.chance(0.02) ? mutate(random, bytes) : bytes,
            ...(random.chance(0.4) ? reopen : []),
          ]
        })
        return Buffer.concat(frames.flat())
      },
      async run(input) {
        const client = await new RawClient(node.portOf('AMQP')).open()
        try {
          // The zeros end a frame that was cut short.
          client.send(
            input,
            { name: 'connection.close' },
            Buffer.alloc(isWhole(input) ? 0 : 2 ** 18),
          )
          let last = await client.next()
          while (!last.name.startsWith('connection.close')) last = await client.next()
          if ('replyCode' in last && last.replyCode === 541) errors.push(last.replyText)
        } finally {
          client.socket.destroy()
        }
        if (errors.length > 0) throw new BrokenPromiseError(errors.splice(0).join('\n'))
      },
      close: () => node.close(),
    }
  },
}

function isWhole(frames: Buffer): boolean {
  let at = 0
  while (at + 8 <= frames.length) at += 8 + frames.readUInt32BE(at + 3)
  return at === frames.length
}
