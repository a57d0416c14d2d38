// `samsa import --mosquitto` into a node with an authorizer, and the log-ins and rights after it.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Cluster } from '@samsa/kafka-client/cluster'
import { callManagement } from '@samsa/kafka-client/queues/queues'
import { connectAsync } from 'mqtt'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { startMqttNode } from '../../support/mqtt-nodes.ts'
import type { TestNode } from '../../support/node.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })

/** By mosquitto_passwd 2.0.20, of ann-secret, and with `-H sha512` of bob-secret. */
const pbkdf2 =
  '$7$101$fQuJEP9CHKvcazSI$Hv0Gl1gFA8wvOgmG/vFLy2wiAh+V82OCJOupyEg40Mu2RERzqp2S2OvaEyhyKQmtGOyRloe2wb7ipRTLg2kA5g=='
const sha512 =
  '$6$QcivsLZxz9OXyffS$acDzxv1jva38FlLHAXU5Z/U5J8au+2fGMjfaJXBrwyMH/RVkccCwKEKmv0uz7N8uEW1Pt2MZq9lckGi3k6kuuQ=='
const dir = mkdtempSync(join(tmpdir(), 'samsa-mosquitto-'))
const file = (name: string, ...lines: string[]) =>
  writeFileSync(join(dir, name), lines.join('\r\n'))
const command = ['import', '--mosquitto', join(dir, 'mosquitto.conf')]
let node: TestNode

beforeAll(async () => {
  node = await startMqttNode([
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS;User:root',
    'samsa.bootstrap.scram=SCRAM-SHA-256=[name=taken,password=own]',
    'connection.failed.authentication.delay.ms=1',
  ])
  mkdirSync(join(dir, 'conf.d'))
  file('mosquitto.conf', 'listener 1883', 'include_dir /mosquitto/config/conf.d', 'max_qos 1')
  file(
    'conf.d/a.conf',
    'password_file /absent/passwd',
    'acl_file acl',
    'persistent_client_expiration 2w',
  )
  const same = ['ann', 'taken', 'root', '*'].map((name) => `${name}:${pbkdf2}`)
  file('passwd', ...same, `bob:${sha512}`, 'plain:visible')
  const ofOthers = ['taken', 'stranger'].flatMap((name) => [`user ${name}`, 'topic #'])
  const patterns = ['pattern write own/%u/#', 'pattern write dev-%u']
  file(
    'acl',
    '# rights',
    'user ann',
    'topic home/#',
    'topic deny home/safe',
    ...ofOthers,
    ...patterns,
  )
}, 120_000)

afterAll(async () => {
  await node?.close()
  rmSync(dir, { recursive: true })
})

async function connect(username: string, password: string) {
  const options = { username, password, protocolVersion: 5, reconnectPeriod: 0 } as const
  const client = await connectAsync(`mqtt://127.0.0.1:${node.portOf('MQTT')}`, options, false)
  onTestFinished(() => client.endAsync(true))
  return client
}

async function writable(username: string, password: string): Promise<string[]> {
  const client = await connect(username, password)
  const names = ['home/hall', 'home/safe', 'own/ann/a', 'own/bob/a', 'dev-ann', 'dev-bob']
  const tries = names.map((name) =>
    client.publishAsync(name, '', { qos: 1 }).then(
      () => [name],
      () => [],
    ),
  )
  return (await Promise.all(tries)).flat()
}

it('shows its plan with all that it leaves out, and changes nothing', async () => {
  const plan = await samsaOutput(node.port, command)
  expect(plan).toMatch(/user +2 +0 +5\nacl +5 +0 +0\noption +1 +0 +1\n/)
  for (const name of ['taken', 'root', '*', 'plain', 'stranger']) {
    expect(plan).toContain(`left out: user '${name}'`)
  }
  expect(plan).toContain('listeners=MQTT://0.0.0.0:1883')
  expect(plan).not.toContain('visible')
  await expect(connect('ann', 'ann-secret')).rejects.toMatchObject({ code: 0x87 })
  expect(await samsaOutput(node.port, ['acl', 'list'])).not.toContain('mqtt')
})

it('lets the users in with their passwords and rights, and can be repeated', async () => {
  await samsaOutput(node.port, [...command, '--execute'])
  await expect
    .poll(() => writable('ann', 'ann-secret'), { timeout: 30_000 })
    .toEqual(['home/hall', 'own/ann/a', 'dev-ann'])
  expect(await writable('bob', 'bob-secret')).toEqual(['own/bob/a', 'dev-bob'])
  expect(await writable('taken', 'own')).toEqual([])
  for (const name of ['ann', 'bob', 'root']) {
    const wrong = name === 'ann' ? 'bob-secret' : 'ann-secret'
    await expect(connect(name, wrong)).rejects.toMatchObject({ code: 0x87 })
  }
  const again = await samsaOutput(node.port, [...command, '--execute'])
  expect(again).toMatch(/user +0 +2 +5\nacl +0 +5 +0\noption +0 +1 +1\n/)
})

it("keeps their hashes out of RabbitMQ's definitions, which could not be imported", async () => {
  const bootstrap = [{ host: '127.0.0.1', port: node.port }]
  const { signal } = new AbortController()
  const cluster = new Cluster({ bootstrap, requestTimeoutMs: 60_000, signal })
  onTestFinished(() => cluster.close())
  const { users } = await callManagement<{ users: object[] }>(cluster, 'GET', '/api/definitions')
  expect(users).toContainEqual(expect.objectContaining({ name: 'ann', password_hash: '' }))
})

it('refuses a bad ACL file before it imports a user', async () => {
  file('passwd', `new:${pbkdf2}`)
  file('acl', 'user new', 'topic reed a')
  expect((await runSamsaAt(node.port, [...command, '--execute'])).stderr).toContain('acl:2')
  await expect(connect('new', 'ann-secret')).rejects.toMatchObject({ code: 0x87 })
})

it('grants nothing that a plugin may have denied, and no $SYS for #', async () => {
  file('acl', 'user new', 'topic #')
  file('conf.d/b.conf', 'plugin dynamic.so')
  expect(await samsaOutput(node.port, command)).toMatch(/acl +0 +0 +1\n.*a plugin may limit/s)
  rmSync(join(dir, 'conf.d/b.conf'))
  await samsaOutput(node.port, [...command, '--execute'])
  const client = await connect('new', 'ann-secret')
  await client.subscribeAsync(['#', 'a', '+/b'])
  await expect(client.subscribeAsync('$SYS/#')).rejects.toThrow('Not authorized')
  await expect(client.publishAsync('$own/a', '', { qos: 1 })).rejects.toMatchObject({ code: 0x87 })
})

it('imports users whom nothing limits only if that is accepted', async () => {
  const open = await startMqttNode()
  onTestFinished(() => open.close())
  file('acl', 'user new', 'topic a')
  expect(await samsaOutput(open.port, command)).toMatch(/user +0 +0 +1\n.*no authorizer/s)
  expect(await samsaOutput(open.port, [...command, '--unrestricted-users'])).toMatch(
    /user +1 +0 +0/,
  )
})
