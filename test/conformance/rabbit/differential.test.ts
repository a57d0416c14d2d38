// Generated sequences of AMQP, STOMP and the management API, against Samsa and RabbitMQ: their
// clients must see the same, but for test/support/rabbit/differential/differences.ts.
// SAMSA_RABBIT_SEQUENCES sets how many, and SAMSA_TEST_SEED the seed of the first.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { Cluster } from '../../support/conformance/cluster.ts'
import { tail } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { sizeFromEnvironment } from '../../support/conformance/target.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { startMessagingCluster } from '../../support/messaging-nodes.ts'
import { runSequences, summaryOf } from '../../support/rabbit/differential/run.ts'
import { startRabbitMq } from '../../support/rabbit/rabbitmq.ts'
import { asBroker, fewInternalPartitions } from '../../support/rabbit/start-broker.ts'

const count = sizeFromEnvironment('SAMSA_RABBIT_SEQUENCES', 100)
const timeout = 900_000 + 3_000 * count

conformanceSuite('beside RabbitMQ', ['rabbitmq'], () => {
  it(`${count} sequences differ only as listed`, { timeout }, async () => {
    // One node of RabbitMQ is the oracle for any number of ours.
    const theirs = await startRabbitMq(1, { isFrugal: true })
    onTestFinished(() => theirs.close())
    const cluster = await startMessagingCluster({ configs: fewInternalPartitions })
    onTestFinished(() => cluster.close())

    const brokers = { ours: asBroker(cluster), theirs }
    const report = await runSequences(brokers, freshSeed, count).catch((cause: unknown) => {
      throw new Error(`the sequences did not end\n${endsOfLogs(cluster)}`, { cause })
    })
    console.log(`From seed ${freshSeed}, ${summaryOf(report)}`)
    if (report.unlisted.length > 0) expect.fail(report.unlisted.join('\n\n'))
    // Signs that explained everything would pass any broker.
    if (count >= 50) expect(report.same).toBeGreaterThan(0.7 * count)
  })
})

/** Other sequences go on while one waits, so its warnings may lie far before the end. */
function endsOfLogs({ nodes }: Cluster): string {
  const ends = nodes.map(({ id, dir }) => {
    const log = readFileSync(join(dir, 'samsa.log'), 'utf8')
    const warnings = log.match(/^.*\b(warn|error)\b.*$/gim)?.join('\n') ?? ''
    return `The last warnings of node ${id}:\n${tail(warnings)}\nThe end of its log:\n${tail(log)}`
  })
  return ends.join('\n')
}
