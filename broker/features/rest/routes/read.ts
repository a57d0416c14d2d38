// Reads a topic by long polling, or as a stream of Server-Sent Events. The node keeps nothing
// between requests: a cursor says where to go on.

import { integers, listOf, objectOf, text } from '@samsa/base/json-shape'
import { sizeOf } from '../../../queues/read/page.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { codes, refusalOf } from '../errors.ts'
import type { Call } from '../http/call.ts'
import { type Parameter } from '../http/parameters.ts'
import { type Route } from '../http/route.ts'
import {
  type Format,
  formats,
  Output,
  type PartitionRecord,
  showRecord,
} from '../json/show-record.ts'
import {
  heartbeatMs,
  partitionsPerReaderMax,
  patienceMs,
  reconnectMs,
  recordsPerPageDefault,
  recordsPerPageMax,
  waitMsMax,
} from '../limits.ts'
import { cursorOf } from '../read/cursor.ts'
import { Reader } from '../read/reader.ts'
import { json, named, partition } from './shapes.ts'

export const format: Parameter = {
  name: 'format',
  in: 'query',
  description: 'The form of values: json (the default), or else text, or else base64.',
  schema: { type: 'string', enum: formats },
}
export const waitMs: Parameter = {
  name: 'waitMs',
  in: 'query',
  description: 'How long to wait if there is nothing yet. The default is 0.',
  schema: integers(0, waitMsMax),
}
export const max = (byDefault: number): Parameter => ({
  name: 'max',
  in: 'query',
  description: `The most records in the response. The default is ${byDefault}.`,
  schema: integers(1, recordsPerPageMax),
})
const from = (byDefault: string): Parameter => ({
  name: 'from',
  in: 'query',
  description: `earliest, latest, a cursor, or for one partition an offset. The default is ${byDefault}.`,
  schema: { type: 'string' },
})
const partitions: Parameter = {
  name: 'partition',
  in: 'query',
  description: 'The partitions to read. The default is all.',
  schema: { type: 'array', items: partition, maxItems: partitionsPerReaderMax },
}

export const readRoutes: readonly Route[] = [
  {
    name: 'read',
    method: 'GET',
    path: '/topics/{topic}/records',
    summary: 'Reads the next records, and returns the cursor behind them.',
    parameters: [from('earliest'), partitions, max(recordsPerPageDefault), waitMs, format],
    returns: json(objectOf({ records: listOf(named('Record')), cursor: text })),
    handle: poll,
  },
  {
    name: 'events',
    method: 'GET',
    path: '/topics/{topic}/events',
    summary: 'Streams records as Server-Sent Events. Their data is a Record, their id a cursor.',
    parameters: [
      from('latest'),
      partitions,
      {
        name: 'key',
        in: 'query',
        description: 'Only the records with this key.',
        schema: { type: 'string' },
      },
      format,
      {
        name: 'Last-Event-ID',
        in: 'header',
        description: 'A cursor, which wins over the parameter from.',
        schema: { type: 'string' },
      },
    ],
    returns: { 'text/event-stream': text },
    handle: stream,
  },
]

export const bytesOf = (records: readonly PartitionRecord[]) =>
  records.reduce((sum, record) => sum + sizeOf(record), 0)

/** What stands around the members of records in a response. */
export interface Frame<One> {
  /** Includes the opening brace. */
  readonly before: (record: One, at: number) => string
  /** Follows the closing brace of each. */
  readonly after?: string
}

/** About what a record takes in a response besides its own bytes. */
const shownOverheadBytes = 160

/** Charges the caller's quota. */
export async function showAll<One extends PartitionRecord>(
  call: Call,
  topic: string,
  records: readonly One[],
  { before, after = '' }: Frame<One>,
): Promise<Output> {
  const form = (call.parameters.text('format') ?? 'json') as Format
  const [{ unread }, heldBytes] = [call.exchange, bytesOf(records)]
  const output = new Output(heldBytes + (1 + records.length) * shownOverheadBytes)
  // Others must not plan with the memory that the response is about to take.
  unread.hold(heldBytes)
  try {
    const decoded =
      form === 'json' ? await call.rest.schemas.decode(call.caller.identity, topic, records) : []
    function* steps() {
      for (const [at, record] of records.entries()) {
        output.addText(before(record, at))
        showRecord(output, record, form, decoded[at])
        output.addText(`}${after}`)
        yield
      }
    }
    await inTimeSlices(steps())
  } finally {
    unread.release(heldBytes)
  }
  call.quota.charge('fetchBytes', output.bytes.length)
  return output
}

function readerOf(call: Call): Reader {
  const { services, reader: reads } = call.rest
  const partitions = call.parameters.all('partition').map(Number)
  return new Reader({ services, reads, partitions, topic: call.topic('READ') })
}

/** Undefined if there are no records, and null if there is no memory: see `Unread.room`. */
function nextPage(call: Call, reader: Reader, recordsMax: number, frame: Frame<PartitionRecord>) {
  const { rest, caller, exchange } = call
  return rest.pages.run(caller.identity.principal, async () => {
    const room = { records: recordsMax, bytes: call.pageBytes }
    const records = narrowed(call, await reader.read(room))
    if (records.length === 0) return undefined
    const bytes = bytesOf(records)
    if (!exchange.unread.admits(bytes)) {
      reader.giveBack(records)
      return null
    }
    rest.services.metrics.onFetched(reader.topic.name, bytes, records.length)
    return await showAll(call, reader.topic.name, records, frame)
  })
}

/** Of all partitions, because producers differ in where they put a key. */
function narrowed({ parameters, quota }: Call, records: PartitionRecord[]): PartitionRecord[] {
  const given = parameters.text('key')
  if (given === undefined) return records
  const key = Buffer.from(given)
  const own = records.filter((record) => record.key?.equals(key))
  quota.charge('fetchBytes', bytesOf(records) - bytesOf(own))
  return own
}

function positionOf({ topic, offsets }: Reader): string {
  return `event: position\nid: ${cursorOf(topic, offsets)}\ndata: {}\n\n`
}

async function poll(call: Call) {
  const { parameters, signal, exchange } = call
  const { clock } = call.rest.services
  const reader = readerOf(call)
  const recordsMax = parameters.number('max') ?? recordsPerPageDefault
  const frame = { before: (_: unknown, at: number) => (at === 0 ? '{"records":[{' : ',{') }
  const ending = () => `],"cursor":${JSON.stringify(cursorOf(reader.topic, reader.offsets))}}`
  await call.throttle('fetchBytes')
  const endMs = clock.monotonicMs() + (parameters.number('waitMs') ?? 0)
  const patientUntilMs = Math.max(endMs, clock.monotonicMs() + patienceMs)
  try {
    await reader.begin(parameters.text('from') ?? 'earliest')
    for (let isRecovered = false; !signal.aborted;) {
      const page = reader.isDue ? await nextPage(call, reader, recordsMax, frame) : undefined
      if (page === null) {
        await exchange.unread.room(patientUntilMs - clock.monotonicMs(), signal)
        if (clock.monotonicMs() >= patientUntilMs) exchange.checkResponseRoom(0)
        continue
      }
      if (page !== undefined) {
        page.addText(ending())
        return { json: page.bytes }
      }
      await reader.wait(endMs - clock.monotonicMs(), signal)
      if (reader.isDue || clock.monotonicMs() < endMs) continue
      if (isRecovered) break
      await reader.recover()
      isRecovered = true
    }
    if (!signal.aborted) reader.checkComplete()
    return { json: `{"records":[${ending()}` }
  } finally {
    reader.close()
  }
}

async function stream(call: Call) {
  const { parameters, exchange } = call
  const reader = readerOf(call)
  const open = () => exchange.response.headersSent || call.stream('text/event-stream')
  try {
    await reader.begin(parameters.text('Last-Event-ID') || (parameters.text('from') ?? 'latest'))
    open()
    // So a client that connects again before its first record misses none. Firefox and Safari keep
    // the id only of an event with data, and `onmessage` gets no event that has a type.
    await call.write(`retry: ${reconnectMs}\n${positionOf(reader)}`)
    await sendEvents(call, reader)
  } catch (error) {
    const refusal = refusalOf(error)
    // A browser connects again after the end of a stream, but not after a 503.
    if (!exchange.response.headersSent && refusal.code !== codes.unavailable) throw refusal
    open()
    await call.write(`event: failure\ndata: ${JSON.stringify(refusal.json)}\n\n`)
  } finally {
    reader.close()
  }
  return null
}

async function sendEvents(call: Call, reader: Reader): Promise<void> {
  const { signal, rest, exchange } = call
  const { clock } = rest.services
  const { topic } = reader
  let heartbeatDueMs = clock.monotonicMs() + heartbeatMs
  for (;;) {
    await call.throttle('fetchBytes')
    await reader.wait(heartbeatDueMs - clock.monotonicMs(), signal)
    await exchange.unread.room(heartbeatDueMs - clock.monotonicMs(), signal)
    if (signal.aborted) return
    call.caller.require('READ', 'TOPIC', topic.name)
    if (clock.monotonicMs() >= heartbeatDueMs) {
      heartbeatDueMs = clock.monotonicMs() + heartbeatMs
      // Or a client that connects again would have all records of other keys read again.
      await call.write(call.parameters.text('key') === undefined ? ':\n\n' : positionOf(reader))
    }
    if (reader.isDue) await sendPage(call, reader)
  }
}

/** It keeps neither records nor text while it waits for the client. */
async function sendPage(call: Call, reader: Reader): Promise<void> {
  const sent = new Map(reader.offsets)
  // The id of each event names all partitions.
  const recordsMax = Math.max(recordsPerPageDefault, Math.ceil(recordsPerPageMax / sent.size))
  const page = await nextPage(call, reader, recordsMax, {
    before: ({ partition, offset }) =>
      `id: ${cursorOf(reader.topic, sent.set(partition, offset + 1))}\ndata: {`,
    after: '\n\n',
  })
  return call.write(page?.bytes ?? '')
}
