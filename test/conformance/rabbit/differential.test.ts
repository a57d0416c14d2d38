// Generated sequences of AMQP, STOMP and the management API, against Samsa and RabbitMQ: their
// clients must see the same, but for test/support/rabbit/differential/differences.ts.
// SAMSA_RABBIT_SEQUENCES sets how many, and SAMSA_TEST_SEED the seed of the first.

import { expect, it, onTestFinished } from 'vitest'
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
    const ours = asBroker(await startMessagingCluster({ configs: fewInternalPartitions }))
    onTestFinished(() => ours.close())

    const report = await runSequences({ ours, theirs }, freshSeed, count)
    console.log(`From seed ${freshSeed}, ${summaryOf(report)}`)
    if (report.unlisted.length > 0) expect.fail(report.unlisted.join('\n\n'))
    // Signs that explained everything would pass any broker.
    if (count >= 50) expect(report.same).toBeGreaterThan(0.7 * count)
  })
})
