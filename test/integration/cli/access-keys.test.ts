// Users with an access key: the commands, one password for all protocols, a secret that nothing
// shows, and its way through a restart, a mirror and a backup.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { routes } from '@samsa/console/routes'
import { Cluster } from '@samsa/kafka-client/cluster'
import { noSecurity } from '@samsa/kafka-client/security'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { callOf } from '../../support/console/call.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { managementAt } from '../../support/management.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { WireClient } from '../../support/rocketmq/wire-client.ts'
import { logInByScram } from '../../support/scram-client.ts'
import { makeBucket, startTieredNode } from '../../support/tiering/tiered-node.ts'

const plain = ['PLAINTEXT', 'MANAGEMENT']
const sasl = ['SCRAM', 'ROCKETMQ']
const security = [
  ...plain.map((one) => `${one}:PLAINTEXT`),
  ...sasl.map((one) => `${one}:SASL_PLAINTEXT`),
]
const settings = [
  `listeners=${[...plain, ...sasl].map((name) => `${name}://127.0.0.1:0`).join()}`,
  `listener.security.protocol.map=${security.join()}`,
  'samsa.listener.protocol.map=MANAGEMENT:management,ROCKETMQ:rocketmq',
  'sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512',
  'connection.failed.authentication.delay.ms=1',
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS;User:guest',
  'samsa.guest.enable=true',
  'samsa.audit.events=log-in,failed-log-in,allowed,denied,change',
]
const secret = 'Schlüssel-0123456789'
const logged: unknown[] = []
let node: TestNode

const samsa = (line: string, input = '', at = node) =>
  samsaOutput(at.port, line.split(' '), { input })
const attempt = (line: string, input = '') => runSamsaAt(node.port, line.split(' '), { input })

/** The protocols that take the password. */
async function takenBy(name: string, password: string, at = node): Promise<string[]> {
  const kafka = await KafkaClient.connect({ port: at.portOf('SCRAM') })
  const keys = { accessKey: name, secretKey: password }
  const rocketMq = await WireClient.connect(at.portOf('ROCKETMQ'), keys)
  const manage = managementAt(() => at.portOf('MANAGEMENT'), `${name}:${password}`)
  const verdicts = {
    kafka: (await logInByScram(kafka, { name, password })).errorCode === 0,
    rabbitmq: (await manage('GET whoami')).status === 200,
    rocketmq: (await rocketMq.request('UNREGISTER_CLIENT')).code === 'SUCCESS',
  }
  await kafka.close()
  rocketMq.close()
  return Object.entries(verdicts).flatMap(([protocol, isTaken]) => (isTaken ? protocol : []))
}
const all = ['kafka', 'rabbitmq', 'rocketmq']

function consoleRoute(method: string, path: string, fields = {}): unknown {
  const cluster = new Cluster({
    bootstrap: [{ host: '127.0.0.1', port: node.port }],
    requestTimeoutMs: 20_000,
    signal: new AbortController().signal,
    security: noSecurity,
  })
  onTestFinished(() => cluster.close())
  const route = routes.find((one) => one.method === method && one.path === path)
  return route?.handle(callOf({ cluster, fields }))
}

beforeAll(async () => {
  const keep = (...line: unknown[]) => void logged.push(line)
  const logger = { debug: keep, info: keep, warn: keep, error: keep }
  node = await startTestNode(settings, { logger })
})

afterAll(() => node?.close())

it('gives a user one password for all protocols, and shows who has an access key', async () => {
  await samsa('user add bob', secret)
  expect(await samsa('user list')).not.toContain('ACCESS-KEY')
  await samsa('user add ann --access-key', `${secret}\n`)
  expect(await takenBy('ann', secret)).toEqual(all)
  expect(await takenBy('ann', `${secret}x`)).toEqual([])
  expect(await takenBy('bob', secret)).toEqual(['rabbitmq'])
  expect(await samsa('user list')).toMatch(/ann +SCRAM-SHA-512 +4096 +yes\nbob .* no\n/)
  expect(JSON.parse(await samsa('user list --json'))).toEqual([
    { name: 'ann', credentials: expect.any(Array), hasAccessKey: true },
    { name: 'bob', credentials: expect.any(Array) },
  ])
  expect(await samsa('user describe ann')).toContain('SCRAM-SHA-512, access key')
})

it('leaves no earlier password valid, in either direction', async () => {
  await samsa('user add cat --mechanism SCRAM-SHA-256', 'first')
  await samsa('user add cat --access-key', 'second')
  expect([await takenBy('cat', 'first'), await takenBy('cat', 'second')]).toEqual([[], all])
  await samsa('user add cat --access-key', 'third')
  expect([await takenBy('cat', 'second'), await takenBy('cat', 'third')]).toEqual([[], all])
  const { stderr } = await attempt('user add cat --mechanism SCRAM-SHA-256', 'fourth')
  expect(stderr).toContain("RocketMQ's clients cannot log in as cat any more")
  expect(await takenBy('cat', 'third')).toEqual([])
  expect(await takenBy('cat', 'fourth')).toEqual(['kafka', 'rabbitmq'])
})

it('removes an access key only as a whole', async () => {
  await samsa('user add dan --access-key', secret)
  const half = await attempt('user remove dan --mechanism SCRAM-SHA-512')
  expect([half.code, half.stderr]).toEqual([1, expect.stringContaining('leave out --mechanism')])
  expect(await takenBy('dan', secret)).toEqual(all)
  await samsa('user remove dan')
  expect(await takenBy('dan', secret)).toEqual([])
})

it('keeps the access key of a user whose password is changed in the console', async () => {
  await samsa('user add eve --access-key', 'first')
  const fields = { name: 'eve', password: 'second', mechanism: 'SCRAM-SHA-512' }
  await consoleRoute('POST', '/api/users', fields)
  expect([await takenBy('eve', 'first'), await takenBy('eve', 'second')]).toEqual([[], all])
  expect(JSON.stringify(await consoleRoute('GET', '/api/access'))).toContain('access key')
})

it('refuses a caller without Alter on the cluster, and keys that are not valid', async () => {
  const operate = async (client: KafkaClient, name: string, request: unknown) => {
    const samsaOperation = { name: `users.${name}`, body: Buffer.from(JSON.stringify(request)) }
    const body = { includeClusterAuthorizedOperations: false, samsaOperation }
    return (await client.send('describeCluster', 2, body)).samsaOperation?.errorCode
  }
  await samsa('user add fay --access-key', secret)
  const fay = await KafkaClient.connect({ port: node.portOf('SCRAM') })
  onTestFinished(() => fay.close())
  await logInByScram(fay, { name: 'fay', password: secret })
  const refused = errorCodes.CLUSTER_AUTHORIZATION_FAILED
  expect(await operate(fay, 'list-access-keys', null)).toBe(refused)
  await samsa('acl add --principal User:fay --operation Describe --on-cluster')
  expect(await operate(fay, 'list-access-keys', null)).toBe(0)
  expect(await operate(fay, 'set-access-key', { user: 'gus', secretKey: secret })).toBe(refused)

  const root = await node.connect()
  for (const request of [null, { user: 'gus' }, { user: 1, secretKey: secret }]) {
    expect(await operate(root, 'set-access-key', request)).toBe(errorCodes.INVALID_REQUEST)
  }
  expect((await attempt('user add gus --access-key', secret.repeat(60))).stderr).toContain('1024')
  expect(await samsa('user list')).not.toContain('gus')
})

it('shows the secret key nowhere', async () => {
  await samsa('user add hal --access-key', secret)
  await takenBy('hal', secret)
  const bundle = join(makeBucket(), 'bundle.json')
  await attempt(`doctor --bundle ${bundle}`)
  const manage = managementAt(() => node.portOf('MANAGEMENT'))
  const withUsers = [
    await samsa('user list --json'),
    await samsa('user describe hal --json'),
    (await manage('GET definitions')).json,
    (await manage('GET users')).json,
    await consoleRoute('GET', '/api/access'),
    logged,
  ].map((one) => JSON.stringify(one))
  for (const text of withUsers) expect(text).toContain('hal')
  const shown = withUsers.join() + readFileSync(bundle, 'utf8')
  const bytes = Buffer.from('0123456789')
  const inBase64 = [0, 1, 2].map((from) => bytes.subarray(from, from + 6).toString('base64'))
  for (const form of [bytes.toString(), bytes.toString('hex'), bytes.join(), ...inBase64]) {
    expect(shown).not.toContain(form)
  }
})

it('keeps an access key through a restart, a mirror and a restore', async () => {
  await samsa('user add ida --access-key', secret)
  await node.restart()
  expect(await takenBy('ida', secret)).toEqual(all)

  const bucket = makeBucket()
  const west = await startTieredNode(bucket, settings)
  const source = `--source 127.0.0.1:${node.port} --users-from ${node.dataDir}`
  await samsa(`mirror create east ${source} --execute`, '', west.node)
  expect(await takenBy('ida', secret, west.node)).toEqual(all)

  await west.backUp()
  await west.close()
  const { node: restored } = await startTieredNode(bucket, [
    ...settings,
    'samsa.restore.from=latest',
  ])
  expect(await takenBy('ida', secret, restored)).toEqual(all)
}, 200_000)
