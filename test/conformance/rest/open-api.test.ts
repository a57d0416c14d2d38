// schemathesis makes requests from the OpenAPI document that a node serves, valid and invalid ones,
// and checks the responses against that document.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { installed } from '../../support/conformance/installed.ts'
import { run } from '../../support/conformance/processes.ts'
import { restUrlOf, startRestCluster } from '../../support/conformance/rest-cluster.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { restAt } from '../../support/rest.ts'

const config = `
# Otherwise each request would create a topic or a group, or wait for a minute.
[parameters]
"path.topic" = "orders"
"path.queue" = "orders"
"path.partition" = 0
"path.id" = "0:0"
"query.group" = "workers"
"query.waitMs" = 0

# 400 is for what the document rules out, and 422 for what no schema can say, such as a used key.
[checks.positive_data_acceptance]
expected-statuses = ["2xx", "404", "409", "422", "431"]

# 431 is for a URL that is too long.
[checks.negative_data_rejection]
expected-statuses = ["400", "404", "409", "413", "415", "422", "431"]

# Confluent's batches report each invalid entry in a response with the status 207.
[[operations]]
include-operation-id-regex = "^produceBatchV3"
checks.negative_data_rejection.expected-statuses = ["207", "400", "404", "415", "422", "431"]

# A stream has no end.
[[operations]]
include-operation-id = "events"
enabled = false
`

conformanceSuite('the OpenAPI document', ['schemathesis'], () => {
  it('describes what a node takes and answers', async () => {
    const cluster = await startRestCluster({ 'num.partitions': '1' })
    const cwd = mkdtempSync(join(tmpdir(), 'samsa-open-api-'))
    onTestFinished(async () => {
      await cluster.close()
      rmSync(cwd, { recursive: true })
    })
    const url = restUrlOf(cluster)
    await restAt(() => url).call('POST /queues/orders', { id: 1 })
    writeFileSync(join(cwd, 'schemathesis.toml'), config)
    const args = ['run', `${url}/openapi.json`, '--checks=all', '--max-examples=50']
    const seed = process.env.SAMSA_TEST_SEED
    const more = [
      '--phases=examples,coverage,fuzzing',
      '--no-shrink',
      ...(seed ? [`--seed=${seed}`] : []),
    ]
    const options = {
      cwd,
      env: { NO_PROXY: '*', NO_COLOR: '1' },
      timeoutMs: 840_000,
      allowFailure: true,
    }
    const program = installed('schemathesis', 'bin/schemathesis')
    const { code, stdout } = await run(program, [...args, ...more], options)
    expect(code, stdout.toString()).toBe(0)
    expect(stdout.toString()).toMatch(/Tested: 31\b/)
  })
})
