// A new node restores a lost one from nothing but its bucket.

import { randomUuid } from '@samsa/broker/runtime/uuid'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { describe, expect, it } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { produceRaw } from '../../../../support/conformance/raw-produce.ts'
import type { KafkaClient } from '../../../../support/kafka-client.ts'
import {
  eventually,
  keysIn,
  makeBucket,
  startTieredNode,
} from '../../../../support/tiering/tiered-node.ts'
import { createTopic } from '../../../../support/topics.ts'

const tiered = { configs: { 'remote.storage.enable': 'true' } }
const restoring = ['samsa.restore.from=latest']

async function commit(client: KafkaClient, offsets: Record<string, number>) {
  const topics = Object.entries(offsets).map(([name, committedOffset]) => ({
    name,
    partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }],
  }))
  await eventually(async () => {
    await client.send('findCoordinator', 3, { key: 'g' })
    const response = await client.send('offsetCommit', 8, { groupId: 'g', memberId: '', topics })
    expect(response.topics[0]?.partitions[0]?.errorCode).toBe(0)
  })
}

async function committed(client: KafkaClient) {
  const { topics } = await client.send('offsetFetch', 7, { groupId: 'g', topics: null })
  return Object.fromEntries(topics.map((one) => [one.name, one.partitions[0]?.committedOffset]))
}

describe('a restore', { timeout: 180_000 }, () => {
  it('brings back records and positions, says what it lost, and leaves the old objects', async () => {
    const bucket = makeBucket()
    const old = await startTieredNode(bucket, ['samsa.backup.all.topics.enable=false'])
    await createTopic(old.client, 'events', tiered)
    await createTopic(old.client, 'table', { configs: { 'cleanup.policy': 'compact' } })
    await createTopic(old.client, 'local')
    await old.produce('events', ['a', 'b'])
    await old.produce('local', ['x'])
    const row = { key: Buffer.from('k'), value: Buffer.from('v'), timestampMs: Date.now() }
    await produceRaw(old.client, { topic: 'table', records: encodeBatch([row]) })
    await commit(old.client, { events: 3, table: 1, local: 1 })
    await old.backUp()
    await old.produce('events', ['lost'])
    await old.close()
    const before = keysIn(bucket)

    const second = await startTieredNode(bucket, restoring)
    expect(await eventually(() => second.values('events'))).toEqual(['a', 'b'])
    expect(await second.offsetOf('events', -4)).toBe(2)
    expect(await eventually(() => second.values('table'))).toEqual(['v'])
    expect(await second.produce('events', ['c'])).toBe(2)
    const positions = { events: 2, table: 1, local: 0 }
    await eventually(async () => expect(await committed(second.client)).toEqual(positions))
    const { restoreReport, restoredFrom } = await second.report()
    expect(restoreReport.join('\n')).toMatch(/Restored 3 topics.*\n.*events.*\nEmpty.*: local\./)
    await second.backUp()
    await second.node.restart()
    await second.close()
    expect(keysIn(bucket).filter((key) => key.includes(restoredFrom))).toEqual(before)

    await expect(startTieredNode(bucket, [`samsa.restore.from=${restoredFrom}`])).rejects.toThrow(
      `restored from ${restoredFrom}`,
    )
    const retired = `samsa.restore.retired.clusters=${restoredFrom}`
    const third = await startTieredNode(bucket, [...restoring, retired])
    await eventually(async () => expect(await committed(third.client)).toEqual(positions))
    expect(await third.values('events')).toEqual(['a', 'b', 'c'])
    await eventually(async () => expect((await third.report()).notes.join()).toContain('for a day'))
    expect(keysIn(bucket).filter((key) => key.includes(restoredFrom))).toEqual(before)
  })

  it('keeps a fixed id, whose backup no empty cluster replaces', async () => {
    const [bucket, clusterId] = [makeBucket(), randomUuid()]
    const always = [...restoring, 'samsa.restore.new.if.empty=true']
    const first = await startTieredNode(bucket, always, { clusterId })
    await createTopic(first.client, 'events', tiered)
    await first.produce('events', ['a'])
    await first.backUp()
    await first.node.restart()
    await first.close()
    const before = keysIn(bucket)
    await expect(startTieredNode(bucket, [], { clusterId })).rejects.toThrow(
      /CLUSTER_ID.*samsa.restore.from=latest/,
    )
    expect(keysIn(bucket)).toEqual(before)

    const values = ['a']
    for (const value of ['b', 'c']) {
      const next = await startTieredNode(bucket, always, { clusterId })
      await eventually(() => next.produce('events', [value]))
      values.push(value)
      expect(await next.values('events')).toEqual(values)
      expect(await next.client.send('metadata', 12, { topics: [] })).toMatchObject({ clusterId })
      await next.backUp()
      await next.close()
    }
    expect(keysIn(bucket)).toEqual(expect.arrayContaining(before))
  })

  it('refuses ACLs that nothing would enforce, unless told to', async () => {
    const bucket = makeBucket()
    const authorized = [
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
    ]
    const old = await startTieredNode(bucket, authorized)
    const grant = 'acl add --principal User:alice --topic events --operation Read'
    await samsaOutput(old.node.port, grant.split(' '))
    await old.backUp()
    await old.close()
    const before = keysIn(bucket)
    await expect(startTieredNode(bucket, restoring)).rejects.toThrow('set authorizer.class.name')
    expect(keysIn(bucket)).toEqual(before)

    const accepted = 'samsa.restore.without.authorizer.enable=true'
    const open = await startTieredNode(bucket, [...restoring, accepted])
    expect((await open.report()).restoreReport.join()).toMatch(/1 ACL .*protect nothing/)
    await open.backUp()
    await open.close()
    const closed = await startTieredNode(bucket, [...restoring, ...authorized])
    expect(await samsaOutput(closed.node.port, ['acl', 'list'])).toContain('User:alice')
    expect((await closed.report()).restoreReport.join()).not.toContain('protect nothing')
  })

  it('refuses nodes that are more open than the former ones', async () => {
    const bucket = makeBucket()
    const authorized = [
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
    ]
    const logIns = [
      'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
      'sasl.enabled.mechanisms=SCRAM-SHA-256',
    ]
    const old = await startTieredNode(bucket, [...authorized, ...logIns])
    await createTopic(old.client, 'events', tiered)
    await old.backUp()
    await old.close()
    const restore = (...lines: string[]) => startTieredNode(bucket, [...restoring, ...lines])
    await expect(restore(...authorized)).rejects.toThrow('set SASL or ssl.client.auth')
    await expect(restore(...logIns)).rejects.toThrow('set authorizer.class.name')
    const allowing = restore(...authorized, ...logIns, 'allow.everyone.if.no.acl.found=true')
    await expect(allowing).rejects.toThrow('remove allow.everyone.if.no.acl.found')
    const same = await restore(...authorized, ...logIns)
    expect((await same.report()).restoreReport.join()).not.toContain('more open')
  })

  it("keeps the retention that topics had from the old broker's file", async () => {
    const bucket = makeBucket()
    const old = await startTieredNode(bucket, ['log.retention.hours=-1'])
    await createTopic(old.client, 'events', tiered)
    await old.produce('events', ['ancient'], 1_000)
    await old.backUp()
    await old.close()
    const { node, values } = await startTieredNode(bucket, restoring)
    expect(await eventually(() => values('events'))).toEqual(['ancient'])
    expect(await samsaOutput(node.port, ['topic', 'describe', 'events'])).toMatch(
      /retention\.ms\W+1/,
    )
  })

  it('refuses a bucket without a backup, and does not guess between two clusters', async () => {
    const bucket = makeBucket()
    await expect(startTieredNode(bucket, restoring)).rejects.toThrow(/has no backup/)
    for (const name of ['one', 'other']) {
      const cluster = await startTieredNode(bucket)
      await createTopic(cluster.client, name, tiered)
      await cluster.backUp()
      await cluster.close()
    }
    await expect(startTieredNode(bucket, restoring)).rejects.toThrow(/one of these clusters: .*, /)
  })
})
