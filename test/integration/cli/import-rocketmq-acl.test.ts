// `samsa import --rocketmq-acl`: the accounts can do here what they could do in RocketMQ.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { WireClient } from '../../support/rocketmq/wire-client.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-acl-'))
const logged: object[] = []
const topics = ['a', 'b', 'c', 'eu%d']
let node: TestNode

const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })

function imported(text: string, options = ['--execute'], at = node) {
  const file = join(folder, 'plain_acl.yml')
  writeFileSync(file, text)
  return runSamsaAt(at.port, ['import', '--rocketmq-acl', file, ...options])
}

/** The topics that it may send to and pull from, and the groups that it may join. */
async function rightsOf(accessKey: string, secretKey: string) {
  const client = await WireClient.connect(node.portOf('KEYS'), { accessKey, secretKey })
  const allowed = async (names: string[], ask: (name: string) => Promise<{ code: string }>) => {
    const responses = await Promise.all(names.map(ask))
    return names.filter((_, index) => responses[index]?.code !== 'NO_PERMISSION').join()
  }
  const rights = {
    pub: await allowed(topics, (topic) => client.send(topic, 'one')),
    sub: await allowed(topics, (topic) => client.pull(topic, 0, { consumerGroup: 'g' })),
    groups: await allowed(['g', 'h', 'i'], (group) => client.heartbeat('one', group, {})),
  }
  client.close()
  return rights
}

beforeAll(async () => {
  node = await startTestNode(
    [
      'listeners=PLAINTEXT://127.0.0.1:0,KEYS://127.0.0.1:0',
      'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,KEYS:SASL_PLAINTEXT',
      'samsa.listener.protocol.map=KEYS:rocketmq',
      'listener.name.keys.plain.sasl.jaas.config=a.PlainLoginModule required user_listed="own";',
      'connection.failed.authentication.delay.ms=1',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS;User:root',
      'samsa.audit.events=change',
    ],
    { logger: { info: (line) => void logged.push(line) } },
  )
  for (const topic of topics) await samsa(`topic create ${topic.replace('%', '.')}`)
})

afterAll(async () => {
  await node?.close()
  rmSync(folder, { recursive: true })
})

it('gives each account its keys and its rights, once', async () => {
  const file = `
globalWhiteRemoteAddresses: [192.168.0.*]
accounts:
  - accessKey: narrow
    secretKey: 12345678
    whiteRemoteAddress:
    defaultTopicPerm: DENY
    topicPerms: [a=PUB, b = SUB, c=pub, eu%d=PUB|SUB, '*=PUB', '%RETRY%h=SUB']
    groupPerms: [g=SUB, i=PUB]
  - accessKey: wide
    secretKey: 'wide: secret'
    defaultTopicPerm: SUB|PUB
    defaultGroupPerm: SUB
    topicPerms: [a=DENY, b=PUB, c=PUB, c=SUB]
    groupPerms: [h=DENY]
  - { accessKey: boss, secretKey: boss-secret, admin: true, whiteRemoteAddress: 192.168.1.* }
  - { accessKey: deputy, secretKey: deputy-secret, admin: true, topicPerms: [a=PUB] }
  - { accessKey: narrow, secretKey: second, admin: true }
dataVersion: [{ counter: 3, timestamp: 1 }]`
  const plan = succeeded(await imported(file, []))
  expect(plan.stdout).toMatch(/user +4 +0 +1\n/)
  for (const remark of ["'pub' means DENY", "'*' matches nothing", 'boss: whiteRemoteAddress']) {
    expect(plan.stdout).toContain(remark)
  }
  expect(await samsa('acl list')).not.toContain('narrow')
  expect(await samsa('user list')).not.toContain('narrow')

  expect(succeeded(await imported(file)).stdout).toBe(plan.stdout)
  const all = topics.join()
  for (const [accessKey, secretKey, rights] of [
    ['narrow', '12345678', { pub: 'a,eu%d', sub: 'b,eu%d', groups: 'g,h' }],
    ['wide', 'wide: secret', { pub: 'b,eu%d', sub: 'c,eu%d', groups: 'g,i' }],
    ['boss', 'boss-secret', { pub: all, sub: all, groups: 'g,h,i' }],
    ['deputy', 'deputy-secret', { pub: 'a', sub: '', groups: '' }],
    ['narrow', 'second', { pub: '', sub: '', groups: '' }],
  ] as const) {
    expect(await rightsOf(accessKey, secretKey), accessKey).toEqual(rights)
  }
  expect(succeeded(await imported(file)).stdout).toMatch(/user +0 +4 +1\nacl +0 /)
  const changes = logged.filter((line) => JSON.stringify(line).includes('USER:wide'))
  expect(changes).toMatchObject([{ change: 'access key set', count: 1 }])
})

it('leaves out a name that is in use, and gives it no rights', async () => {
  await samsa('user add stored', 'own')
  await samsa('user add keyed --access-key', 'own')
  await samsa('acl add --principal User:granted --topic a --operation Read')
  const names = ['stored', 'keyed', 'listed', 'granted', 'root', 'ANONYMOUS', '*']
  const accounts = names.map((accessKey) => ({ accessKey, secretKey: 'other', admin: true }))
  const before = [await samsa('user list'), await samsa('acl list')]
  const result = await imported(JSON.stringify({ accounts }), ['--execute', '--unrestricted-users'])
  expect(succeeded(result).stdout).toMatch(/user +0 +0 +7\n/)
  expect([await samsa('user list'), await samsa('acl list')]).toEqual(before)
})

it('opens no topic of other protocols by a default, unless that is asked for', async () => {
  const file = `accounts:
  - accessKey: roamer
    secretKey: secret
    defaultTopicPerm: PUB
    topicPerms: [a=PUB, b=PUB, c=PUB, eu%d=PUB]`
  const boss = await WireClient.connect(node.portOf('KEYS'), {
    accessKey: 'boss',
    secretKey: 'boss-secret',
  })
  onTestFinished(() => boss.close())
  for (const topic of ['made', '%RETRY%g'])
    expect((await boss.send(topic, 'one')).code).toBe('SUCCESS')
  expect(succeeded(await imported(file, [])).stdout).toMatch(/user +1 +0 +0\n/)
  await samsa('topic create payroll')
  expect(succeeded(await imported(file)).stdout).toContain('would open payroll')
  expect(await samsa('user list')).not.toContain('roamer')
  succeeded(await imported(file, ['--execute', '--unrestricted-users']))
  expect(await samsa('user list')).toContain('roamer')
})

it('adds no ACLs to a user whose rights have been changed here', async () => {
  const file = 'accounts: [{ accessKey: moved, secretKey: secret, topicPerms: [a=PUB] }]'
  succeeded(await imported(file))
  await samsa('acl remove --principal User:moved --topic a --operation Write --yes')
  await samsa('acl add --principal User:moved --topic b --operation Write')
  expect((await imported(file)).stdout).toContain('the user has other ACLs')
  expect((await rightsOf('moved', 'secret')).pub).toBe('b')
})

it('imports users whom no ACLs would limit only on request', async () => {
  const open = await startTestNode()
  onTestFinished(() => open.close())
  const file = 'accounts: [{ accessKey: free, secretKey: secret }]'
  expect((await imported(file, ['--execute'], open)).stdout).toContain('--unrestricted-users')
  expect(await samsaOutput(open.port, ['user', 'list'])).not.toContain('free')
  succeeded(await imported(file, ['--execute', '--unrestricted-users'], open))
  expect(await samsaOutput(open.port, ['user', 'list'])).toContain('free')
})

it.each([
  ['secretKey: "hidden', 'not YAML in line'],
  ['secretKey:hidden: 1', 'account 2 has a field other than'],
  ['secretKey: 12345678901234567890', 'secretKey of account 2 is not read as text'],
  ['admin: true', 'account 2 needs an accessKey and a secretKey'],
  ['secretKey: hidden\n    admin: maybe', 'admin of account 2 must be true or false'],
  ['secretKey: hidden\n    topicPerms: a=PUB', 'topicPerms of account 2 must be a list'],
  ['secretKey: hidden\n    groupPerms: [g]', 'entry 1 in groupPerms of account 2 is not'],
])('refuses a file with %j as a whole, and quotes nothing', async (lines, reason) => {
  const first = '  - { accessKey: innocent, secretKey: hidden }'
  const { code, stderr } = await imported(`accounts:\n${first}\n  - accessKey: x\n    ${lines}\n`)
  expect([code, stderr]).toEqual([2, expect.stringContaining(reason)])
  expect(stderr).not.toMatch(/hidden|1234/)
  expect(await samsa('user list')).not.toContain('innocent')
})
