// Client quotas with Kafka's tools: set and described with kafka-configs, and enforced on Java
// producers.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { expectFigure } from '../../support/conformance/figures.ts'
import { java } from '../../support/conformance/java.ts'
import { kafkaTools, lines, type RunTool } from '../../support/conformance/kafka-tools.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'

const mebibyte = 1024 * 1024
const recordBytes = 10_000

conformanceSuite('Client quotas with Java tools', ['java'], () => {
  let cluster: Cluster
  let tools: RunTool

  beforeAll(async () => {
    cluster = await startCluster()
    tools = kafkaTools(cluster.bootstrap)
  })
  afterAll(() => cluster?.close())

  const alter = (entity: readonly string[], ...args: string[]) =>
    tools('configs', ['--alter', ...entity, ...args], { allowFailure: true })
  const described = async (...entity: string[]) =>
    lines(await tools('configs', ['--describe', ...entity])).join('\n')
  const user = (name: string) => ['--entity-type', 'users', '--entity-name', name]
  const client = (name: string) => ['--entity-type', 'clients', '--entity-name', name]
  const quota = (key: string, value: number) => ['--add-config', `${key}=${value}`]

  it('are set, described and removed, for users, clients, both and defaults', async () => {
    await alter([...user('ada'), ...client('app')], ...quota('producer_byte_rate', 1024))
    await alter(user('ada'), ...quota('request_percentage', 12.5))
    await alter(['--entity-type', 'clients', '--entity-default'], ...quota('consumer_byte_rate', 9))
    expect(await described(...user('ada'), ...client('app'))).toMatch(
      /Quota configs for user-principal 'ada', client-id 'app' are producer_byte_rate=1024/,
    )
    expect(await described(...user('ada'))).toContain('request_percentage=12.5')
    expect(await described('--entity-type', 'clients', '--entity-default')).toMatch(
      /Quota configs for the default client-id are consumer_byte_rate=9/,
    )
    await alter(user('ada'), '--delete-config', 'request_percentage')
    expect(await described(...user('ada'))).not.toContain('request_percentage')
  })

  it('set and remove connection_creation_rate for an IP address', async () => {
    const address = ['--entity-type', 'ips', '--entity-name', '10.9.8.7']
    await alter(address, ...quota('connection_creation_rate', 50))
    expect(await described(...address)).toMatch(/ip '10.9.8.7' are connection_creation_rate=50/)
    await alter(address, '--delete-config', 'connection_creation_rate')
    expect(await described(...address)).not.toContain('connection_creation_rate')
  })

  it('are refused for an unknown quota key', async () => {
    const refused = await alter(client('app'), ...quota('shoe_size', 44))
    expect(refused.text).toMatch(/shoe_size|Invalid|Unknown/)
    expect(await described(...client('app'))).not.toContain('shoe_size')
  })

  it('limit a producer to its quota over 30 s, without slowing another', async () => {
    const bytesPerSecond = 2 * mebibyte
    await alter(client('held'), ...quota('producer_byte_rate', bytesPerSecond))
    await tools('topics', ['--create', '--topic', 'held', '--partitions', '1'])
    const topicAndSize = ['--topic', 'held', '--record-size', String(recordBytes)]
    const perform = async (clientId: string, records: number, perSecond: number) => {
      const run = await java('org.apache.kafka.tools.ProducerPerformance', [
        ...topicAndSize,
        '--num-records',
        String(records),
        '--throughput',
        String(perSecond),
        '--producer-props',
        `bootstrap.servers=${cluster.bootstrap}`,
        `client.id=${clientId}`,
        'batch.size=100000',
        'delivery.timeout.ms=120000',
      ])
      return steadyRate(lines(run))
    }
    const seconds = 42
    const [held, free] = await Promise.all([
      perform('held', Math.round((bytesPerSecond * seconds) / recordBytes), -1),
      perform('free', 400 * seconds, 400),
    ])
    // The unthrottled producer aims for 4 MB/s. Two JVMs on a busy machine may fall short of their
    // allowed rates; clients/quota-rate.test.ts measures the accuracy.
    expect(held / bytesPerSecond).toBeLessThan(1.25)
    expectFigure(1 - free / (400 * recordBytes), 0.2, 'shortfall of the client without a quota')
    expectFigure(1 - held / bytesPerSecond, 0.2, 'shortfall of the client with a quota')
    expectFigure(held / bytesPerSecond, 1.05, 'share of its quota')
  }, 240_000)
})

/** Bytes per second from ProducerPerformance's five-second reports, excluding start and end. */
function steadyRate(report: readonly string[]): number {
  const spans = report.flatMap((line) => {
    const [, records, perSecond] = /^(\d+) records sent, ([\d.]+) records\/sec/.exec(line) ?? []
    if (line.includes('99.9th') || records === undefined) return []
    return [{ records: Number(records), seconds: Number(records) / Number(perSecond) }]
  })
  const steady = spans.slice(1, -1)
  expect(steady.length).toBeGreaterThan(3)
  const sum = (read: (span: (typeof spans)[number]) => number) =>
    steady.reduce((total, span) => total + read(span), 0)
  return (sum(({ records }) => records) * recordBytes) / sum(({ seconds }) => seconds)
}
