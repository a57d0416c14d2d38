// examples/celery, by the commands of its README. Also runs with SAMSA_TEST_TARGET=rabbitmq.

import { expect, it, onTestFinished } from 'vitest'
import { Example } from '../../support/conformance/example.ts'
import { installed } from '../../support/conformance/installed.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { amqpUrl, nodeAt } from '../../support/rabbit/broker.ts'
import { startBroker } from '../../support/rabbit/start-broker.ts'

conformanceSuite('examples/celery', ['celery'], () => {
  it('returns the results of its tasks to the caller', { timeout: 600_000 }, async () => {
    const broker = await startBroker()
    onTestFinished(() => broker.close())
    const env = { AMQP_URL: `${amqpUrl(nodeAt(broker, 0).amqp)}//` }
    const example = new Example('celery', { env, path: [installed('celery', 'bin')] })
    example.start('celery -A')
    expect(await example.run('call.py')).toEqual(example.shownLines)
  })
})
