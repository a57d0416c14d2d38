// Kafka Streams goes on after its transaction has timed out, and producers can abort and continue.
// Apache Kafka allows the latter in fewer cases; only those run against it.

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { python, readWithConfluent } from '../../support/conformance/confluent-client.ts'
import { goRun } from '../../support/conformance/go-tests.ts'
import { java } from '../../support/conformance/java.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { runStreams } from '../../support/conformance/streams-app.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir, targetKind } from '../../support/conformance/target.ts'

const program = `${repositoryDir}/test/java/transactions/TimedOut.java`
const firstProtocol = ['--feature', 'transaction.version=1']
const isKafka = targetKind() === 'kafka'

conformanceSuite('recovery from a transaction timeout', ['python', 'java', 'streams', 'go'], () => {
  let cluster: Cluster

  beforeAll(async () => {
    const interval = 'transaction.abort.timed.out.transaction.cleanup.interval.ms'
    cluster = await startCluster({
      configs: { [interval]: '500', 'group.initial.rebalance.delay.ms': '0' },
    })
  })
  afterAll(() => cluster?.close())

  async function expectOthersOnly(
    topic: string,
    ways: readonly string[],
    run: (args: string[]) => Promise<unknown>,
  ): Promise<void> {
    await createTopic(cluster.bootstrap, topic, 1)
    await run([cluster.bootstrap, topic, ...ways])
    const records = await readWithConfluent(cluster.bootstrap, topic, ways.length)
    expect(records.map(({ value }) => value.toString())).toEqual(ways)
  }

  async function expectStreamsGoesOn(prefix: string): Promise<void> {
    const ways = ['same', 'other', 'offsets']
    for (const way of ways) {
      for (const role of ['in', 'same', 'other']) {
        await createTopic(cluster.bootstrap, `${prefix}-${way}-${role}`, 1)
      }
    }
    await runStreams('TimedOutStream.java', [cluster.bootstrap, prefix, ...ways])
    const records = await readWithConfluent(cluster.bootstrap, `${prefix}-other-other`, 1)
    expect(records.map(({ value }) => value.toString())).toEqual(['other-late'])
  }

  it('with Kafka Streams', () => expectStreamsGoesOn('late-streams'))

  it('with the Java client', async () => {
    const ways = isKafka ? ['abort', 'send'] : ['abort', 'commit', 'send']
    await expectOthersOnly('late-java', ways, (args) => java(program, args))
  })

  it('with franz-go', async () => {
    const ways = isKafka ? ['abort', 'send'] : ['abort', 'commit', 'send']
    await expectOthersOnly('late-franz-go', ways, (args) => goRun('timedout', { args }))
  })

  it.skipIf(isKafka)('with librdkafka', async () => {
    const ways = ['abort', 'commit', 'send', 'offsets']
    await expectOthersOnly('late-librdkafka', ways, (args) => python('timed_out.py', args))
  })

  // Java's client then speaks as its versions before 4.0 do.
  describe('and transaction.version=1', () => {
    beforeAll(async () => {
      const server = ['--bootstrap-server', cluster.bootstrap]
      const features = 'org.apache.kafka.tools.FeatureCommand'
      await java(features, [...server, 'downgrade', ...firstProtocol])
    })

    it('with Kafka Streams', () => expectStreamsGoesOn('late-streams-first'))

    it.skipIf(isKafka)('with the Java client', async () => {
      await expectOthersOnly('late-java-first', ['abort', 'send'], (args) => java(program, args))
    })
  })
})
