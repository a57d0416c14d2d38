// Share groups, dead letters and delayed records on tiered topics, and through a restore.

import { connect as connectJobs, type Job, UnrecoverableError } from '@samsa/client/client'
import { connect } from 'amqplib'
import { describe, expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { freePort } from '../../../../support/conformance/ports.ts'
import { produceRaw } from '../../../../support/conformance/raw-produce.ts'
import { amqpUrl, messagingSettings } from '../../../../support/messaging-nodes.ts'
import { queueBatch } from '../../../../support/queue-records.ts'
import { type Acquired, ShareWorker, shareNodeSettings } from '../../../../support/share-worker.ts'
import {
  eventually,
  makeBucket,
  remoteOnly,
  startTieredNode,
} from '../../../../support/tiering/tiered-node.ts'
import { createTopic } from '../../../../support/topics.ts'

const restoring = [...shareNodeSettings, 'samsa.restore.from=latest']
const valuesOf = (taken: readonly Acquired[]) => taken.map(({ record }) => String(record?.value))

describe('a tiered queue', { timeout: 180_000 }, () => {
  it('delivers and dead-letters from the bucket, and goes on after a restore', async () => {
    const bucket = makeBucket()
    const old = await startTieredNode(bucket, shareNodeSettings)
    await createTopic(old.client, 'jobs', { configs: { ...remoteOnly, 'queue.enable': 'true' } })
    const configs = { 'errors.deadletterqueue.group.enable': 'true' }
    await createTopic(old.client, 'dlq.jobs', { configs })
    const settings = [
      'share.auto.offset.reset=earliest',
      'errors.deadletterqueue.topic.name=dlq.jobs',
      'errors.deadletterqueue.copy.record.enable=true',
    ]
    await samsaOutput(old.node.port, ['config', 'set', '--group', 'g', ...settings])
    await old.produce('jobs', ['a', 'b'])
    await old.offDisk('jobs')
    const worker = await new ShareWorker(old.client, 'g', 'jobs').join()
    expect(valuesOf(await worker.work(2, 'reject'))).toEqual(['a', 'b'])
    await eventually(async () => expect(await old.values('dlq.jobs')).toEqual(['a', 'b']))
    await worker.leave()
    await old.produce('jobs', ['c'])
    await old.backUp()
    await old.close()

    const { client } = await startTieredNode(bucket, restoring)
    const next = await eventually(() => new ShareWorker(client, 'g', 'jobs').join())
    expect(valuesOf(await next.work(1, 'accept'))).toEqual(['c'])
  })

  it('has the results, errors, ids, flows and pause of its jobs after a restore', async () => {
    const bucket = makeBucket()
    const start = async (settings: readonly string[]) => {
      const bootstrap = `127.0.0.1:${await freePort()}`
      const node = await startTieredNode(bucket, [...settings, `samsa.grpc.listener=${bootstrap}`])
      const client = await connectJobs({ bootstrap })
      onTestFinished(() => client.close())
      return { ...node, queue: await client.queue<number>('sums') }
    }
    const ran: number[] = []
    const sum = async ({ data, getChildrenValues }: Job<number>) => {
      ran.push(data)
      if (data < 0) throw new UnrecoverableError('negative')
      return Object.values(await getChildrenValues<number>()).reduce((a, b) => a + b, data)
    }
    const old = await start(shareNodeSettings)
    old.queue.work(sum, { onError() {} })
    await old.queue.addBulk([
      { data: 8, id: 'done' },
      { data: -1, id: 'dead' },
    ])
    const children = [{ data: 2 }, { data: 4, delay: 3_600_000 }]
    const flow = await old.queue.addFlow({ data: 1, children })
    const [early = '', late = ''] = flow.children.map(({ id }) => id)
    await old.queue.waitFor(early)
    await eventually(async () => expect(await old.queue.counts()).toMatchObject({ dead: 1 }))
    await old.queue.pause()
    await old.queue.close()
    await old.backUp()
    await old.close()

    const { queue } = await start(restoring)
    expect(await queue.getJob('done')).toMatchObject({ state: 'completed', result: 8 })
    const error = expect.stringContaining('negative')
    expect(await queue.getJob('dead')).toMatchObject({ state: 'failed', error })
    expect(await queue.add(16, { id: 'done' })).toMatchObject({ isDuplicate: true })
    expect(await queue.isPaused()).toBe(true)
    await queue.resume()
    queue.work(sum)
    await queue.promote(late)
    expect(await queue.waitFor(flow.id)).toBe(7)
    expect(ran).toEqual([8, -1, 2, 4, 1])
  })

  it('delivers by strict priorities from the bucket', async () => {
    const tiered = await startTieredNode(makeBucket(), [...shareNodeSettings, ...messagingSettings])
    await createTopic(tiered.client, 'jobs', { configs: remoteOnly })
    const connection = await connect(amqpUrl(tiered.node.portOf('AMQP')))
    const channel = await connection.createConfirmChannel()
    await channel.assertQueue('jobs', { maxPriority: 5 })
    for (const priority of [0, 1, 5]) channel.sendToQueue('jobs', Buffer.from('a'), { priority })
    await channel.waitForConfirms()
    await tiered.offDisk('jobs')
    expect(await channel.get('jobs')).toMatchObject({ properties: { priority: 5 } })
    await connection.close()
  })

  it.each([true, false])(
    'restores what waits in a delayed exchange (all topics: %s)',
    async (all) => {
      const settings = [...shareNodeSettings, ...messagingSettings]
      const bucket = makeBucket()
      const old = await startTieredNode(bucket, [
        ...settings,
        `samsa.backup.all.topics.enable=${all}`,
      ])
      const connection = await connect(amqpUrl(old.node.portOf('AMQP')))
      const channel = await connection.createConfirmChannel()
      const options = { arguments: { 'x-delayed-type': 'direct' } }
      await channel.assertExchange('later', 'x-delayed-message', options)
      await channel.assertQueue('jobs')
      channel.publish('later', 'k', Buffer.from('a'), { headers: { 'x-delay': 3_600_000 } })
      channel.sendToQueue('jobs', Buffer.from('ready'))
      await channel.waitForConfirms()
      await connection.close()
      await old.backUp()
      await old.close()

      const { node, values, report } = await startTieredNode(bucket, [...settings, ...restoring])
      const held = () => samsaOutput(node.port, ['topic', 'held', '__delayed_messages', '--json'])
      expect(JSON.parse(await eventually(held)).records).toHaveLength(1)
      expect(await eventually(() => values('jobs'))).toEqual(all ? ['ready'] : [])
      expect((await report()).localTopics).toEqual(all ? [] : ['jobs'])
    },
  )

  it('keeps a waiting record on the disk and hidden, and has it after a restore', async () => {
    const bucket = makeBucket()
    const old = await startTieredNode(bucket, shareNodeSettings)
    await createTopic(old.client, 'jobs', { configs: { ...remoteOnly, 'queue.enable': 'true' } })
    const send = (value: string, delayMs: number) => {
      const headers = { 'x-delay-ms': String(delayMs) }
      const records = queueBatch([{ value, headers, timestampMs: Date.now() }])
      return produceRaw(old.client, { topic: 'jobs', records })
    }
    await send('soon', 100)
    await old.offDisk('jobs')
    await send('tomorrow', 86_400_000)
    await old.produce('jobs', ['now'])
    await old.backUp()
    expect(await old.values('jobs')).toEqual(['soon', 'now'])
    await old.close()

    const { node, values, offsetOf } = await startTieredNode(bucket, restoring)
    expect(await eventually(() => values('jobs'))).toEqual(['soon', 'now'])
    expect(await offsetOf('jobs', -4)).toBeGreaterThan(0)
    const held = await samsaOutput(node.port, ['topic', 'held', 'jobs', '--json'])
    expect(JSON.parse(held).records).toHaveLength(1)
  })
})
