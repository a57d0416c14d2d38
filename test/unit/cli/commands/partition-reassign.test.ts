// `samsa partition reassign` while other reassignments run: which moves it cancels, which rate
// limits it removes, and what it reports.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { FakeBroker, type FakeHandlers } from '../../../support/cli/fake-broker.ts'
import { runSamsa } from '../../../support/cli/run-cli.ts'

const ok = { errorCode: 0, errorMessage: null }
const brokerSource = 2
let broker: FakeBroker
let folder: string
/** The replicas of each topic's only partition. */
let replicas: Map<string, readonly number[]>
let moving: Set<string>
/** Topics and brokers that have a rate limit. */
let limited: Set<string>
/** Whether a new move completes; if false, another admin cancels it. */
let isCarriedOut: boolean

function clusterHandlers(): FakeHandlers {
  const brokers = () => [1, 2].map((nodeId) => ({ nodeId, host: '127.0.0.1', port: broker.port }))
  return {
    metadata: ({ topics }) => ({
      brokers: brokers(),
      controllerId: 1,
      topics: (topics?.map(({ name }) => name ?? '') ?? [...replicas.keys()]).map((name) => {
        const replicaNodes = replicas.get(name) ?? []
        const state = { leaderId: replicaNodes[0] ?? -1, replicaNodes, isrNodes: replicaNodes }
        return { errorCode: 0, name, partitions: [{ errorCode: 0, partitionIndex: 0, ...state }] }
      }),
    }),
    describeCluster: () => ({
      ...ok,
      clusterId: 'fake',
      brokers: brokers().map(({ nodeId, ...address }) => ({ brokerId: nodeId, ...address })),
    }),
    describeLogDirs: () => ({ results: [] }),
    describeConfigs: ({ resources }) => ({
      results: resources.map(({ resourceType, resourceName, configurationKeys }) => {
        const names = limited.has(resourceName) ? (configurationKeys ?? []) : []
        const set = { value: '1', readOnly: false, isSensitive: false, configSource: brokerSource }
        const configs = names.map((name) => ({ name, ...set, synonyms: [], documentation: null }))
        return { ...ok, resourceType, resourceName, configs }
      }),
    }),
    incrementalAlterConfigs: ({ resources }) => {
      for (const { resourceName } of resources) limited.delete(resourceName)
      return { responses: [] }
    },
  }
}

const moveHandlers: FakeHandlers = {
  listPartitionReassignments: () => {
    const move = { partitionIndex: 0, replicas: [2, 1], addingReplicas: [2], removingReplicas: [1] }
    return { ...ok, topics: [...moving].map((name) => ({ name, partitions: [move] })) }
  },
  alterPartitionReassignments: ({ topics }) => {
    for (const { name, partitions } of topics) {
      const to = partitions[0]?.replicas ?? null
      moving.delete(name)
      if (to !== null && isCarriedOut) replicas.set(name, to)
    }
    return { ...ok, responses: [] }
  },
}

beforeEach(async () => {
  replicas = new Map(['mine', 'theirs'].map((name) => [name, [1]]))
  moving = new Set(['mine', 'theirs'])
  limited = new Set(['mine', 'theirs', '1', '2'])
  isCarriedOut = true
  folder = mkdtempSync(join(tmpdir(), 'samsa-plan-'))
  broker = await FakeBroker.start({ ...clusterHandlers(), ...moveHandlers })
})
afterEach(async () => {
  await broker.close()
  rmSync(folder, { recursive: true })
})

function reassign(...args: string[]) {
  return runSamsa(['partition', 'reassign', ...args, '-b', `127.0.0.1:${broker.port}`])
}

function planFile(topics: readonly string[]): string {
  const file = join(folder, 'plan.json')
  const partitions = topics.map((topic) => ({ topic, partition: 0, replicas: [2] }))
  writeFileSync(file, JSON.stringify({ version: 1, partitions }))
  return file
}

it('cancels only the moves of the plan that it is given', async () => {
  expect(await reassign('--plan', planFile([]), '--cancel')).toMatchObject({ code: 0 })
  expect([...moving]).toEqual(['mine', 'theirs'])
  expect(await reassign('--plan', planFile(['mine']), '--cancel')).toMatchObject({ code: 0 })
  expect([...moving]).toEqual(['theirs'])
})

it('leaves the rate limits of other moves when it cancels, until the last one', async () => {
  expect(await reassign('mine', '--cancel')).toMatchObject({ code: 0 })
  expect([...limited]).toEqual(['theirs', '1', '2'])
  expect(await reassign('theirs', '--cancel')).toMatchObject({ code: 0 })
  expect([...limited]).toEqual([])
})

it('leaves the rate limits of other moves when its own have ended', async () => {
  moving.delete('mine')
  const { code, stdout } = await reassign('--plan', planFile(['mine']), '--execute')
  expect({ code, stdout }).toEqual({ code: 0, stdout: expect.stringMatching('1 partition moved') })
  expect([...limited]).toEqual(['theirs', '1', '2'])
})

it('fails when a move was cancelled while it waited', async () => {
  moving.clear()
  isCarriedOut = false
  const plan = planFile(['mine'])
  const { code, stdout, stderr } = await reassign('--plan', plan, '--execute')
  expect(stdout).not.toContain('1 partition moved')
  expect(stderr).toContain('mine-0 is on 1, not on 2')
  expect(code).toBe(1)
}, 30_000)

it('waits for a broker whose metadata does not show the finished move yet', async () => {
  moving.clear()
  isCarriedOut = false
  const { metadata } = broker.handlers
  let stale = 0
  broker.handlers.metadata = async (request, version) => {
    const isMoved = broker.count('alterPartitionReassignments') > 0 && request.topics?.length === 1
    if (isMoved && ++stale > 2) replicas.set('mine', [2])
    return (await metadata?.(request, version)) ?? 'close'
  }
  expect(await reassign('--plan', planFile(['mine']), '--execute')).toMatchObject({ code: 0 })
})
