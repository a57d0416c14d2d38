// Who may use RocketMQ's protocol, and how much: log-ins, ACLs, quotas and the audit log.

import { once } from 'node:events'
import { type RequestName, requestCodes } from '@samsa/proto/rocketmq/codes'
import type { Fields } from '@samsa/proto/rocketmq/command'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { KafkaClient } from '../../../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import { first } from '../../../../support/rocketmq/messages.ts'
import {
  type Keys,
  locatorIn,
  type Response,
  succeeded,
  WireClient,
} from '../../../../support/rocketmq/wire-client.ts'
import { logInByScram } from '../../../../support/scram-client.ts'

const logged: object[] = []
const clients: WireClient[] = []
let node: TestNode
/** Anonymous, and a super user. */
let root: WireClient

const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
const inAuditLog = (event: object) => expect(logged).toContainEqual(expect.objectContaining(event))
const keysOf = (name: string) => ({ accessKey: name, secretKey: `secret of ${name}` })
const route = (client: WireClient) => client.request('GET_ROUTEINFO_BY_TOPIC', { topic: 'TBW102' })
const soon = { timeout: 30_000 }

async function connect(keys?: Keys, listener = 'KEYS'): Promise<WireClient> {
  const client = await WireClient.connect(node.portOf(listener), keys)
  clients.push(client)
  return client
}

/** A right is written as `Write topic orders`. */
function acl(verb: 'add' | 'remove --yes', name: string, right: string): Promise<string> {
  return samsa(`acl ${verb} --principal User:${name} --operation ${right.replace(' ', ' --')}`)
}

/** A connection of a new user with these rights. */
async function user(name: string, ...rights: string[]): Promise<WireClient> {
  await samsa(`user add ${name} --access-key`, keysOf(name).secretKey)
  for (const right of rights) await acl('add', name, right)
  return await connect(keysOf(name))
}

/** The right that a refusal asks for, in the form of `acl`. */
function missingIn({ code, remark }: Response): string {
  const [, operation = '', type = '', name] = /allows (\w+) on the (\w+) (.*)$/.exec(remark) ?? []
  expect([code, name], remark).toEqual(['NO_PERMISSION', expect.any(String)])
  return `${operation[0]}${operation.slice(1).toLowerCase()} ${type.toLowerCase()} ${name}`
}

beforeAll(async () => {
  const names = ['PLAINTEXT', 'OPEN', 'KEYS', 'SCRAM']
  const security = 'PLAINTEXT:PLAINTEXT,OPEN:PLAINTEXT,KEYS:SASL_PLAINTEXT,SCRAM:SASL_PLAINTEXT'
  node = await startTestNode(
    [
      `listeners=${names.map((name) => `${name}://127.0.0.1:0`).join()}`,
      `listener.security.protocol.map=${security}`,
      'samsa.listener.protocol.map=OPEN:rocketmq,KEYS:rocketmq',
      'listener.name.scram.sasl.enabled.mechanisms=SCRAM-SHA-256',
      'listener.name.keys.plain.sasl.jaas.config=a.PlainLoginModule required user_pat="listed";',
      'delegation.token.secret.key=a secret of all nodes',
      'connection.failed.authentication.delay.ms=1',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
      'samsa.audit.events=log-in,failed-log-in,denied,change',
      'samsa.rocketmq.delay.levels=0s',
      'samsa.rocketmq.recall.enable=true',
      'share.coordinator.state.topic.num.partitions=1',
    ],
    { logger: { info: (line) => void logged.push(line), warn: (line) => void logged.push(line) } },
  )
  root = await connect(undefined, 'OPEN')
  for (const topic of ['orders', 'secrets']) succeeded(await root.send(topic, `first of ${topic}`))
})

afterAll(async () => {
  for (const client of clients) client.close()
  await node?.close()
})

describe('a listener with SASL', () => {
  it('takes the keys of a stored user, and of one in sasl.jaas.config', async () => {
    succeeded(await route(await user('ann')))
    succeeded(await route(await connect({ accessKey: 'pat', secretKey: 'listed' })))
    for (const principal of ['User:ann', 'User:pat']) {
      inAuditLog({ event: 'log-in', principal, listener: 'KEYS', mechanism: 'AccessKey' })
    }
  })

  it('refuses all other keys alike, and tells only the audit log why', async () => {
    await user('bob')
    await samsa('user add scram-only', 'password')
    for (const [accessKey = '', secretKey = ''] of [
      ['bob', 'wrong'],
      ['bob', ''],
      ['nobody', ''],
      ['scram-only', 'password'],
      ['scram-only', ''],
    ]) {
      expect(await route(await connect({ accessKey, secretKey }))).toMatchObject({
        code: 'NO_PERMISSION',
        remark: 'wrong access key or secret key',
      })
      inAuditLog({ event: 'failed-log-in', principal: `User:${accessKey}`, listener: 'KEYS' })
    }
    inAuditLog({ principal: 'User:scram-only', reason: expect.stringContaining('--access-key') })
  })

  it('serves no request without an access key', async () => {
    const stranger = await connect()
    for (const code of [...Object.values(requestCodes), 31_999]) {
      expect((await stranger.request(code)).remark).toBe('the request has no access key')
    }
  })

  it('checks the signature of every request, over its fields and its body', async () => {
    const client = await user('cat', 'Write topic signed', 'Create topic signed')
    succeeded(await client.send('signed', 'amount=1', { to: 'cat' }))
    const write = client.socket.write.bind(client.socket)
    for (const [signed, sent] of [
      ['amount=1', 'amount=9'],
      ['for-cat', 'for-eve'],
    ] as const) {
      client.socket.write = (frame: Buffer) =>
        write(Buffer.from(frame.toString('latin1').replace(signed, sent), 'latin1'))
      expect((await client.send('signed', 'amount=1', { to: 'for-cat' })).code).toBe(
        'NO_PERMISSION',
      )
    }
    expect((await root.pull('signed', 0)).messages).toHaveLength(1)
  })

  it.each([
    ['is removed', 'user remove NAME --yes'],
    ['gets another secret key', 'user add NAME --access-key'],
    ['gets a password for SCRAM alone', 'user add NAME'],
  ])('closes the connections of a user who %s, who leaves its group', async (_, command) => {
    const name = `leaver-${clients.length}`
    const client = await user(name, `Read group ${name}`)
    succeeded(await client.heartbeat('leaver', name, { orders: '*' }))
    const closed = once(client.socket, 'close')
    await samsa(command.replace('NAME', name), 'another secret')
    await closed
    const members = () => root.request('GET_CONSUMER_LIST_BY_GROUP', { consumerGroup: name })
    await expect.poll(async () => (await members()).code, soon).toBe('SYSTEM_ERROR')
    expect((await route(await connect(keysOf(name)))).code).toBe('NO_PERMISSION')
  })

  it('keeps the connections of a user whose secret key is set to what it was', async () => {
    const client = await user('dan')
    succeeded(await route(client))
    await user('dan')
    succeeded(await route(client))
  })

  it("takes a delegation token with its owner's rights, until it expires", async () => {
    await user('dora', 'Describe topic orders')
    const kafka = await KafkaClient.connect({ port: node.portOf('SCRAM') })
    await logInByScram(kafka, { name: 'dora', password: keysOf('dora').secretKey })
    const byToken = async (maxLifetimeMs: number) => {
      const request = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [] }
      const token = await kafka.send('createDelegationToken', 3, { ...request, maxLifetimeMs })
      return { accessKey: token.tokenId, secretKey: Buffer.from(token.hmac).toString('base64') }
    }
    const lasting = await connect(await byToken(-1))
    await lasting.call('GET_MAX_OFFSET', { topic: 'orders', queueId: 0 })
    expect((await lasting.send('orders', 'no')).remark).toContain('User:dora needs')

    const brief = await byToken(2_000)
    const client = await connect(brief)
    const closed = once(client.socket, 'close')
    // On a slow machine it has expired already, and the connection ends for lack of a log-in.
    await route(client)
    await closed
    expect((await route(await connect(brief))).code).toBe('NO_PERMISSION')
    await kafka.close()
    await Promise.all([once(lasting.socket, 'close'), samsa('user remove dora --yes')])
  })
})

describe('ACLs', () => {
  const queue = { topic: 'orders', queueId: 0 }
  const inGroup = { ...queue, consumerGroup: 'shop' }
  const locks = { consumerGroup: 'shop', clientId: 'one', mqSet: [{ ...queue, brokerName: 'a' }] }
  const pulled = { ...inGroup, queueOffset: 0, maxMsgNums: 1, sysFlag: 4, subscription: '*' }
  const sent = { a: 'producers', b: 'orders', e: 0, g: 1 }
  const [describes, writes] = [['Describe topic orders'], ['Write topic orders']]
  const reads = ['Read group shop', 'Read topic orders']
  type Ask = (client: WireClient) => Promise<Response>
  const plain = (name: RequestName, rights: string[], fields: Fields, body: object | string = '') =>
    [name, rights, (client) => client.request(name, fields, body)] satisfies [string, string[], Ask]

  const sendBack: Ask = async (client) => {
    const offset = locatorIn(await root.send('orders', 'again'))
    return client.request('CONSUMER_SEND_MSG_BACK', { group: 'shop', offset })
  }
  const commit: Ask = async (client) => {
    const half = await root.send('orders', 'half', { TRAN_MSG: 'true' })
    const fields = { commitLogOffset: locatorIn(half), msgId: half.fields.transactionId }
    return client.request('END_TRANSACTION', { ...fields, commitOrRollback: 8 })
  }
  const recall: Ask = async (client) => {
    const { recallHandle } = (await root.send('orders', 'later', { TIMER_DELAY_SEC: '600' })).fields
    return client.request('RECALL_MESSAGE', { topic: 'orders', recallHandle })
  }
  const batch = Buffer.from([0, 0, 0, 23, ...Buffer.alloc(15), 1, 120, 0, 0])

  it.each<[string, string[], Ask]>([
    plain('GET_ROUTEINFO_BY_TOPIC', describes, queue),
    plain('GET_MIN_OFFSET', describes, queue),
    plain('GET_MAX_OFFSET', describes, queue),
    plain('SEARCH_OFFSET_BY_TIMESTAMP', describes, { ...queue, timestamp: 0 }),
    ['SEND_MESSAGE', writes, (client) => client.send('orders', 'one')],
    plain('SEND_MESSAGE_V2', writes, sent, 'one'),
    plain('SEND_BATCH_MESSAGE', writes, sent, batch),
    ['END_TRANSACTION', writes, commit],
    ['RECALL_MESSAGE', writes, recall],
    ['HEART_BEAT', ['Read group shop'], (client) => client.heartbeat('one', 'shop', {})],
    plain('GET_CONSUMER_LIST_BY_GROUP', ['Describe group shop'], inGroup),
    plain('PULL_MESSAGE', reads, pulled),
    plain('LITE_PULL_MESSAGE', reads, pulled),
    ['CONSUMER_SEND_MSG_BACK', reads, sendBack],
    plain('QUERY_CONSUMER_OFFSET', ['Describe group shop', ...describes], inGroup),
    plain('UPDATE_CONSUMER_OFFSET', reads, { ...inGroup, commitOffset: 1 }),
    plain('LOCK_BATCH_MQ', reads, {}, locks),
    plain('UNLOCK_BATCH_MQ', reads, {}, locks),
  ])('%s needs %j, and nothing more', async (request, rights, ask) => {
    succeeded(await root.heartbeat('root', 'shop', {}))
    const name = request.toLowerCase()
    const client = await user(name)
    for (const right of rights) {
      expect(missingIn(await ask(client))).toBe(right)
      await acl('add', name, right)
    }
    succeeded(await ask(client))
    inAuditLog({ event: 'denied', principal: `User:${name}`, api: `rocketmq.${request}` })
  })

  it('does not tell a user without rights whether a topic exists', async () => {
    const client = await user('eve')
    for (const topic of ['secrets', 'missing', 'RMQ_SYS_TRACE_TOPIC']) {
      const asked = await client.request('GET_ROUTEINFO_BY_TOPIC', { topic })
      expect(missingIn(asked)).toBe(`Describe topic ${topic}`)
    }
  })

  it('names a topic of a namespace as the cluster does, and its group as RocketMQ does', async () => {
    const client = await user('fay')
    const pull = () => client.pull('eu%orders', 0, { consumerGroup: 'eu%shop' })
    expect(missingIn(await pull())).toBe('Read group eu%shop')
    await acl('add', 'fay', 'Read group eu%shop')
    expect(missingIn(await pull())).toBe('Read topic eu.orders')
  })

  it('gives nothing to a waiting pull whose right has gone', async () => {
    succeeded(await root.send('revoked', 'first'))
    const client = await user('gus', 'Read group group', 'Read topic revoked')
    const waiting = client.pull('revoked', 1, { suspendTimeoutMillis: 60_000 })
    await route(client)
    await acl('remove --yes', 'gus', 'Read topic revoked')
    succeeded(await root.send('revoked', 'second'))
    expect(missingIn(await waiting)).toBe('Read topic revoked')
  })

  it('keeps a client out of a group that it may not read, but not out of its others', async () => {
    const client = await user('hal', 'Read group own')
    const consumerDataSet = [{ groupName: 'own' }, { groupName: 'foreign' }]
    const beat = await client.request('HEART_BEAT', {}, { clientID: 'hal', consumerDataSet })
    expect(missingIn(beat)).toBe('Read group foreign')
    const members = (consumerGroup: string) =>
      root.request('GET_CONSUMER_LIST_BY_GROUP', { consumerGroup })
    expect(String((await members('own')).body)).toContain('hal')
    expect((await members('foreign')).code).toBe('SYSTEM_ERROR')
  })

  it('creates a topic only for a user with Create, and records that', async () => {
    const client = await user('ida', 'Write topic *')
    expect(missingIn(await client.send('fresh', 'one'))).toBe('Create topic fresh')
    expect(await samsa('topic list')).not.toContain('fresh')
    await acl('add', 'ida', 'Create topic fresh')
    succeeded(await client.send('fresh', 'one'))
    inAuditLog({ event: 'change', principal: 'User:ida', resource: 'TOPIC:fresh' })
    expect(missingIn(await client.send('fresher', 'one'))).toBe('Create topic fresher')
    await acl('add', 'ida', 'Create on-cluster')
    succeeded(await client.send('fresher', 'one'))
  })

  it('lets nobody write to an internal topic', async () => {
    for (const topic of ['__consumer_offsets', '__rocketmq_checks']) {
      expect((await root.send(topic, 'forged')).remark).toContain('only brokers write')
    }
  })
})

describe('retries and dead letters', () => {
  async function sendBack(client: WireClient, topic: string, fields: Fields): Promise<Response> {
    const offset = locatorIn(await root.send(topic, `failed in ${topic}`))
    return client.request('CONSUMER_SEND_MSG_BACK', { offset, originTopic: 'orders', ...fields })
  }

  it('come with the right to the group, but the dead letters are a topic of their own', async () => {
    const client = await user('jo', 'Read group jo', 'Read topic orders')
    const inGroup = { consumerGroup: 'jo' }
    await client.call('GET_ROUTEINFO_BY_TOPIC', { topic: '%RETRY%jo' })
    succeeded(await sendBack(client, 'orders', { group: 'jo' }))
    succeeded(await client.send('%RETRY%jo', 'own copy', { RETRY_TOPIC: 'orders' }))
    const retried = await client.messages('%RETRY%jo', 2, inGroup)
    expect(retried.map(({ text }) => text).sort()).toEqual(['failed in orders', 'own copy'])

    succeeded(await sendBack(client, 'orders', { group: 'jo', delayLevel: -1 }))
    expect(missingIn(await client.pull('%DLQ%jo', 0, inGroup))).toBe('Read topic rocketmq.dlq.jo')
    expect(missingIn(await client.send('%DLQ%jo', 'x'))).toBe('Write topic rocketmq.dlq.jo')
    await acl('add', 'jo', 'Read topic rocketmq.dlq.jo')
    expect(await client.messages('%DLQ%jo', 1, inGroup)).toHaveLength(1)
  })

  it('are closed to the members of other groups', async () => {
    const client = await user('kim', 'Read group group', 'Read topic orders')
    succeeded(await sendBack(root, 'orders', { group: 'other' }))
    const { locator: offset } = first(await root.messages('%RETRY%other', 1))
    for (const response of [
      await client.pull('%RETRY%other', 0),
      await client.send('%RETRY%other', 'forged'),
      await sendBack(client, 'orders', { group: 'other' }),
      await client.request('CONSUMER_SEND_MSG_BACK', { group: 'group', offset }),
    ]) {
      expect(missingIn(response)).toBe('Read group other')
    }
    const byOwnName = await client.pull('rocketmq.retry.other', 0)
    expect(missingIn(byOwnName)).toBe('Read topic rocketmq.retry.other')
  })

  it('open no message of a topic that the member may not read', async () => {
    const client = await user('lou', 'Read group lou', 'Read topic orders')
    const needed = 'Read topic secrets'
    expect(missingIn(await sendBack(client, 'secrets', { group: 'lou' }))).toBe(needed)
    succeeded(await sendBack(root, 'secrets', { group: 'lou' }))
    const { locator: offset, offset: at } = first(await root.messages('%RETRY%lou', 1))
    const inGroup = { consumerGroup: 'lou' }
    succeeded(await sendBack(client, 'orders', { group: 'lou' }))
    await root.messages('%RETRY%lou', 2)
    expect(await client.pull('%RETRY%lou', at, inGroup)).toMatchObject({
      code: 'PULL_RETRY_IMMEDIATELY',
    })
    const later = await client.pull('%RETRY%lou', at + 1, inGroup)
    expect(String(later.body)).toContain('failed in orders')
    expect(String(later.body)).not.toContain('secrets')
    // The refused one waits behind the others, and has lost no attempt.
    const [, , again] = await root.messages('%RETRY%lou', 3)
    expect(again).toMatchObject({ text: 'failed in secrets', reconsumeTimes: 1 })
    const toDeadLetters = { group: 'lou', offset, delayLevel: -1 }
    expect(missingIn(await client.request('CONSUMER_SEND_MSG_BACK', toDeadLetters))).toBe(needed)
  })
})

it('sends the checks of a transactional message only to producers who may write its topic', async () => {
  succeeded(await root.send('payments', 'first'))
  const quickly = '-c delivery.questions.first.ms=1000 -c delivery.questions.interval.ms=1000'
  await samsa(`topic alter ${quickly} payments`)
  const reader = await user('max', 'Read topic payments', 'Write topic orders')
  const producer = { clientID: 'one', producerDataSet: [{ groupName: 'payers' }] }
  await reader.call('HEART_BEAT', {}, producer)
  const sender = await user('ned', 'Write topic payments')
  const half = await sender.send('payments', 'half', { TRAN_MSG: 'true', PGROUP: 'payers' })
  await sender.call('UNREGISTER_CLIENT', { producerGroup: 'payers' })

  const metrics = async () => (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
  await expect.poll(metrics, soon).toMatch(/checks_total\{result="no_producer"\} [1-9]/)
  await sender.call('HEART_BEAT', {}, producer)
  const check = await sender.next('CHECK_TRANSACTION_STATE')
  expect(check.fields.get('msgId')).toBe(half.fields.transactionId)
  await route(reader)
  expect(reader.received).toEqual([])
})

describe('quotas', () => {
  const large = 'x'.repeat(30_000)

  /** Whether the request is unanswered after many later ones of another user. */
  async function isHeldUp(request: Promise<Response>): Promise<boolean> {
    // A new connection waits at most 5 s, which a slow machine may need for the others.
    const untilMs = performance.now() + 4_000
    let isAnswered = false
    // The connection may be closed under it.
    request.then(
      () => (isAnswered = performance.now() < untilMs),
      () => undefined,
    )
    for (let count = 0; count < 20; count++) succeeded(await root.send('orders', 'meanwhile'))
    return !isAnswered
  }

  async function limited(name: string, quota: string, ...rights: string[]): Promise<WireClient> {
    await samsa(`quota set --user ${name} ${quota}`)
    return await user(name, ...rights)
  }

  it.each([
    ['body', large, {}],
    ['properties', 'small', { large }],
  ])('hold up a producer for its %s, also on a new connection', async (name, body, properties) => {
    const client = await limited(name, 'producer_byte_rate=100', 'Write topic orders')
    succeeded(await client.send('orders', body, properties))
    expect(await isHeldUp(client.send('orders', 'next'))).toBe(true)
    expect(await isHeldUp((await connect(keysOf(name))).send('orders', 'next'))).toBe(true)
  })

  it('store nothing beyond the quota for a producer that leaves instead of waiting', async () => {
    succeeded(await root.send('hasty', 'first'))
    const client = await limited('hasty', 'producer_byte_rate=100', 'Write topic hasty')
    succeeded(await client.send('hasty', large))
    const sending = client.send('hasty', 'beyond')
    expect(await isHeldUp(sending)).toBe(true)
    client.close()
    await isHeldUp(sending)
    succeeded(await root.send('hasty', 'last'))
    const stored = await root.messages('hasty', 3)
    expect(stored.map(({ text }) => text.slice(0, 6))).toEqual(['first', 'xxxxxx', 'last'])
  })

  it('hold up a consumer, and let it go on when its debt is paid', async () => {
    for (const body of [large, 'next']) succeeded(await root.send('heavy', body))
    const rights = ['Read group group', 'Read topic heavy']
    const slow = await limited('slow', 'consumer_byte_rate=100', ...rights)
    succeeded(await slow.pull('heavy', 0, { maxMsgNums: 1 }))
    expect(await isHeldUp(slow.pull('heavy', 1, { suspendTimeoutMillis: 60_000 }))).toBe(true)

    const brisk = await limited('brisk', 'consumer_byte_rate=20000', ...rights)
    expect(await brisk.messages('heavy', 2, { maxMsgNums: 1 })).toHaveLength(2)
  })

  it('count a message that is sent back as produced', async () => {
    const rights = ['Read group back', 'Read topic orders']
    const client = await limited('back', 'producer_byte_rate=100', ...rights)
    const fields = { group: 'back', offset: locatorIn(await root.send('orders', large)) }
    await client.call('CONSUMER_SEND_MSG_BACK', fields)
    expect(await isHeldUp(client.request('CONSUMER_SEND_MSG_BACK', fields))).toBe(true)
  })

  it('hold up a user whose requests take too much time', async () => {
    const client = await limited('busy', 'request_percentage=0.0001')
    const producerDataSet = Array.from({ length: 20_000 }, () => ({ groupName: 'busy' }))
    await client.call('HEART_BEAT', {}, { clientID: 'busy', producerDataSet })
    expect(await isHeldUp(route(client))).toBe(true)
  })
})

it('has logged no secret key', () => {
  expect(JSON.stringify(logged)).not.toMatch(/secret of|another secret/)
})
