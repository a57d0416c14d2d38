// Producers whose transaction timed out can abort and continue, however they notice the timeout.
// Apache Kafka allows this in fewer cases; only those run against it.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { python, readWithConfluent } from '../../support/conformance/confluent-client.ts'
import { goRun } from '../../support/conformance/go-tests.ts'
import { java } from '../../support/conformance/java.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir, targetKind } from '../../support/conformance/target.ts'

const program = `${repositoryDir}/test/java/transactions/TimedOut.java`
const firstProtocol = ['--feature', 'transaction.version=1']
const isKafka = targetKind() === 'kafka'
const all = ['abort', 'commit', 'send', 'offsets']

conformanceSuite('recovery from a transaction timeout', ['python', 'java', 'go'], () => {
  let cluster: Cluster

  beforeAll(async () => {
    const interval = 'transaction.abort.timed.out.transaction.cleanup.interval.ms'
    cluster = await startCluster({ configs: { [interval]: '500' } })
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

  it('with the Java client', async () => {
    const ways = isKafka ? ['abort', 'send'] : all
    await expectOthersOnly('late-java', ways, (args) => java(program, args))
  })

  it('with franz-go', async () => {
    const ways = isKafka ? ['abort', 'send'] : ['abort', 'commit', 'send']
    await expectOthersOnly('late-franz-go', ways, (args) => goRun('timedout', { args }))
  })

  it.skipIf(isKafka)('with librdkafka', async () => {
    await expectOthersOnly('late-librdkafka', all, (args) => python('timed_out.py', args))
  })

  it.skipIf(isKafka)('with the Java client and transaction.version=1', async () => {
    const server = ['--bootstrap-server', cluster.bootstrap]
    const features = 'org.apache.kafka.tools.FeatureCommand'
    await java(features, [...server, 'downgrade', ...firstProtocol])
    await expectOthersOnly('late-java-first', all, (args) => java(program, args))
  })
})
