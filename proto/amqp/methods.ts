// The methods of AMQP 0-9-1 with RabbitMQ's extensions, as one table from which their types, their
// decoder and their encoder follow. Decoding throws only DecodeError.

import type { Reader } from '../wire/reader.ts'
import { emptyTable, type FieldTable, readTable, writeTable } from './field-table.ts'
import { readName } from './strings.ts'
import type { AmqpWriter } from './writer.ts'

interface FieldTypes {
  bit: boolean
  octet: number
  short: number
  long: number
  longlong: number
  shortstr: string
  longstr: Buffer
  table: FieldTable
}

// Fields that several methods have. `ticket` and `reserved` are not used by anybody.
const bit = 'bit'
const name = 'shortstr'
const tuning = { channelMax: 'short', frameMax: 'long', heartbeat: 'short' } as const
const reply = { replyCode: 'short', replyText: name } as const
const close = { ...reply, classId: 'short', methodId: 'short' } as const
const route = { exchange: name, routingKey: name } as const
const ofExchange = { ticket: 'short', exchange: name } as const
const ofQueue = { ticket: 'short', queue: name } as const
const link = { ticket: 'short', destination: name, source: name, routingKey: name } as const
const declare = { passive: bit, durable: bit } as const
const last = { noWait: bit, arguments: 'table' } as const
const tag = { deliveryTag: 'longlong' } as const
const count = { messageCount: 'long' } as const

/** The class id, the method id, and the fields in wire order. */
export const methodTable = {
  'connection.start': [
    10,
    10,
    {
      versionMajor: 'octet',
      versionMinor: 'octet',
      serverProperties: 'table',
      mechanisms: 'longstr',
      locales: 'longstr',
    },
  ],
  'connection.start-ok': [
    10,
    11,
    { clientProperties: 'table', mechanism: name, response: 'longstr', locale: name },
  ],
  'connection.secure': [10, 20, { challenge: 'longstr' }],
  'connection.secure-ok': [10, 21, { response: 'longstr' }],
  'connection.tune': [10, 30, tuning],
  'connection.tune-ok': [10, 31, tuning],
  'connection.open': [10, 40, { virtualHost: name, reserved: name, insist: bit }],
  'connection.open-ok': [10, 41, { reserved: name }],
  'connection.close': [10, 50, close],
  'connection.close-ok': [10, 51, {}],
  'connection.blocked': [10, 60, { reason: name }],
  'connection.unblocked': [10, 61, {}],
  'connection.update-secret': [10, 70, { newSecret: 'longstr', reason: name }],
  'connection.update-secret-ok': [10, 71, {}],
  'channel.open': [20, 10, { reserved: name }],
  'channel.open-ok': [20, 11, { reserved: 'longstr' }],
  'channel.flow': [20, 20, { active: bit }],
  'channel.flow-ok': [20, 21, { active: bit }],
  'channel.close': [20, 40, close],
  'channel.close-ok': [20, 41, {}],
  'exchange.declare': [
    40,
    10,
    { ...ofExchange, type: name, ...declare, autoDelete: bit, internal: bit, ...last },
  ],
  'exchange.declare-ok': [40, 11, {}],
  'exchange.delete': [40, 20, { ...ofExchange, ifUnused: bit, noWait: bit }],
  'exchange.delete-ok': [40, 21, {}],
  'exchange.bind': [40, 30, { ...link, ...last }],
  'exchange.bind-ok': [40, 31, {}],
  'exchange.unbind': [40, 40, { ...link, ...last }],
  'exchange.unbind-ok': [40, 51, {}],
  'queue.declare': [50, 10, { ...ofQueue, ...declare, exclusive: bit, autoDelete: bit, ...last }],
  'queue.declare-ok': [50, 11, { queue: name, ...count, consumerCount: 'long' }],
  'queue.bind': [50, 20, { ...ofQueue, ...route, ...last }],
  'queue.bind-ok': [50, 21, {}],
  'queue.purge': [50, 30, { ...ofQueue, noWait: bit }],
  'queue.purge-ok': [50, 31, count],
  'queue.delete': [50, 40, { ...ofQueue, ifUnused: bit, ifEmpty: bit, noWait: bit }],
  'queue.delete-ok': [50, 41, count],
  'queue.unbind': [50, 50, { ...ofQueue, ...route, arguments: 'table' }],
  'queue.unbind-ok': [50, 51, {}],
  'basic.qos': [60, 10, { prefetchSize: 'long', prefetchCount: 'short', global: bit }],
  'basic.qos-ok': [60, 11, {}],
  'basic.consume': [
    60,
    20,
    { ...ofQueue, consumerTag: name, noLocal: bit, noAck: bit, exclusive: bit, ...last },
  ],
  'basic.consume-ok': [60, 21, { consumerTag: name }],
  'basic.cancel': [60, 30, { consumerTag: name, noWait: bit }],
  'basic.cancel-ok': [60, 31, { consumerTag: name }],
  'basic.publish': [60, 40, { ticket: 'short', ...route, mandatory: bit, immediate: bit }],
  'basic.return': [60, 50, { ...reply, ...route }],
  'basic.deliver': [60, 60, { consumerTag: name, ...tag, redelivered: bit, ...route }],
  'basic.get': [60, 70, { ...ofQueue, noAck: bit }],
  'basic.get-ok': [60, 71, { ...tag, redelivered: bit, ...route, ...count }],
  'basic.get-empty': [60, 72, { reserved: name }],
  'basic.ack': [60, 80, { ...tag, multiple: bit }],
  'basic.reject': [60, 90, { ...tag, requeue: bit }],
  'basic.recover-async': [60, 100, { requeue: bit }],
  'basic.recover': [60, 110, { requeue: bit }],
  'basic.recover-ok': [60, 111, {}],
  'basic.nack': [60, 120, { ...tag, multiple: bit, requeue: bit }],
  'confirm.select': [85, 10, { noWait: bit }],
  'confirm.select-ok': [85, 11, {}],
  'tx.select': [90, 10, {}],
  'tx.select-ok': [90, 11, {}],
  'tx.commit': [90, 20, {}],
  'tx.commit-ok': [90, 21, {}],
  'tx.rollback': [90, 30, {}],
  'tx.rollback-ok': [90, 31, {}],
} as const satisfies Record<string, readonly [number, number, Record<string, keyof FieldTypes>]>

export type MethodName = keyof typeof methodTable

type Values<Fields> = { readonly [F in keyof Fields]: FieldTypes[Fields[F] & keyof FieldTypes] }
type FieldsOf<N extends MethodName> = Values<(typeof methodTable)[N][2]>

export type Method<Name extends MethodName = MethodName> = {
  [N in Name]: { readonly name: N } & FieldsOf<N>
}[Name]

/** Fields that are left out are sent as zero or empty. */
export type MethodInput = {
  [N in MethodName]: { readonly name: N } & Partial<FieldsOf<N>>
}[MethodName]

interface Layout {
  readonly name: string
  /** Both ids, as they are on the wire. */
  readonly id: number
  readonly fields: readonly { readonly key: string; readonly type: keyof FieldTypes }[]
}

const layouts = Object.entries(methodTable).map(([name, [classId, methodId, types]]): Layout => {
  const fields = Object.entries<keyof FieldTypes>(types).map(([key, type]) => ({ key, type }))
  return { name, id: (classId << 16) | methodId, fields }
})
const layoutById = new Map(layouts.map((layout) => [layout.id, layout]))
const layoutByName = new Map(layouts.map((layout) => [layout.name, layout]))

export function readMethod(reader: Reader): Method {
  const id = reader.int32()
  const layout = layoutById.get(id) ?? reader.fail(`unknown method ${id >>> 16}.${id & 0xffff}`)
  const method: Record<string, unknown> = { name: layout.name }
  // No method has more than one run of bits, nor more than eight.
  let bits: number | null = null
  for (const { key, type } of layout.fields) {
    if (type === 'bit') {
      bits = bits === null ? reader.uint8() : bits >> 1
      method[key] = (bits & 1) === 1
    } else if (type === 'shortstr') method[key] = readName(reader)
    else if (type === 'short') method[key] = reader.uint16()
    else if (type === 'longlong') method[key] = reader.int64()
    else if (type === 'long') method[key] = reader.uint32()
    else if (type === 'octet') method[key] = reader.uint8()
    else if (type === 'longstr') method[key] = reader.bytes(reader.uint32())
    else method[key] = readTable(reader)
  }
  if (reader.remaining > 0) reader.fail(`${reader.remaining} bytes after ${layout.name}`)
  return method as Method
}

export function writeMethod(writer: AmqpWriter, method: MethodInput): void {
  const { id, fields } = layoutByName.get(method.name) as Layout
  writer.int32(id)
  let bits = 0
  let bitCount = 0
  for (const { key, type } of fields) {
    // The table gives each key the type that its branch takes.
    const value = (method as object as Record<string, never>)[key]
    if (type === 'bit') {
      if (bitCount > 0) writer.size--
      bits |= (value ? 1 : 0) << bitCount++
      writer.int8(bits)
    } else if (type === 'shortstr') writer.shortString(value ?? '')
    else if (type === 'short') writer.int16(value ?? 0)
    else if (type === 'longlong') writer.int64(value ?? 0)
    else if (type === 'long') writer.int32(value ?? 0)
    else if (type === 'octet') writer.int8(value ?? 0)
    else if (type === 'longstr') writer.longString(value ?? Buffer.alloc(0))
    else writeTable(writer, value ?? emptyTable)
  }
}
