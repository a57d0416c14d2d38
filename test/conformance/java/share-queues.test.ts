// The effect of record headers on share groups for topics with queue.enable, tested with Kafka's
// own share consumer, which is unaware of them.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { ShareConsumers } from '../../support/conformance/share-consumers.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'

conformanceSuite('share groups on queue topics', ['java'], () => {
  let cluster: Cluster
  let consumers: ShareConsumers
  let topics = 0

  beforeAll(async () => {
    cluster = await startCluster({
      configs: {
        'group.share.min.heartbeat.interval.ms': '500',
        'group.share.heartbeat.interval.ms': '500',
      },
    })
    consumers = new ShareConsumers(cluster.bootstrap)
  })
  afterAll(async () => {
    await consumers?.close()
    await cluster?.close()
  })

  async function fresh(...configs: readonly string[]) {
    const topic = `queue-${++topics}`
    const group = `group-${topics}`
    await consumers.tell('createTopic', topic, 1, 'queue.enable=true', ...configs)
    await consumers.tell('configure', group, 'share.auto.offset.reset=earliest')
    return { topic, group }
  }

  it('does not deliver expired records', async () => {
    const { topic, group } = await fresh()
    await consumers.tell('send', topic, 'late', 'x-ttl-ms=0')
    await consumers.tell('send', topic, 'lasting', 'x-ttl-ms=600000')
    await consumers.tell('send', topic, 'plain')
    const member = await consumers.open(group, topic)
    expect((await member.collect(2)).map(({ value }) => value)).toEqual(['lasting', 'plain'])
    await member.close()
  })

  it('delivers only records that match share.filter, and refuses an invalid filter', async () => {
    const { topic, group } = await fresh()
    await consumers.tell('configure', group, "share.filter=tag='red'or(price>10)")
    for (const [value, header] of [
      ['a', 'x-tag=red'],
      ['b', 'x-tag=blue'],
      ['c', 'price=12'],
      ['d', 'price=9'],
    ]) {
      await consumers.tell('send', topic, value ?? '', header ?? '')
    }
    const member = await consumers.open(group, topic)
    expect((await member.collect(2)).map(({ value }) => value)).toEqual(['a', 'c'])
    await member.close()
    const wrong = consumers.tell('configure', group, 'share.filter=tag==1')
    await expect(wrong).rejects.toThrow('InvalidConfigurationException')
  })

  it('delivers urgent records first', async () => {
    const { topic, group } = await fresh()
    await consumers.tell('produce', topic, 1000, 'n')
    await consumers.tell('send', topic, 'urgent', 'x-priority=7')
    const member = await consumers.open(group, topic, ['max.poll.records=10'])
    const values = (await member.collect(11)).map(({ value }) => value)
    expect(values.slice(0, 2)).toEqual(['urgent', 'n0'])
    await member.close()
  })

  it('traces a record, and samsa message trace shows its events', async () => {
    const { topic, group } = await fresh('queue.trace.sample=1')
    await consumers.tell('send', topic, 'told')
    const member = await consumers.open(group, topic, ['share.acknowledgement.mode=explicit'])
    await member.collect(1, (polled) => member.acknowledge('ACCEPT', polled))
    await member.commit()
    await member.close()
    const story = async () => {
      const args = ['message', 'trace', `${topic}:0:0`, '--json']
      const { stdout } = await runSamsa([...args, '--bootstrap-server', cluster.bootstrap])
      return (JSON.parse(stdout) as { event: string }[]).map(({ event }) => event)
    }
    const isWhole = async () => (await story()).length >= 3
    await waitFor(isWhole, { what: 'the story', timeoutMs: 60_000 })
    expect(await story()).toEqual(['written', 'delivered', 'accepted'])
  })
})
