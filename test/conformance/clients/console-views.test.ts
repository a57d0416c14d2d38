// The console's views of risks, lag, messages, schemas and queues, in Chromium against one node.
// The tests are in the views-*.ts files beside this one. SAMSA_TEST_SCREENSHOTS=DIR: pictures.

import { describe } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { smallStage } from '../../support/console/small-stage.ts'
import { findingTests } from './views-findings.ts'
import { messageTests } from './views-messages.ts'
import { queueTests } from './views-queues.ts'
import { schemaTests } from './views-schemas.ts'
import { statusTests } from './views-status.ts'

conformanceSuite("The console's views", ['chromium'], () => {
  const stage = smallStage()
  describe('findings', () => findingTests(stage))
  describe('status', () => statusTests(stage))
  describe('messages', () => messageTests(stage))
  describe('schemas', () => schemaTests(stage))
  describe('queues', () => queueTests(stage))
})
