// Imports definitions that RabbitMQ 4.2.5 has exported, and tries the rights that result.

import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { getting, managementAt, publication } from '../../../../support/management.ts'
import { startMessagingNode } from '../../../../support/messaging-nodes.ts'
import type { TestNode } from '../../../../support/node.ts'

const file = join(
  import.meta.dirname,
  '../../../../support/admin/vectors/rabbitmq-4.2.5-definitions.json',
)
const importing = ['import', '--rabbitmq', file]

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })

let node: TestNode
beforeAll(async () => {
  node = await startMessagingNode([
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS;User:guest',
  ])
  await samsa('topic', 'create', 'payroll')
})
afterAll(() => node.close())

const samsa = (...args: string[]) => samsaOutput(node.port, args)
const as = (logIn?: string) => managementAt(() => node.portOf('MANAGEMENT'), logIn)
const [admin, alice] = [as(), as('alice:alice-secret')]
const exported = async () => (await admin('GET definitions')).json
const all = { configure: '.*', write: '.*', read: '.*' }

it('does what its plan says, and nothing when it is repeated', async () => {
  const before = await exported()
  const plan = await samsa(...importing)
  expect(await exported()).toEqual(before)
  expect(plan).toMatch(/^queue +4 +0 +0$/m)
  expect(plan).toMatch(/^binding +3 +0 +0$/m)
  expect(plan).toMatch(/^parameter +2 +0 +0$/m)
  expect(plan).not.toContain('left out')
  expect(await samsa(...importing, '--execute')).toBe(plan)
  const after = await exported()
  expect(after.policies).toMatchObject([{ name: 'ttl', definition: { 'message-ttl': 600_000 } }])
  expect(after.parameters).toMatchObject([
    { name: 'cap', value: { definition: { 'max-length': 1000 } } },
    { value: { 'max-queues': 100 } },
  ])
  expect(await samsa(...importing, '--execute')).not.toMatch(/^\S+ +[1-9]/m)
  expect((await admin('POST definitions', after)).status).toBe(204)
  expect(await exported()).toEqual(after)
})

it('gives a user its password and no more than its rights', async () => {
  const publish = (to: string) => alice(`POST exchanges/${to}/publish`, publication('orders', 'a'))
  expect((await publish('shop/amq.default')).json).toEqual({ routed: true })
  expect(
    (await alice('POST queues/shop/orders/get', getting('ack_requeue_false'))).json,
  ).toHaveLength(1)
  expect((await alice('GET queues?columns=name&disable_stats=true')).json).toEqual([
    { name: 'audit' },
    { name: 'orders' },
  ])
  expect((await alice('GET vhosts')).json).toMatchObject([{ name: 'shop' }])
  expect((await alice('GET bindings/%2F')).json).toEqual([])
  expect((await alice('POST exchanges/shop/amq.topic/publish', publication('a', ''))).status).toBe(
    200,
  )
  for (const to of ['shop/amq.topic', '%2F/events'])
    expect((await publish(to)).status, to).toBe(401)
  const refused = [
    'PUT queues/shop/other',
    'GET queues/%2F/q',
    'DELETE queues/%2F/q/contents',
    'POST queues/%2F/q/get',
    'POST queues/%2F/q/redrive',
    'GET definitions',
    'POST definitions',
    'GET users',
    'PUT users/bob',
    'DELETE users/bob',
    'PUT permissions/%2F/alice',
    'DELETE vhosts/shop',
    'PUT vhosts/new',
    'DELETE policies/%2F/ttl',
  ]
  for (const route of refused) expect((await alice(route)).status, route).toBe(401)
})

it('keeps a password and rights that were changed since', async () => {
  const narrow = { configure: '', write: '', read: '^orders$' }
  expect((await admin('PUT permissions/shop/alice', narrow)).status).toBe(204)
  expect((await admin('PUT users/bob', { password: 'new' })).status).toBe(204)
  await samsa(...importing, '--execute')
  expect((await admin('GET permissions/shop/alice')).json).toMatchObject(narrow)
  expect((await as('bob:bob-secret')('GET whoami')).status).toBe(401)
  expect((await as('bob:new')('GET whoami')).json.reason).toContain('Not management user')
  expect((await admin('PUT users/bob', { tags: 'management' })).status).toBe(204)
  expect((await as('bob:new')('GET whoami')).json.name).toBe('bob')
  const own = await exported()
  expect((await admin('POST definitions', own)).status).toBe(204)
  own.permissions.push({ user: 'bob', vhost: 'shop', ...all })
  expect((await admin('POST definitions', own)).json.reason).toContain('none in the file')
  await samsa('user', 'remove', 'alice')
  expect((await alice('GET whoami')).status).toBe(401)
})

it("keeps Kafka's topics from a user who could do everything in /", async () => {
  const definitions = {
    users: ['app', '*'].map((name) => ({ name, password: 'secret' })),
    permissions: ['app', '*', 'stranger'].map((user) => ({ user, vhost: '/', ...all })),
    queues: ['payroll', 'tasks'].map((name) => ({ name, vhost: '/' })),
  }
  expect((await admin('POST definitions', definitions)).json.reason).toContain(
    'nothing was changed',
  )
  expect((await admin('GET users/app')).status).toBe(404)
  await admin('POST definitions?partial=true', definitions)
  const app = as('app:secret')
  expect((await app('DELETE queues/%2F/tasks/contents')).status).toBe(204)
  expect((await app('PUT queues/%2F/payroll')).status).toBe(401)
  expect((await app('PUT queues/%2F/any', { durable: true })).status).toBe(201)
  await app('POST exchanges/%2F/amq.default/publish', publication('any', 'a'))
  expect((await app('POST queues/%2F/any/get', getting('ack_requeue_false'))).json).toHaveLength(1)
  expect(await samsa('acl', 'list')).not.toMatch(/payroll|stranger|User:\*/)
  expect((await admin('DELETE users/app')).status).toBe(204)
  expect(await samsa('acl', 'list')).not.toContain('User:app')
})

it('imports one vhost under another name, and a policy without what is not supported', async () => {
  const policies = [{ name: 'ha', pattern: '', definition: { 'ha-mode': 'all', expires: 9_000 } }]
  expect((await admin('POST definitions', { policies })).json.reason).toContain('has no vhost')
  const { json } = await admin('POST definitions?vhost=copy', {
    original_vhost_name: 'x',
    policies,
  })
  expect(json).toMatchObject([
    { name: 'copy' },
    { remark: expect.stringContaining('without ha-mode: not supported') },
  ])
  expect((await admin('GET policies/copy/ha')).json.definition).toEqual({
    expires: 9_000,
    'queue-mode': 'default',
  })
})

it('asks before it imports users whom no authorizer would limit', async () => {
  const open = await startMessagingNode()
  onTestFinished(() => open.close())
  expect(await samsaOutput(open.port, importing)).toContain("left out: user 'alice'")
  expect(await samsaOutput(open.port, [...importing, '--unrestricted-users'])).toMatch(
    /^user +2 +2 +0$/m,
  )
})

it('creates only administrators where no ACL would limit a user', async () => {
  const open = await startMessagingNode()
  onTestFinished(() => open.close())
  const guest = managementAt(() => open.portOf('MANAGEMENT'))
  for (const tags of [undefined, '', 'monitoring,management']) {
    const { status, json } = await guest('PUT users/ann', { password: 's', tags })
    expect([status, json.reason]).toEqual([400, expect.stringContaining('authorizer.class.name')])
  }
  expect((await guest('GET users/ann')).status).toBe(404)
  expect((await guest('PUT users/ann', { password: 's', tags: 'administrator' })).status).toBe(201)
  expect((await guest('PUT users/ann', { tags: '' })).status).toBe(400)
  expect((await guest('PUT permissions/%2F/ann', { ...all, read: '^a' })).status).toBe(400)

  await samsaOutput(open.port, [...importing, '--unrestricted-users', '--execute'])
  expect((await guest('PUT users/bob', { password: 'new', tags: '' })).status).toBe(204)
  const bob = managementAt(() => open.portOf('MANAGEMENT'), 'bob:new')
  expect((await bob('DELETE vhosts/shop')).json.reason).toContain('Not management user')
})

it('refuses tags and patterns that would not limit an administrator', async () => {
  const narrow = { ...all, read: '^a' }
  expect((await admin('PUT permissions/%2F/guest', narrow)).json.reason).toContain('super.users')
  const file = {
    users: [{ name: 'guest' }],
    permissions: [{ user: 'guest', vhost: '/', ...narrow }],
  }
  expect((await admin('POST definitions', file)).json.reason).toContain('super.users')
  await admin('PUT users/chief', { password: 's', tags: '' })
  await samsa('acl', 'add', '--principal', 'User:chief', '--on-cluster', '--operation', 'Alter')
  expect((await as('chief:s')('GET users')).status).toBe(200)
  expect((await admin('PUT users/chief', { tags: 'monitoring' })).json.reason).toContain(
    'would stay an administrator',
  )
})

it('takes rights under the plain names of queues for the same permission', async () => {
  const file = {
    users: [{ name: 'old', password: 's' }],
    permissions: [{ user: 'old', vhost: '/', configure: '', write: '^q$', read: '' }],
  }
  expect((await admin('POST definitions', { users: file.users })).status).toBe(204)
  for (const topic of ['q', '/exchange/q']) {
    await samsa('acl', 'add', '--principal', 'User:old', '--topic', topic, '--operation', 'Write')
  }
  expect((await admin('POST definitions', file)).status).toBe(204)
})

it('imports any pattern for the names in the file, and limits, and names the rest', async () => {
  const vhost = 'logs'
  const patterns = { configure: '^$', write: '^amq\\.topic$', read: '^(tmp\\..*|.*\\.log)$' }
  const fileWith = (...queues: string[]) => ({
    vhosts: [{ name: vhost }],
    queues: queues.map((name) => ({ name, vhost })),
    users: ['eve', 'odd'].map((name) => ({ name, password: 's', limits: { 'max-channels': 9 } })),
    permissions: [
      { user: 'eve', vhost, ...patterns },
      { user: 'odd', vhost, ...all, read: '^(a)\\1' },
    ],
    topic_permissions: [{ user: 'eve', vhost, exchange: 'amq.topic', write: '(?<=a)b', read: '' }],
  })
  const run = async (...queues: string[]) => {
    const { json } = await admin('POST definitions?partial=true', fileWith(...queues))
    return (json as { remark: string | null }[]).filter(({ remark }) => remark !== null)
  }
  const eve = as('eve:s')
  const reads = async (queue: string) =>
    (await eve(`DELETE queues/logs/${queue}/contents`)).status === 204
  expect(await run('a.log', 'secret')).toMatchObject([
    { outcome: 'left out', remark: expect.stringContaining('denies the whole exchange') },
    { outcome: 'new', remark: expect.stringContaining('(1 more): allow other names by samsa acl') },
    { outcome: 'left out', remark: expect.stringContaining('rewrite it in the file') },
  ])
  await admin('PUT queues/logs/b.log')
  expect(await Promise.all(['a.log', 'b.log', 'secret'].map(reads))).toEqual([true, false, false])
  expect((await eve('POST exchanges/logs/amq.topic/publish', publication('ab', ''))).status).toBe(
    401,
  )
  expect((await admin('GET permissions/logs/eve')).json).toMatchObject(patterns)
  expect((await admin('GET users/eve')).json.limits).toEqual({ 'max-channels': 9 })

  await run('a.log', 'b.log')
  expect(await reads('b.log')).toBe(true)
  await samsa('acl', 'remove', '--principal', 'User:eve', '--topic', '_vhost.logs.a.log')
  expect((await run('a.log', 'b.log'))[1]?.remark).toContain('other ACLs')
  expect(await reads('a.log')).toBe(false)
  expect((await admin('GET permissions/logs/eve')).json.read).not.toBe(patterns.read)
})

it("passes over RabbitMQ's own exchanges", async () => {
  const exchanges = ['amq.rabbitmq.log', 'own'].map((name) => ({ name, vhost: '/', type: 'topic' }))
  expect((await admin('POST definitions', { exchanges })).status).toBe(204)
  expect((await admin('GET exchanges/%2F/own')).status).toBe(200)
})

it("leaves out the sessions of RabbitMQ's MQTT plugin, whose queues would only fill", async () => {
  const names = ['mqtt-subscription-lampqos1', 'mqtt-archive']
  const queues = names.map((name) => ({ name, vhost: '/' }))
  const from = { vhost: '/', source: 'amq.topic', destination_type: 'queue', routing_key: '#' }
  const bindings = names.map((destination) => ({ ...from, destination }))
  const { status, json } = await admin('POST definitions', { queues, bindings })
  expect(status).toBe(200)
  expect(json).toMatchObject([
    { kind: 'queue', name: 'mqtt-archive', outcome: 'new' },
    { kind: 'binding', outcome: 'new' },
    { kind: 'mqtt-sessions', outcome: 'left out' },
  ])
  expect((await admin(`GET queues/%2F/${names[0]}`)).status).toBe(404)
})

it('names a malformed item and its field, and leaves out only that item', async () => {
  const queues = [
    { name: 'good', vhost: '/', durable: 'true', auto_delete: null, arguments: [] },
    { name: 'bad', vhost: '/', durable: 'hidden' },
  ]
  const remark = 'durable must be true or false'
  const refused = await admin('POST definitions', { queues, users: null })
  expect([refused.status, refused.json.reason]).toEqual([
    400,
    expect.stringContaining(`queue 'bad': ${remark}`),
  ])
  expect((await admin('POST definitions?partial=TRUE', { queues })).json).toMatchObject([
    { name: 'good', outcome: 'new' },
    { name: 'bad', outcome: 'left out', remark },
  ])
  for (const item of [7, { vhost: '/' }, { vhost: '/', name: 'é'.repeat(128) }]) {
    const { status, json } = await admin('POST definitions', { queues: [queues[0], item] })
    expect([status, json.reason]).toEqual([400, expect.stringContaining('queues[1]')])
  }
})

it('takes tags with commas and limits as text, and stores only the patterns of a permission', async () => {
  const user = { password: 's', password_hash: null, tags: 'management, mine,' }
  expect((await admin('PUT users/lax', user)).status).toBe(201)
  expect((await admin('PUT user-limits/lax/max-channels', { value: '3' })).status).toBe(204)
  expect((await admin('PUT user-limits/lax/max-channels', { value: null })).status).toBe(400)
  expect((await admin('GET users/lax')).json).toMatchObject({
    tags: ['management', 'mine'],
    limits: { 'max-channels': 3 },
  })
  const patterns = { ...all, read: '^(a|b)$' }
  await admin('PUT permissions/%2F/lax', { ...patterns, user: 'other', extra: 1 })
  expect((await admin('GET permissions/%2F/lax')).json).toEqual({
    user: 'lax',
    vhost: '/',
    ...patterns,
  })
  const { status, json } = await admin('PUT users/lax', { password: ['hidden'] })
  expect([status, json.reason]).toEqual([400, 'password must be a string'])
})

it('publishes and gets with numbers as text, null for a property and [] for a table', async () => {
  await admin('PUT queues/%2F/lax')
  const publish = (body: object) => admin('POST exchanges/%2F/amq.default/publish', body)
  const message = publication('lax', 'abc', { priority: '3', app_id: null, headers: [] })
  expect((await publish(message)).json).toEqual({ routed: true })
  for (const wrong of [
    { payload: '!', payload_encoding: 'base64' },
    { properties: { priority: 256 } },
  ]) {
    expect((await publish({ ...message, ...wrong })).status).toBe(400)
  }
  const get = { ...getting('ack_requeue_false'), count: '5', truncate: '2' }
  expect((await admin('POST queues/%2F/lax/get', get)).json).toMatchObject([
    { payload: 'ab', properties: { priority: 3 } },
  ])
})
