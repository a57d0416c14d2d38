// Every API in every version, for principals with no, some and all rights: responses match Apache
// Kafka's, as recorded in test/vectors.

import { afterAll, beforeAll, describe } from 'vitest'
import type { RightsTarget } from '../../../../support/rights/matrix.ts'
import { startSamsaOfRights } from '../../../../support/rights/samsa.ts'
import { itRespondsAsKafka } from '../../../../support/rights/suite.ts'

const startTimeoutMs = 300_000
let samsa: RightsTarget

beforeAll(async () => {
  samsa = await startSamsaOfRights()
}, startTimeoutMs)
afterAll(() => samsa?.close())

describe('authorization matches Apache Kafka 4.3.1', () => itRespondsAsKafka(() => samsa))
