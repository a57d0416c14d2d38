// The console's views of risks, lag, messages, schemas, queues and tables, in Chromium against one
// node. The tests are in the views-*.ts files beside it. SAMSA_TEST_SCREENSHOTS=DIR: pictures.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { smallStage } from '../../support/console/small-stage.ts'
import { findingTests } from './views-findings.ts'
import { messageTests } from './views-messages.ts'
import { queueTests } from './views-queues.ts'
import { schemaTests } from './views-schemas.ts'
import { statusTests } from './views-status.ts'
import { tableTests } from './views-table.ts'

conformanceSuite("The console's views", ['chromium'], () => {
  const stage = smallStage()
  describe('findings', () => findingTests(stage))
  describe('status', () => statusTests(stage))
  describe('messages', () => messageTests(stage))
  describe('schemas', () => schemaTests(stage))
  describe('queues', () => queueTests(stage))
})

conformanceSuite("The console's view of a table", ['chromium'], () => {
  const bucket = mkdtempSync(join(tmpdir(), 'samsa-console-'))
  afterAll(() => rmSync(bucket, { recursive: true }))
  tableTests(smallStage({ configs: { 'samsa.bucket': bucket } }))
})
