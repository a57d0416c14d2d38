// An unready pod leaves its Service, so no topic may make a node unready.

import { expect, it, onTestFinished } from 'vitest'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { batchOf } from '../../support/disk/log-fixture.ts'
import { startTestNode } from '../../support/node.ts'
import { createTopic } from '../../support/topics.ts'

it('a node stays ready while it creates the partitions of a large topic', async () => {
  const node = await startTestNode()
  onTestFinished(() => node.close())
  const client = await node.connect()
  const partitions = 500
  const done = new AbortController()
  const create = async () => {
    await createTopic(client, 'large', { partitions, timeoutMs: 120_000 })
    return await produceRaw(client, {
      topic: 'large',
      partition: partitions - 1,
      records: batchOf(['a']),
    })
  }
  const created = create().finally(() => done.abort())
  const reports = new Set<string>()
  while (!done.signal.aborted) {
    const response = await fetch(`http://127.0.0.1:${node.httpPort}/readyz`)
    const text = await response.text()
    if (!response.ok) reports.add(text)
  }
  expect([(await created).error, [...reports]]).toEqual(['NONE', []])
})
