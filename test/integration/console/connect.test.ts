// The console's routes for Kafka Connect: who may use them, and what they make of a worker that
// refuses or quotes a secret. A real worker is in test/conformance/java/connect-console.test.ts.

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { ConnectorView } from '@samsa/console/connect/types'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { authorizing, linesOf, TestConsoles } from '../../support/console/consoles.ts'
import { Visitor } from '../../support/console/visitor.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const config = { name: 'a/b', 'connector.class': 'Sink', pin: 'canary' }
const path = '/api/connectors/a%2Fb'
const changeRoutes = ['pause', 'resume', 'restart', 'restart-task', 'config', 'config/preview']
const consoles = new TestConsoles()
const responses = new Map<string, [status: number, body: unknown]>()
const changes: string[] = []
const worker = createServer(({ method, url = '', headers }, response) => {
  if (method !== 'GET') changes.push(url)
  const isKnown = headers.authorization === `Basic ${btoa('ui:pass:word')}`
  const [status, body] = isKnown ? (responses.get(`${method} ${url}`) ?? [204]) : [401]
  response.writeHead(status).end(typeof body === 'object' ? JSON.stringify(body) : body)
})
let node: TestNode
let own: string

function startConsole(...args: string[]): Promise<string> {
  const file = consoles.fileOf([
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=PLAIN',
    `connect.url=http://127.0.0.1:${(worker.address() as AddressInfo).port}`,
    'connect.basic.auth.user.info=ui:pass:word',
  ])
  const bootstrap = `127.0.0.1:${node.portOf('SASL_PLAINTEXT')}`
  return consoles.start(['-b', bootstrap, '--command-config', file, '--log-in', ...args])
}

async function visitorOf(user: string, at = own): Promise<Visitor> {
  const visitor = new Visitor(at)
  expect((await visitor.send('/api/session', { user, password: 'a' })).status).toBe(200)
  return visitor
}

beforeAll(async () => {
  await once(worker.listen(0, '127.0.0.1'), 'listening')
  const users = 'user_admin="a" user_viewer="a" user_other="a"'
  node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'sasl.enabled.mechanisms=PLAIN',
    'samsa.sasl.plain.without.tls.enable=true',
    `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required ${users};`,
    ...linesOf(authorizing),
  ])
  for (const [user, operation] of Object.entries({ admin: 'Alter', viewer: 'Describe' })) {
    const line = `acl add --principal User:${user} --operation ${operation} --on-cluster`
    await samsaOutput(`127.0.0.1:${node.port}`, line.split(' '))
  }
  own = await startConsole()
})
beforeEach(() => {
  changes.length = 0
  const tasks = [{ id: 0, state: 'FAILED', trace: 'canary is wrong' }]
  responses.clear()
  responses
    .set('GET /connectors?expand=status&expand=info', [200, {}])
    .set('GET /connectors/a%2Fb/config', [200, config])
    .set('GET /connectors/a%2Fb/status', [200, { connector: { state: 'RUNNING' }, tasks }])
    .set('GET /connector-plugins/Sink/config', [200, [{ name: 'pin', type: 'PASSWORD' }]])
})
afterAll(async () => {
  await consoles.close()
  await node?.close()
  worker.close()
})

it('requires Describe on the cluster to view, and Alter to change', async () => {
  const [admin, viewer, other] = [
    await visitorOf('admin'),
    await visitorOf('viewer'),
    await visitorOf('other'),
  ]
  for (const one of ['/api/connectors', path]) {
    expect((await new Visitor(own).request(one)).status).toBe(401)
    expect((await other.request(one)).status).toBe(403)
    expect((await viewer.request(one)).status).toBe(200)
  }
  expect(await viewer.read(path)).toMatchObject({ mayAlter: false })
  for (const route of changeRoutes) expect((await viewer.send(`${path}/${route}`)).status).toBe(403)
  expect((await admin.send(`${path}/pause`)).status).toBe(200)
  expect(changes).toEqual(['/connectors/a%2Fb/pause'])
  await expect
    .poll(() => consoles.audited.slice(-2), { timeout: 60_000 })
    .toMatchObject([
      { user: 'viewer', action: 'validate-connector', outcome: 'failed', status: 403 },
      { user: 'admin', action: 'pause-connector', details: { connector: 'a/b' }, outcome: 'done' },
    ])
})

it('the search finds nothing, instead of failing, where a person may not look', async () => {
  const other = await visitorOf('other')
  for (const kind of ['queues', 'subjects', 'mqtt-clients']) {
    expect(await other.read(`/api/names/${kind}`)).toEqual([])
  }
})

it('with --read-only refuses every change, and the validation of a config', async () => {
  const admin = await visitorOf('admin', await startConsole('--read-only'))
  for (const route of changeRoutes) {
    expect((await admin.send(`${path}/${route}`)).text).toContain('read-only')
  }
  expect(changes).toEqual([])
})

it("masks the plugin's passwords in configs, traces and errors", async () => {
  const admin = await visitorOf('admin')
  const view = await admin.read<ConnectorView>(path)
  expect(view).toMatchObject({
    config: { pin: view.mask },
    tasks: [{ trace: `${view.mask} is wrong` }],
  })
  const validate = 'PUT /connector-plugins/Sink/config/validate'
  const errors = { configs: [{ value: { name: 'pin', errors: ['canary is short'] } }] }
  for (const [status, body] of [
    [200, errors],
    [500, { message: 'canary is short' }],
  ] as const) {
    responses.set(validate, [status, body])
    expect((await admin.send(`${path}/config/preview`, view)).text).toContain('* is short')
  }
  responses.set('GET /connector-plugins/Sink/config', [500, { message: 'busy' }])
  expect((await admin.request(path)).status).toBe(502)
  expect(admin.received + consoles.log).not.toContain('canary')
})

it('refuses an edit of a config that has changed, of its class or name, or without preview', async () => {
  const admin = await visitorOf('admin')
  const view = await admin.read<ConnectorView>(path)
  const apply = async (edit: object) => {
    const body = { ...view, config: { ...view.config, ...edit }, changes: [] }
    return (await admin.send(`${path}/config`, body)).text
  }
  expect(await apply({ 'connector.class': 'Other' })).toContain('cannot be changed')
  expect(await apply({ name: 'c' })).toContain('cannot be renamed')
  expect(await apply({ topics: ['a'] })).toContain('must be a text')
  expect(await apply({ topics: 'a' })).toContain('not those of the preview')
  responses.set('GET /connectors/a%2Fb/config', [200, { ...config, pin: 'newer' }])
  expect(await apply({})).toContain('has changed since')
  expect(changes).toEqual([])
})

it('reports a server that is no worker, and gives no password to another URL', async () => {
  responses.set('GET /connectors?expand=status&expand=info', [200, '<html>'])
  expect((await (await visitorOf('admin')).request('/api/connectors')).text).toContain(
    'not that of a worker',
  )
  const other = `http://localhost:${(worker.address() as AddressInfo).port}`
  const admin = await visitorOf('admin', await startConsole('--connect-url', other))
  expect(await admin.request('/api/connectors')).toMatchObject({
    status: 502,
    text: expect.stringContaining('refuses the console (HTTP 401)'),
  })
})
