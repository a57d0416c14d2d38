// The routes that publish a message, get messages, and send dead letters back to their queues.

import { isUtf8 } from 'node:buffer'
import { anyObject, integers, objectOf, oneOf, text } from '@samsa/base/json-shape'
import { tableFromJson, tableToJson, textOf } from '@samsa/proto/amqp/field-values'
import { frameBytesMax } from '@samsa/proto/amqp/limits'
import {
  type Message,
  type Properties,
  propertyTable,
  writeProperties,
} from '@samsa/proto/amqp/message'
import { recordToMessage } from '@samsa/proto/amqp/records'
import { AmqpWriter } from '@samsa/proto/amqp/writer'
import type { Redriven } from '@samsa/proto/kafka/management'
import type { QueueMessage } from '../../../queues/push/types.ts'
import { pause } from '../../../runtime/pause.ts'
import { described } from '../errors.ts'
import { sizeOf } from '../publish/stored.ts'
import { messageOf as deliveredAs } from '../session/consumers.ts'
import type { Queue } from '../topology/model.ts'
import { api, type Call, quotaOf, type Routes, userOf } from './call.ts'
import { ApiError, apiErrorOf } from './errors.ts'
import { exchangeName } from './exchanges.ts'
import { messagesBytesMax, messagesMax, redriveStepMs } from './limits.ts'
import { base64, parsed, shortText } from './shapes.ts'

const natural = integers(0, Number.MAX_SAFE_INTEGER)
const positive = integers(1, Number.MAX_SAFE_INTEGER)
const octet = integers(0, 255)
const publishShape = objectOf(
  { routing_key: shortText, payload: text, payload_encoding: oneOf(['string', 'base64']) },
  { properties: anyObject },
)
const ackMode = oneOf([
  'ack_requeue_true',
  'reject_requeue_true',
  'ack_requeue_false',
  'reject_requeue_false',
])
const getShape = objectOf(
  { count: positive, ackmode: ackMode, encoding: oneOf(['auto', 'base64']) },
  { truncate: natural },
)
const redriveShape = objectOf({ count: positive })

export const messageRoutes: Routes = {
  'POST exchanges/:vhost/:name/publish': (call, name) =>
    publish(call, messageOf(name, call.body())),
  'POST queues/:vhost/:name/get': async (call, name) => {
    const quota = quotaOf(call)
    try {
      const debtMs = quota.enter('fetchBytes')
      if (debtMs > 0) await pause(call.services.timers, debtMs)
      return await get(call, name, (record) => quota.spend({ fetchBytes: sizeOf(record) }))
    } finally {
      quota.leave()
    }
  },
  'POST queues/:vhost/:name/redrive': redrive,
}

const snakeCase = (name: string) => name.replace(/[A-Z]/, (letter) => `_${letter.toLowerCase()}`)

/** A content header's frame has 20 bytes beside the properties. */
const propertiesBytesMax = frameBytesMax - 20

function messageOf(exchange: string, json: unknown): Message {
  const { routing_key, payload, payload_encoding, ...request } = parsed(publishShape, json)
  const properties: Properties = {}
  for (const { name, type } of propertyTable) {
    const key = snakeCase(name)
    const value = request.properties?.[key] ?? null
    if (value === null) continue
    if (type === 'text') properties[name] = parsed(shortText, value, key)
    else if (type === 'octet') properties[name] = parsed(octet, value, key)
    else if (type === 'table') properties[name] = tableFromJson(parsed(anyObject, value, key))
    else properties[name] = BigInt(parsed(natural, value, key))
  }
  const writer = new AmqpWriter()
  writeProperties(writer, properties)
  if (writer.toBuffer().length > propertiesBytesMax) {
    throw new ApiError(400, `properties must have at most ${propertiesBytesMax} bytes`)
  }
  const body =
    payload_encoding === 'string'
      ? Buffer.from(payload)
      : Buffer.from(parsed(base64, payload, 'payload'), 'base64')
  return { exchange: exchangeName(exchange), routingKey: routing_key, properties, body }
}

/** By a session, for its checks and metrics. */
async function publish({ actor, messaging }: Call, message: Message) {
  const { principal, host, listener, vhost } = actor
  const ends = { listener, host, port: 0, localHost: '', localPort: 0 }
  const peer = { ...ends, isEncrypted: false, certified: '' }
  const logIn = { principal, user: userOf(actor), mechanism: 'Basic', vhost }
  const { promise: isStored, resolve, reject } = Promise.withResolvers<boolean>()
  const session = messaging.sessions.open(
    { ...logIn, protocol: 'HTTP', peer, heartbeatSeconds: 0, properties: {} },
    { roomBytes: () => 0, onFlow: () => undefined, onForced: reject },
  )
  try {
    await session.flow.untilPaid('produceBytes')
    if (!messaging.publisher.hasRoom) throw new ApiError(503, 'the broker is busy: try again')
    // The 401 of other refused accesses would make tools ask for another password.
    const exchange = messaging.catalog.exchange(vhost, message.exchange)
    if (exchange?.isInternal && messaging.rights.may(actor, 'write', exchange)) {
      throw new ApiError(400, `cannot publish to internal ${described(exchange)}`)
    }
    let routed = true
    const onReturn = () => {
      routed = false
    }
    const channel = session.channel(1, { onReturn, onFailed: reject })
    channel.publish({ message, isMandatory: true, onOutcome: resolve })
    if (await isStored) return { routed }
    const why = "a queue is full or has no leader, or the node's log says why its topic refuses it"
    throw new ApiError(503, `the message was not confirmed: ${why}`)
  } finally {
    await session.close()
  }
}

async function get(call: Call, name: string, onShown: (record: QueueMessage) => void) {
  const { topology, push } = call.messaging
  const queue = topology.findQueueToConsume(call.actor, name, api)
  const { ackmode: mode, ...request } = parsed(getShape, call.body())
  const count = Math.min(request.count, messagesMax)
  const show = viewer(queue, request.encoding === 'auto', request.truncate)
  const view: typeof show = (record, count) => {
    onShown(record)
    return show(record, count)
  }
  // A requeue would count towards the delivery limit, so looking could drop a message.
  if (mode.endsWith('true')) {
    const [records, { ready }] = await Promise.all([
      push.peek(queue.id, count),
      push.stats(queue.id),
    ])
    return records.map((record, index) => view(record, Math.max(0, ready - index - 1)))
  }
  const receiver = push.receiver(() => messagesBytesMax)
  try {
    const taken = []
    for (let bytes = 0; taken.length < count && bytes < messagesBytesMax;) {
      const got = await receiver.get(queue.id)
      if (got === null) break
      bytes += sizeOf(got.message)
      taken.push({ lock: got.lock, json: view(got.message, got.ready) })
    }
    // Only now: after a failure above, all of them return to the queue.
    for (const { lock } of taken) lock.settle(mode.startsWith('ack') ? 'accept' : 'reject')
    return taken.map(({ json }) => json)
  } finally {
    await receiver.close()
  }
}

function messageIn({ name }: Queue, record: QueueMessage): Message {
  return recordToMessage(record, {
    queue: name,
    partition: record.partition,
    offset: record.offset,
  })
}

function viewer(queue: Queue, mayBeText: boolean, bytesMax: number | undefined) {
  return (record: QueueMessage, left: number) => {
    const { exchange, routingKey, properties, body } = deliveredAs(queue, record)
    const { headers, timestamp } = properties
    const payload = body.subarray(0, bytesMax)
    const isText = mayBeText && isUtf8(payload)
    return {
      exchange,
      routing_key: routingKey,
      redelivered: record.deliveryCount > 1,
      message_count: left,
      properties: {
        ...Object.fromEntries(propertyTable.map(({ name }) => [snakeCase(name), properties[name]])),
        headers: headers && tableToJson(headers),
        timestamp: timestamp === undefined ? undefined : Number(timestamp),
      },
      payload_bytes: body.length,
      payload: payload.toString(isText ? 'utf8' : 'base64'),
      payload_encoding: isText ? 'string' : 'base64',
    }
  }
}

/**
 * Stops at the first message that cannot be sent, and long before a caller would give up on the
 * response. Each message is accepted once its copy is stored.
 */
async function redrive(call: Call, name: string): Promise<Redriven> {
  const { topology, push, publisher, rights } = call.messaging
  const queue = topology.findQueueToConsume(call.actor, name, api)
  const count = Math.min(parsed(redriveShape, call.body()).count, messagesMax)
  const receiver = push.receiver(() => messagesBytesMax)
  let [sent, problem]: [number, string | null] = [0, null]
  const { clock } = call.services
  const untilMs = clock.monotonicMs() + redriveStepMs
  try {
    for (const next of await push.peek(queue.id, count)) {
      if (sent > 0 && clock.monotonicMs() > untilMs) break
      // Checked before it is taken, too: a delivery counts towards the queue's limit.
      returning(call, queue, next)
      const got = await receiver.get(queue.id)
      if (got === null) break
      const message = returning(call, queue, got.message)
      const isStored = await new Promise<boolean>((onOutcome) => {
        if (!publisher.publish(queue.vhost, message, { onOutcome })) onOutcome(false)
      })
      if (!isStored) throw new ApiError(503, `queue '${message.routingKey}' has not taken one`)
      got.lock.settle('accept')
      sent++
    }
  } catch (error) {
    problem = apiErrorOf(error)?.message ?? null
    if (problem === null) throw error
  } finally {
    await receiver.close()
  }
  rights.changed(call.actor, { api, change: `redrive ${sent} of ${described(queue)}` })
  return { sent, problem }
}

/** The dead letter, addressed to the queue that gave it up last. */
function returning({ actor, messaging }: Call, queue: Queue, record: QueueMessage): Message {
  const { properties, body } = messageIn(queue, record)
  const headers = new Map(properties.headers)
  const deaths = headers.get('x-death')
  const last = deaths?.type === 'A' ? deaths.value[0] : undefined
  const routingKey = last?.type === 'F' ? textOf(last.value.get('queue')) : null
  if (routingKey === null || routingKey === queue.name) {
    throw new ApiError(400, 'the next message is not a dead letter of another queue')
  }
  messaging.topology.exchangeToPublish(actor, '', [routingKey])
  if (messaging.catalog.queue(queue.vhost, routingKey) === undefined) {
    throw new ApiError(404, `the next message is from queue '${routingKey}': declare it again`)
  }
  // They would send it to further queues.
  headers.delete('CC')
  headers.delete('BCC')
  return { exchange: '', routingKey, properties: { ...properties, headers }, body }
}
