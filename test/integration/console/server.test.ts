// The console's routes against a real node, without a browser: streams groups, held messages,
// transactions, quotas of addresses, purges, and the audit log of the changes.

import { lateRecordsMax } from '@samsa/console/limits'
import { listen, type RunningConsole } from '@samsa/console/listen'
import type {
  Access,
  CheckedConfigs,
  GroupView,
  HeldView,
  Overview,
  PurgePreview,
  RecordPage,
  Session,
  TopicView,
  WholeRecord,
} from '@samsa/console/model'
import { Console } from '@samsa/console/server'
import { noSecurity } from '@samsa/kafka-client/security'
import { Kafka } from 'kafkajs'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { streamsJoin } from '../../support/rights/world.ts'
import { TransactionalClient } from '../../support/transactional-client.ts'

const host = '127.0.0.1'
const onError = vi.fn()
const audit: Record<string, unknown>[] = []
const patience = { timeout: 20_000 }
let node: TestNode
let running: RunningConsole

async function start(isReadOnly: boolean): Promise<RunningConsole> {
  const options = {
    bootstrap: [{ host, port: node.port }],
    requestTimeoutMs: 30_000,
    signal: new AbortController().signal,
    security: noSecurity,
    mechanism: null,
    isReadOnly,
    registry: null,
    names: new Set<string>(),
    isSecure: false,
    onError,
    onAudit: (line: string) => audit.push(JSON.parse(line)),
  }
  return await listen({ host, port: 0 }, async () => new Console(options))
}

beforeAll(async () => {
  node = await startTestNode()
  running = await start(false)
})
afterEach(() => expect(onError).not.toHaveBeenCalled())
afterAll(async () => {
  await running.close()
  await node.close()
})

async function read<T>(path: string, { port } = running): Promise<T> {
  return (await (await fetch(`http://${host}:${port}/api${path}`)).json()) as T
}

/** Posts with the session's token. */
async function send(path: string, body: object, to = running): Promise<Response> {
  const { token } = await read<Session>('/session', to)
  return await fetch(`http://${host}:${to.port}/api${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'x-samsa-token': token },
    body: JSON.stringify(body),
  })
}

/** Returns the HTTP status. */
async function post(path: string, body: object, to = running): Promise<number> {
  const response = await send(path, body, to)
  await response.arrayBuffer()
  return response.status
}

async function create(name: string, partitions = 1, configs: object[] = []): Promise<void> {
  expect(await post('/topics', { name, partitions, replicationFactor: 1, configs })).toBe(200)
}

const record = { key: null, value: 'a', headers: [], partition: 0 }

it("shows a streams group's assignment, and resets its offsets only once it is empty", async () => {
  await create('wide', 2)
  await create('narrow')
  await post('/topics/wide/records', record)
  const client = await node.connect()
  const join = streamsJoin('counting', 'wide')
  join.topology.subtopologies[0]?.sourceTopics.push('narrow')
  await client.send('findCoordinator', 4, { keyType: 0, coordinatorKeys: ['counting'] })
  const readers = async () => {
    await client.send('streamsGroupHeartbeat', 0, join)
    const { partitions = [] } = await read<Partial<GroupView>>('/groups/counting')
    return partitions.map(({ topic, partition, memberId }) => `${topic}-${partition} ${memberId}`)
  }
  await expect
    .poll(readers, patience)
    .toEqual(['narrow-0 member', 'wide-0 member', 'wide-1 member'])
  const moves = [{ topic: 'wide', partition: 0, to: 1 }]
  expect(await post('/groups/counting/offsets', { moves })).toBe(409)

  const leave = { groupId: 'counting', memberId: 'member', memberEpoch: -1 }
  await client.send('streamsGroupHeartbeat', 0, { ...leave, endpointInformationEpoch: 0 })
  expect(await post('/groups/counting/offsets', { moves })).toBe(200)
  expect(await read('/groups/counting')).toMatchObject({
    type: 'streams',
    members: [],
    partitions: [
      { topic: 'wide', partition: 0, committed: 1, lag: 0 },
      { partition: 1, committed: null, lag: 0 },
    ],
  })
})

it('lists held messages, and cancels them by delay id', async () => {
  await create('due')
  await create('later', 2, [{ name: 'delivery.target', value: 'due' }])
  for (const [index, name] of ['stays', 'goes', 'goes'].entries()) {
    const headers = [
      { key: 'x-delay-id', value: name },
      { key: 'x-delay-ms', value: String((index + 1) * 3_600_000) },
    ]
    const sent = { ...record, key: `key-${index}`, headers, partition: index % 2 }
    expect(await post('/topics/later/records', sent)).toBe(200)
  }
  const held = async (query = '') => {
    const { records } = await read<HeldView>(`/topics/later/held${query}`)
    return records.map(({ name, key }) => `${name} ${key}`)
  }
  await expect.poll(() => held(), patience).toEqual(['stays key-0', 'goes key-1', 'goes key-2'])
  expect(await held('?name=stays')).toEqual(['stays key-0'])
  expect(await post('/topics/later/held/cancel', { name: 'goes' })).toBe(200)
  expect(await held()).toEqual(['stays key-0'])
  expect(await post('/topics/later/held/cancel', { name: 'goes' })).toBe(404)
  expect(await read('/topics/due/held')).toEqual({ count: null, records: [], unread: [] })
})

it('sets and lists the quota of an address', async () => {
  const entity = [{ type: 'ip', name: '192.0.2.7' }]
  const values = [{ name: 'connection_creation_rate', value: 5 }]
  expect(await post('/quotas', { entity, values })).toBe(200)
  const quotas = async () => (await read<Access>('/access')).quotas
  await expect.poll(quotas, patience).toEqual([{ entity, values: { connection_creation_rate: 5 } }])
})

it('sends bytes, an empty key and a header without a value as they are given', async () => {
  await create('copies')
  const headers = [{ key: 'none', value: null }]
  await post('/topics/copies/records', { ...record, key: '', value: { base64: 'AP8=' }, headers })
  expect(await read<WholeRecord>('/topics/copies/record?partition=0&offset=0')).toMatchObject({
    key: { bytes: 0 },
    value: { base64: 'AP8=' },
    headers,
  })
})

it('audits each successful or failed change once, and no validation request', async () => {
  audit.length = 0
  const topic = { name: 'logged', partitions: 1, replicationFactor: 1, configs: [] }
  await post('/topics', topic)
  await post('/topics', topic)
  await post('/configs/topic/logged/check', { changes: [{ name: 'retention.ms', value: '1' }] })
  const readOnly = await start(true)
  await post('/topics/logged/records', record, readOnly)
  await readOnly.close()
  expect(audit).toMatchObject([
    { host, action: 'create-topic', details: topic, outcome: 'done' },
    { action: 'create-topic', outcome: 'failed', status: 409, error: 'TOPIC_ALREADY_EXISTS' },
    { action: 'send-record', details: { topic: 'logged' }, outcome: 'failed', status: 403 },
  ])
})

it('marks records of aborted and open transactions, also far from their markers', async () => {
  await create('paid')
  const client = await node.connect()
  const producer = new TransactionalClient('payer', { connect: async () => client }, client)
  await producer.init()
  // Two of them fill a fetch, so that the marker of the first comes in the next one.
  const large = 'x'.repeat(600_000)
  for (const end of ['abort', 'commit'] as const) {
    for (const value of [large, large])
      expect(await producer.produce('paid', 0, value)).toBe('NONE')
    expect(await producer[end]()).toBe('NONE')
  }
  expect(await producer.produce('paid', 0, 'last')).toBe('NONE')
  const marks = async (query: string) => {
    const { records } = await read<RecordPage>(`/topics/paid/records?${query}`)
    return records.map(({ transaction }) => transaction)
  }
  expect(await marks('from=oldest')).toEqual(['aborted', 'aborted', null, null, 'open'])
  expect(await marks('from=newest')).toEqual(['open', null, null, 'aborted', 'aborted'])
  expect(await marks('isolation=read_committed')).toEqual([null, null])
  expect(await read('/topics/paid/record?partition=0&offset=0')).toMatchObject({
    transaction: 'aborted',
  })
})

it('keeps a partition that was unreadable out of a list, and reads a new one from its start', async () => {
  await create('late', 3)
  for (const partition of [0, 1, 2]) await post('/topics/late/records', { ...record, partition })
  expect(await read('/topics/late/records?cursor=0:1,1:-&back=0')).toMatchObject({
    records: [{ partition: 2, offset: 0 }],
    unread: [{ partition: 1, reason: 'back' }],
    cursor: expect.stringContaining('1:-'),
  })
})

it('refuses a download that would lack a record of the list', async () => {
  await create('short')
  await post('/topics/short/records', record)
  const places = [0, 1].map((offset) => ({ partition: 0, offset }))
  expect(await post('/topics/short/lines', { places: places.slice(0, 1) })).toBe(200)
  expect(await post('/topics/short/lines', { places })).toBe(409)
})

it('purges up to its preview, in the topic that was previewed, once that is named', async () => {
  await create('purged', 2)
  const path = '/topics/purged/purge'
  const add = (partition: number) => post('/topics/purged/records', { ...record, partition })
  const starts = async () => {
    return (await read<TopicView>('/topics/purged')).partitions.map(({ start }) => start)
  }
  for (const partition of [0, 0, 1]) await add(partition)
  const response = await send(`${path}/preview`, { before: 'latest', partition: 0 })
  const previewed = (await response.json()) as PurgePreview
  expect(previewed.moves).toEqual([{ topic: 'purged', partition: 0, from: 0, to: 2 }])
  await add(0)
  const confirmed = { ...previewed, confirm: 'purged' }
  expect(await post(path, previewed)).toBe(400)
  expect(await post(path, { ...confirmed, topicId: 'another' })).toBe(409)
  expect(await post(path, { ...confirmed, moves: [{ partition: 0, to: -1 }] })).toBe(400)
  expect(await starts()).toEqual([0, 0])
  expect(await post(path, confirmed)).toBe(200)
  expect(await starts()).toEqual([2, 0])
  const details = { topic: 'purged', moves: [{ partition: 0, to: 2 }] }
  expect(audit.at(-1)).toMatchObject({ action: 'purge-topic', details, outcome: 'done' })
})

it('purges delayed messages too, and refuses compacted and internal topics', async () => {
  await create('waiting', 1, [{ name: 'queue.enable', value: 'true' }])
  const headers = [{ key: 'x-delay-ms', value: '3600000' }]
  await post('/topics/waiting/records', { ...record, headers })
  const held = async () => (await read<HeldView>('/topics/waiting/held')).count
  await expect.poll(held, patience).toBe(1)
  const preview = async (topic: string) => {
    return (await (
      await send(`/topics/${topic}/purge/preview`, { before: 'latest' })
    ).json()) as object
  }
  const confirmed = { ...(await preview('waiting')), confirm: 'waiting' }
  expect(await post('/topics/waiting/purge', confirmed)).toBe(200)
  await expect.poll(held, patience).toBe(0)
  await create('compacted', 1, [{ name: 'cleanup.policy', value: 'compact' }])
  expect(await preview('compacted')).toEqual({ error: expect.stringContaining('cleanup.policy') })
  await (await node.connect()).send('findCoordinator', 4, { keyType: 0, coordinatorKeys: ['any'] })
  await expect
    .poll(() => preview('__consumer_offsets'), patience)
    .toEqual({ error: 'an internal topic cannot be purged' })
})

it('refuses replicas on too few or unknown brokers, and a plan that is out of date', async () => {
  await create('placed')
  const path = '/topics/placed/reassignments'
  expect(await post(`${path}/preview`, { replicationFactor: 2, brokers: [1, 1] })).toBe(400)
  expect(await post(`${path}/preview`, { replicationFactor: 1, brokers: [77] })).toBe(409)
  const response = await send(path, { moves: [{ partition: 0, from: [77], to: [1] }] })
  expect(await response.text()).toContain('changed since the preview')
  const details = { topic: 'placed', moves: [{ partition: 0, to: [1] }] }
  expect(audit.at(-1)).toMatchObject({ action: 'change-replicas', details, outcome: 'failed' })
})

const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })

it('says how many messages a lower retention, or compaction, deletes', async () => {
  const old = { key: 'a', value: 'old', timestamp: Date.now() - 5 * 86_400_000 }
  const fresh = ['a', 'b', 'b', 'c'].map((key) => ({ key, value: 'new' }))
  await samsa('produce ledger --format json', JSON.stringify([old, ...fresh]))
  await samsa('produce distinct --key-separator :', 'a:1\nb:2\n')
  const warnings = async (topic: string, name: string, value: string) => {
    const response = await send(`/configs/topic/${topic}/check`, { changes: [{ name, value }] })
    return ((await response.json()) as CheckedConfigs).warnings.join()
  }
  expect(await warnings('ledger', 'retention.ms', '4d')).toContain('up to 1 of the 5 records')
  expect(await warnings('ledger', 'retention.ms', '6d')).toBe('')
  expect(await warnings('ledger', 'cleanup.policy', 'compact')).toContain(': 2 of its 5 records')
  expect(await warnings('distinct', 'cleanup.policy', 'compact')).toBe('')
})

it('resets all partitions of the topics of a group, also those without a commit', async () => {
  await samsa('topic create slow -p 3')
  await samsa('group reset slow --topic slow --partitions 1 --to latest')
  const moves = await (await send('/groups/slow/moves', { to: 'earliest', topic: '' })).json()
  expect(moves).toMatchObject([null, 0, null].map((from, partition) => ({ partition, from })))
})

it('says how many finished jobs run again without the group of their queue', async () => {
  await samsa('topic create chores -c queue.enable=true -c queue.groups=chores.queue')
  await samsa('produce chores', 'a\nb\nc\n')
  await samsa('consume chores --share --group chores.queue --max-messages 3')
  await samsa('produce chores', 'd\n')
  await expect
    .poll(() => read('/groups/chores.queue/deletion'), patience)
    .toEqual([expect.stringContaining('get 3 finished records of topic chores again')])
})

it.each([
  ['ann ', 'sales', "the user 'ann ' has a space at an end (U+0020)"],
  ['User: ann', 'sales', "the user ' ann' has a space at an end"],
  ['ann', 'sales\u00a0', 'has a space at an end (U+00A0)'],
  ['ann', 'sa\u200bles', "the resource 'sales' has an invisible character (U+200B)"],
  ['ann', 'sal*', "no topic can have the name 'sal*'"],
  ['user:ann', 'sales', 'begins with User:'],
])('refuses an ACL for %j on %j, which can never match', async (principal, resourceName, text) => {
  const rule = { host: '*', permission: 'deny', operation: 'Read', patternType: 'literal' }
  const acls = [{ ...rule, principal, resourceType: 'topic', resourceName }]
  expect(await (await send('/acls', { acls })).text()).toContain(text)
  const named = principal.includes(':') ? principal : `User:${principal}`
  const add = ['acl', 'add', '--principal', named, '--topic', resourceName, '--operation', 'Read']
  expect((await runSamsaAt(node.port, add)).stderr).toContain(text)
})

it('refuses a new user or subject with a space at an end', async () => {
  const user = { name: 'ann ', password: 'pw', mechanism: 'SCRAM-SHA-512' }
  expect(await (await send('/users', user)).text()).toContain('a space at an end')
  const register = await runSamsaAt(node.port, ['schema', 'register', 'orders-value ', '-'])
  expect(register.stderr).toContain('a space at an end')
})

it('finds the messages of a time range behind a later one, or says what it has not read', async () => {
  const untilMs = Date.now() - 60_000
  const at = (offsetMs: number) => ({ value: 'v', timestamp: untilMs + offsetMs })
  const later = Array(lateRecordsMax).fill(at(1_000))
  const all = [at(-3_000), at(1_000), at(-1_000), ...later, at(-500)]
  await samsa('produce skewed --format json', JSON.stringify(all))
  const path = `/topics/skewed/records?until=${new Date(untilMs).toISOString()}`
  const found = async (query: string) => {
    const { records, passedOver, scanned } = await read<RecordPage>(path + query)
    expect(scanned).toBeLessThanOrEqual(all.length)
    return [records.map(({ offset }) => offset), passedOver]
  }
  expect(await found('')).toEqual([[2, 0], 3])
  expect(await found('&late=1')).toEqual([[all.length - 1, 2, 0], 0])
})

it('counts no deleted message as lag, and ranks a group that has committed little', async () => {
  await samsa('topic create trimmed -p 2')
  await samsa('produce trimmed -p 0', 'a\n'.repeat(1_100))
  await samsa('produce trimmed -p 1', 'a\n'.repeat(600))
  await samsa('group reset late --topic trimmed --partitions 0 --to 5')
  await samsa('topic trim trimmed:0 --before 1,095')
  expect((await read<GroupView>('/groups/late')).lag).toMatchObject({
    lag: 5,
    deletedUnread: 1_090,
  })
  const described = await runSamsaAt(node.port, ['group', 'describe', 'late'])
  expect(described.stdout).toMatch(/trimmed +0 +5 +1100 +5 /)
  expect(described.stderr).toContain('deleted before the group read them: 1,090 records')
  await expect
    .poll(async () => (await read<Overview>('/overview')).behind, patience)
    .toContainEqual({ groupId: 'late', lag: 5, lagMax: 605, isPartial: true })
})

it('ranks a consumer that hangs on its first message, and has never committed', async () => {
  await samsa('produce stuck', 'a\n'.repeat(600))
  const brokers = [`${host}:${node.port}`]
  const consumer = new Kafka({ brokers, logLevel: 0 }).consumer({ groupId: 'hanging' })
  const hang = Promise.withResolvers<void>()
  onTestFinished(async () => {
    hang.resolve()
    await consumer.disconnect()
  })
  await consumer.subscribe({ topics: ['stuck'], fromBeginning: true })
  await consumer.run({ eachMessage: () => hang.promise })
  await expect
    .poll(async () => (await read<Overview>('/overview')).behind, patience)
    .toContainEqual(expect.objectContaining({ groupId: 'hanging', lagMax: 600 }))
})

it('takes an offset for a reset as the console prints it', async () => {
  await samsa('produce thousands', 'a\n'.repeat(1_100))
  const response = await send('/groups/readers/moves', { to: '1,095', topic: 'thousands' })
  expect(await response.json()).toMatchObject([{ to: 1_095 }])
})

it('redrives all dead letters of a group, and marks them in the list', async () => {
  await samsa('topic create dlq.posts -c errors.deadletterqueue.group.enable=true')
  await samsa('produce posts', 'a\nb\nc\n')
  await samsa(
    'group alter posters --config errors.deadletterqueue.topic.name=dlq.posts --config errors.deadletterqueue.copy.record.enable=true --config share.auto.offset.reset=earliest',
  )
  await samsa('consume posts --share --group posters --ack reject --max-messages 3')
  const rows = async () => (await read<RecordPage>('/topics/dlq.posts/records')).records
  await expect.poll(rows, patience).toHaveLength(3)
  await expect
    .poll(async () => (await read<Overview>('/overview')).dead, patience)
    .toEqual([{ groupId: 'posters', letters: 3 }])
  const response = await send('/topics/dlq.posts/redrive', { group: 'posters', all: true })
  expect(await response.json()).toEqual({ sent: 3, rest: null })
  expect((await rows()).flatMap(({ redriven }) => redriven ?? [])).toEqual([[0, 2]])
})
