// Leaders move by every planned way while producers write flat out. The log then has exactly the
// batches that were acknowledged: none is lost with acks=1, and none is stored and yet refused.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { produceRaw } from '../../../../support/conformance/raw-produce.ts'
import { batchOf } from '../../../../support/disk/log-fixture.ts'
import { startThreeNodes, type ThreeNodes } from '../../../../support/replica/three-nodes.ts'
import { createTopicAt } from '../../../../support/topics.ts'

const folder = mkdtempSync(join(tmpdir(), 'plans-'))
let nodes: ThreeNodes
beforeAll(async () => {
  nodes = await startThreeNodes(['broker.session.timeout.ms=60000'])
})
afterAll(async () => {
  await nodes.close()
  rmSync(folder, { recursive: true })
})

const samsa = (line: string) => samsaOutput(nodes.port(1), line.split(' '))
const patience = { timeout: 60_000 }

/** Each loop writes to one node, whether or not that leads. */
async function writing(topic: string, acks: number) {
  const acknowledged: string[] = []
  const counts = new Map<number, number>()
  let sent = 0
  const stop = new AbortController()
  const loop = async (id: number) => {
    const client = await nodes.connect(id)
    while (!stop.signal.aborted) {
      const value = String(sent++)
      const { error } = await produceRaw(client, { topic, acks, records: batchOf([value]) })
      if (error !== 'NONE') continue
      acknowledged.push(value)
      counts.set(id, (counts.get(id) ?? 0) + 1)
    }
  }
  // A node that has stopped ends its connections.
  const loops = Promise.allSettled([...nodes.ids, ...nodes.ids, ...nodes.ids].map(loop))
  return {
    async goesOnAt(id: number) {
      const before = counts.get(id) ?? 0
      await expect.poll(() => counts.get(id) ?? 0, patience).toBeGreaterThan(before + 20)
    },
    async stop() {
      stop.abort()
      await loops
      return acknowledged.sort()
    },
  }
}

it.each([1, -1])('keeps exactly what it has acknowledged with acks=%i', async (acks) => {
  const topic = `moved${acks}`
  await createTopicAt(nodes.port(1), topic, { replicas: [1, 2, 3] })
  const producers = await writing(topic, acks)
  await producers.goesOnAt(1)
  const plan = join(folder, 'plan.json')
  for (const replicas of [[2, 3, 1], [3, 1, 2], [1, 2], [3, 2], [3], [2, 1, 3]]) {
    writeFileSync(
      plan,
      JSON.stringify({ version: 1, partitions: [{ topic, partition: 0, replicas }] }),
    )
    await samsa(`partition reassign --plan ${plan} --execute`)
    await producers.goesOnAt(replicas[0] ?? -1)
  }
  await nodes.stop(2)
  await producers.goesOnAt(1)
  const acknowledged = await producers.stop()
  await nodes.start(2)
  const stored = async () => (await samsa(`consume ${topic} --exit`)).trim().split('\n').sort()
  await expect.poll(stored, patience).toEqual(acknowledged)
})

it('leaves a pinned topic out of a plan, unless it is named or its broker is emptied', async () => {
  const configs = { 'samsa.balance.enable': 'false' }
  for (const name of ['pinned-a', 'pinned-b', 'pinned-c', 'pinned-d']) {
    await createTopicAt(nodes.port(1), name, { replicas: [3], configs })
  }
  expect(await samsa('partition rebalance')).not.toContain('pinned')
  expect(await samsa('partition rebalance pinned-a')).toContain('pinned-a')
  await samsa('topic delete moved1 moved-1')
  expect(await samsa('partition rebalance --brokers 1,2')).toContain('pinned-d')
})
