// `samsa import` with the files of a real RocketMQ, and with what its mqadmin prints of ACL 2.0.
// Each user can then do on Samsa what it can do there.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { startTestNode } from '../../support/node.ts'
import { MqAdmin } from '../../support/rocketmq/mqadmin.ts'
import { startRocketMq, testSettings } from '../../support/rocketmq/rocketmq.ts'
import { WireClient } from '../../support/rocketmq/wire-client.ts'

const auth = 'org.apache.rocketmq.auth'
/** The requests of mqadmin here, which has no keys. */
const exempt = [17, 200, ...Array.from({ length: 10 }, (_, at) => 3001 + at)].join()
const topics = ['shop-a', 'shop-b', 'other']
const groups = ['billing', 'audit']
const policies = {
  narrow: [
    '-r Topic:shop-a,Group:billing -a Pub,Sub -d Allow',
    '-r Topic:shop-b -a Pub -d Allow -i 127.0.0.0/30',
    '-r Topic:other -a Pub -d Allow -i 10.0.0.1,10.0.0.2',
  ],
  wide: [
    '-r Topic:*,Group:* -a All -d Allow',
    '-r Topic:shop-* -a Pub -d Deny',
    '-r Group:audit -a Sub -d Deny',
  ],
  excepted: ['-r Topic:* -a All -d Deny', '-r Topic:shop-* -a Pub -d Allow'],
  disabled: ['-r Topic:* -a Pub -d Allow'],
  boss: [],
}

async function rightsAt(address: number | string, accessKey: string) {
  const client = await WireClient.connect(address, { accessKey, secretKey: `${accessKey}-secret` })
  onTestFinished(() => client.close())
  const rights: string[] = []
  const ask = async (right: string, asking: Promise<{ code: string }>) => {
    if ((await asking).code !== 'NO_PERMISSION') rights.push(right)
  }
  const usual = { defaultTopic: 'TBW102', sysFlag: 0, flag: 0 }
  const pulling = {
    consumerGroup: 'billing',
    commitOffset: 0,
    suspendTimeoutMillis: 0,
    subVersion: 0,
  }
  for (const topic of topics) {
    await ask(`send ${topic}`, client.send(topic, 'one', {}, usual))
    await ask(`pull ${topic}`, client.pull(topic, 0, pulling))
  }
  for (const group of groups) await ask(`join ${group}`, client.heartbeat('one', group, {}))
  return rights
}

conformanceSuite('an import from RocketMQ', ['server'], () => {
  it('has its topics, its groups, and its users with their rights', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'samsa-import-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const source = await startRocketMq({
      ...testSettings,
      storePathRootDir: folder,
      authenticationEnabled: 'true',
      authenticationMetadataProvider: `${auth}.authentication.provider.LocalAuthenticationMetadataProvider`,
      authenticationWhitelist: exempt,
      authorizationEnabled: 'true',
      authorizationMetadataProvider: `${auth}.authorization.provider.LocalAuthorizationMetadataProvider`,
      authorizationWhitelist: exempt,
    })
    onTestFinished(() => source.close())
    const admin = await MqAdmin.start(source.nameServer)
    onTestFinished(() => admin.close())
    const [broker = ''] = source.brokers
    const run = (command: string) => admin.run(`${command} -b ${broker}`)
    for (const topic of topics) await run(`updateTopic -t ${topic} -r 3 -w 3`)
    for (const group of groups) await run(`updateSubGroup -g ${group} -r 4`)
    const listing: string[] = []
    for (const [user, all] of Object.entries(policies)) {
      await run(
        `createUser -u ${user} -p ${user}-secret -t ${user === 'boss' ? 'Super' : 'Normal'}`,
      )
      for (const policy of all) await run(`createAcl -s User:${user} ${policy}`)
      if (user === 'disabled') await run('updateUser -u disabled -s disable')
      listing.push(await run(`getUser -u ${user}`))
    }
    listing.push(await run('listUser'), await run('listAcl'))
    writeFileSync(join(folder, 'users.txt'), listing.join('\n'))

    const node = await startTestNode([
      'listeners=PLAINTEXT://127.0.0.1:0,KEYS://127.0.0.1:0',
      'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,KEYS:SASL_PLAINTEXT',
      'samsa.listener.protocol.map=KEYS:rocketmq',
      'connection.failed.authentication.delay.ms=1',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
      'offsets.topic.num.partitions=1',
    ])
    onTestFinished(() => node.close())
    const report = await samsaOutput(node.port, [
      'import',
      '--execute',
      '--rocketmq-acl',
      join(folder, 'users.txt'),
      '--rocketmq-topics',
      join(folder, 'config/topics.json'),
      '--rocketmq-groups',
      join(folder, 'config/subscriptionGroup.json'),
    ])
    // With the topic of traces.
    expect(report).toMatch(/topic +4 +0 +0\ngroup +2 +0 +0\nuser +4 +0 +1\n/)
    expect(report).not.toContain("note: group '")
    const counts: number[] = []
    for (const user of Object.keys(policies)) {
      const there = await rightsAt(broker, user)
      expect(await rightsAt(node.portOf('KEYS'), user), user).toEqual(there)
      // RocketMQ's name server gives routes to anybody, and no client sends or pulls without one.
      const keys = { accessKey: user, secretKey: `${user}-secret` }
      const client = await WireClient.connect(node.portOf('KEYS'), keys)
      onTestFinished(() => client.close())
      for (const topic of topics.filter((one) => there.some((right) => right.endsWith(one)))) {
        await client.call('GET_ROUTEINFO_BY_TOPIC', { topic })
      }
      counts.push(there.length)
    }
    expect(counts).toEqual([4, 5, 2, 0, 8])
  }, 600_000)
})
