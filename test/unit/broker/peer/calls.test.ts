// The tables of calls between brokers are compatible with the previous release, which sends what
// was recorded in `FrameCarrier.post` and `callUnary` of three nodes of commit 8baaf59, under
// clients of all protocols. The samples have only the number of buffers, and the fields that
// the previous release has added.

import { globSync, readFileSync } from 'node:fs'
import { BrokerCalls } from '@samsa/broker/peer/broker-calls'
import { type CallName, calls, unaryCalls } from '@samsa/broker/peer/calls'
import type { Served } from '@samsa/broker/peer/gateway/connection'
import { addPartitionsCall, writeMarkersCall } from '@samsa/broker/peer/transaction-calls'
import type { Method } from '@samsa/proto/grpc/service'
import { describe, expect, it } from 'vitest'

type Row = Served['declaration'] & { readonly name: string }
type Part = keyof Served['declaration']
/** `fields` are those of both messages, as that commit decodes them. */
type Exchange = { request: string; response: string; fields: object }

const root = new URL('../../../../', import.meta.url)
const released: {
  gateway: Record<string, Partial<Record<Part, object[]>>>
  unary: Record<string, Exchange[]>
} = JSON.parse(
  readFileSync(new URL('test/released/8baaf59/calls.json', root), 'utf8'),
  (key, value) =>
    key === 'bytes' && value?.buffers !== undefined
      ? Array(value.buffers).fill(Buffer.of(1))
      : value,
)

/** Rows that were added after that release. */
const newer = [
  '/samsa.shareleaders.ShareCounts/CountLags',
  '/samsa.shareleaders.ShareCounts/CountLetters',
  'balance-loads',
  'jobs',
  'mqtt-needs',
  'mqtt-retained-room',
  'rest-jobs',
  'rocketmq-found-messages',
  'rocketmq-group-moves',
  'rocketmq-group-uses',
  'rocketmq-kafka-members',
  'rocketmq-producers',
  'rocketmq-runtime',
  'rocketmq-searches',
  'rocketmq-stats',
  'tables-work',
  '/samsa.heldleaders.HeldLeaders/CountWaiting',
  '/samsa.shareleaders.QueueReplicas/CatchUp',
  '/samsa.shareleaders.QueueReplicas/Empty',
  '/samsa.shareleaders.QueueReplicas/Sync',
]

/** Rows of that release that the recording lacks. */
const withoutSamples = ['rocketmq-waits', '/samsa.misplacedgroups.MisplacedGroups/Take']

/** Rare messages that the recording lacks, written from the source of that commit. */
const unrecorded: [string, Part, object][] = [
  ['admin', 'request', { principal: 'User:guest', queue: 'jobs' }],
  ['push', 'request', { type: 'leaderEpoch', queueId: 'q', partition: 0 }],
  ['push', 'response', { leaderEpoch: 3 }],
  ['push', 'response', { results: ['deleted', 'full', 'failed'] }],
  ['schemas', 'request', { caller: null, name: 'resolve', request: { id: 1 } }],
  ['schemas-survey', 'response', { leaderEpoch: -1, rival: 'schema-registry', searched: [0] }],
]

/** Fields that it does not read, and content that is passed on as it is. */
const undeclared = [
  /^admin\.response\.views\.\d+\.properties\b/,
  /^mqtt-sessions\..*\.since$/,
  /^rocketmq-groups\.response\.offsets\.\d+\.metadata$/,
  /^rocketmq-resets\.request\.offsets\.\d+\.topic$/,
  /^schemas\.response\.answer\b/,
  /^schemas\.request\.request\.(schema|config|verbose)\b/,
]

/** Fields that it can do without. */
const optional = [
  /^admin\.(request\.|response\.figures$|.*\.consumers\.\d+\.(priority|rank)$)/,
  /^appends\.response\./,
  /^mqtt-retained\.(request\.(positions\.|withLater)|response\.bytes$)/,
  /^mqtt-sessions\.(request\.(member|condition)$|.*\.(block|correlation|isStoredUser|properties(\.\w+)?)$)/,
  /^push\.response\./,
  /^reads\.request\.containing$/,
  /^rocketmq-members\.response\.clients\.\d+\.consumer$/,
  /^rocketmq-offsets\.request\.timestampMs$/,
  /^schemas\.request\.request\./,
  /^schemas-survey\.response\.(topicId|rival|searched)$/,
  /^stream-logs\.request\.start$/,
]

const ofFeatures = globSync('broker/features/*/calls.ts', { cwd: root }).map(
  async (path): Promise<Record<string, Row>> => (await import(new URL(path, root).href)).calls,
)
const rows: Row[] = [calls, ...(await Promise.all(ofFeatures))].flatMap(Object.values)
const services = new Set([...Object.keys(released.gateway), ...unrecorded.map(([name]) => name)])

it('every row has a name of its own, and samples unless it is newer', () => {
  const names = [
    ...rows.map(({ name }) => name),
    ...Object.values(unaryCalls).map(({ path }) => path),
  ]
  const known = [...services, ...Object.keys(released.unary), ...withoutSamples, ...newer]
  expect(names.sort()).toEqual(known.sort())
})

/** Each field and item within a value, with its holder. */
function* fieldsIn(
  value: unknown,
  path: string,
): Generator<[string, Record<string, unknown>, string]> {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return
  for (const [key, inner] of Object.entries(value)) {
    yield [`${path}.${key}`, value as Record<string, unknown>, key]
    yield* fieldsIn(inner, `${path}.${key}`)
  }
}

describe.each(rows.filter(({ name }) => services.has(name)))('the service $name', (row) => {
  const recorded = Object.entries(released.gateway[row.name] ?? {}).flatMap(([part, all]) =>
    all.map((sample) => ({ part: part as Part, sample })),
  )
  const written = unrecorded.flatMap(([name, part, sample]) =>
    name === row.name ? { part, sample } : [],
  )
  const samples = [...recorded, ...written]

  /** The fields that could hold `replacement` unnoticed, apart from the excepted ones. */
  function accepting(replacement: unknown, excepted: readonly RegExp[]): string[] {
    const found = new Set<string>()
    for (const { part, sample } of samples) {
      for (const [path, holder, key] of fieldsIn(sample, `${row.name}.${part}`)) {
        const original = holder[key]
        holder[key] = replacement
        if (row[part].mismatch(sample) === null) found.add(path)
        holder[key] = original
      }
    }
    return [...found].filter((path) => !excepted.some((pattern) => pattern.test(path)))
  }

  it('accepts what that release sends, also with fields of a newer one', () => {
    // That response is a map of numbers, and has no fields.
    const ofTomorrow = row.name === 'mqtt-figures' ? 1 : [{}]
    for (const { part, sample } of samples) {
      expect(row[part].mismatch(sample), JSON.stringify(sample)).toBeNull()
      expect(row[part].mismatch({ ...sample, ofTomorrow })).toBeNull()
    }
  })

  it('declares every field that it sends', () => {
    expect(accepting(Symbol('of no type'), undeclared)).toEqual([])
  })

  it('requires every field that it needs, so that our nodes send it', () => {
    expect(accepting(undefined, [...undeclared, ...optional])).toEqual([])
  })
})

type AnyMethod = Method<unknown, unknown, unknown, unknown>
type Done = (error: unknown, message?: unknown) => void

const plain = (value: unknown): unknown => {
  if (Buffer.isBuffer(value)) return value.toString('hex')
  if (Array.isArray(value)) return value.map(plain)
  if (typeof value !== 'object' || value === null) return value
  // A list that the release lacks is decoded as an empty one.
  const known = Object.entries(value).filter(
    ([key, inner]) => key !== 'recentDeliveries' || inner.length > 0,
  )
  return Object.fromEntries(known.map(([key, inner]) => [key, plain(inner)]))
}

/** Our broker serves the request by passing it on to a node that gives the recorded response. */
async function relay(name: CallName, { request, response }: Exchange): Promise<Exchange> {
  const served = Promise.withResolvers<[AnyMethod, (call: object, done: Done) => void]>()
  let sent = ''
  const client = {
    makeUnaryRequest(
      ...args: [
        string,
        AnyMethod['requestSerialize'],
        AnyMethod['responseDeserialize'],
        unknown,
        object,
        Done,
      ]
    ) {
      const [, serialize, deserialize, message, , done] = args
      sent = serialize(message).toString('hex')
      queueMicrotask(() => done(null, deserialize(Buffer.from(response, 'hex'))))
    },
  }
  const add = (...[{ method }, handlers]: [{ method: AnyMethod }, { method: never }]) =>
    served.resolve([method, handlers.method])
  const broker = new BrokerCalls({
    nodeId: 1,
    clients: { of: () => client },
    server: { add },
  } as never)
  if (name === 'writeMarkers')
    writeMarkersCall.serve(broker, (one) => writeMarkersCall.call(broker, 2, one))
  else if (name === 'addPartitions')
    addPartitionsCall.serve(broker, (one) => addPartitionsCall.call(broker, 2, one))
  else broker.serve(name, (one) => broker.call(2, name, one))
  const [method, handle] = await served.promise
  const decoded = method.requestDeserialize(Buffer.from(request, 'hex'))
  const reply = await new Promise((resolve, reject) =>
    handle({ request: decoded }, (error, message) => (error ? reject(error) : resolve(message))),
  )
  const bytes = method.responseSerialize(reply)
  const fields = plain([decoded, method.responseDeserialize(bytes)]) as object
  return { request: sent, response: bytes.toString('hex'), fields }
}

const names = Object.keys(unaryCalls) as CallName[]

it.each(names.filter((name) => unaryCalls[name].path in released.unary))(
  '%s reads the bytes of that release as it does, and writes the same',
  async (name) => {
    for (const exchange of released.unary[unaryCalls[name].path] ?? []) {
      expect(await relay(name, exchange)).toEqual(exchange)
    }
  },
)
