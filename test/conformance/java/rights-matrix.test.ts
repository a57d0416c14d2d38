// The oracle of test/integration/broker/access/authorization: checks that Apache Kafka still gives
// the recorded responses.

import { afterAll, beforeAll } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { startKafkaOfRights } from '../../support/rights/kafka.ts'
import type { RightsTarget } from '../../support/rights/matrix.ts'
import { itRespondsAsKafka } from '../../support/rights/suite.ts'

conformanceSuite('Authorization in Apache Kafka 4.3.1', ['java'], () => {
  let kafka: RightsTarget

  beforeAll(async () => {
    kafka = await startKafkaOfRights()
  })
  afterAll(() => kafka?.close())

  itRespondsAsKafka(() => kafka)
})
