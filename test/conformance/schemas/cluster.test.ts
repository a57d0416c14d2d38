// The registry of three nodes under kills, pauses and changes of leader, while clients register
// through all nodes: no id is given twice, and no node denies what another has acknowledged.

import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { Admin } from '../../support/chaos/admin.ts'
import type { Cluster } from '../../support/conformance/cluster.ts'
import type { ClusterNode } from '../../support/conformance/cluster-node.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import {
  call,
  optional,
  patienceMs,
  record,
  send,
  startRegistry,
  type Version,
} from '../../support/schemas/rest.ts'

const versions = '/subjects/orders/versions'
const acknowledged: Version[] = []
let schemaCount = 0
let cluster: Cluster
let admin: Admin

const newSchema = () => record('Order', optional(`field${++schemaCount}`))

async function register(node: ClusterNode): Promise<Version> {
  const body = newSchema()
  const response = { ...(await call(node, `POST ${versions}`, body)), ...body }
  acknowledged.push(response)
  return response
}

async function expectKnown(node: ClusterNode, { id, version, schema }: Version): Promise<void> {
  const [byId, latest] = await Promise.all([
    call(node, `GET /schemas/ids/${id}`),
    call(node, `GET ${versions}/latest`),
  ])
  expect(byId.schema).toBe(schema)
  expect(latest.version).toBeGreaterThanOrEqual(version)
}

async function leaderInSync(): Promise<ClusterNode> {
  const [partition] = await admin.partitionsWhere('_schemas', patienceMs, (all) =>
    all.every(({ leader, isr }) => leader > 0 && isr.length === 3),
  )
  return cluster.node(Number(partition?.leader))
}

async function progress(): Promise<void> {
  const wanted = acknowledged.length + 10
  await waitFor(() => acknowledged.length >= wanted, { what: 'new ids', timeoutMs: patienceMs })
}

/** A client of each node registers, and reads what any of them has registered last. */
async function underLoad(fault: () => Promise<void>): Promise<void> {
  const end = new AbortController()
  const clients = cluster.nodes.map(async (node) => {
    while (!end.signal.aborted) {
      try {
        await expectKnown(node, acknowledged.at(-1) as Version)
        await register(node)
      } catch (error) {
        // `fetch` throws a TypeError when a node is down.
        expect.soft((error as Error).cause, String(error)).toBeInstanceOf(TypeError)
      }
      await delay(20)
    }
  })
  try {
    await progress()
    await fault()
    await progress()
  } finally {
    end.abort()
    for (const node of cluster.nodes) node.resume()
    await Promise.all(clients)
  }
  const stored = await call<Version[]>(cluster.first, 'GET /schemas?subjectPrefix=orders')
  const line = ({ id, version, schema }: Version) => `${id} ${version} ${schema}`
  const lines = new Set(stored.map(line))
  expect(acknowledged.filter((one) => !lines.has(line(one)))).toEqual([])
  for (const key of ['id', 'version', 'schema'] as const) {
    expect(new Set(stored.map((one) => one[key])).size, key).toBe(stored.length)
  }
}

describe('three nodes', () => {
  beforeAll(async () => {
    cluster = await startRegistry({ nodes: 3 })
    admin = new Admin(cluster.nodes)
    await Promise.all(cluster.nodes.map(register))
  })
  beforeEach(async () => {
    await Promise.all(cluster.nodes.filter((node) => !node.isRunning).map((node) => node.start()))
  })
  afterAll(() => cluster?.close())

  it.each(['stop', 'kill9'] as const)("keep all ids through the leader's %s and return", (how) =>
    underLoad(async () => {
      const leader = await leaderInSync()
      await leader[how]()
      await progress()
      await leader.start()
      await leaderInSync()
      await admin.electPreferred(patienceMs)
    }),
  )

  it('give no old answer from a leader that was replaced while it was paused', () =>
    underLoad(async () => {
      const leader = await leaderInSync()
      leader.pause()
      await progress()
      // These wait in its sockets beside the news that it was replaced.
      const asked = [expectKnown(leader, acknowledged.at(-1) as Version), register(leader)]
      await Promise.all([...asked, progress().then(() => leader.resume())])
    }))

  it('acknowledge nothing that only the leader has', () =>
    underLoad(async () => {
      const leader = await leaderInSync()
      const followers = cluster.nodes.filter((node) => node !== leader)
      await Promise.all(followers.map((node) => node.kill9()))
      expect((await send(leader, `POST ${versions}`, newSchema())).status).toBeGreaterThanOrEqual(
        500,
      )
      await leader.kill9()
      await cluster.restart()
    }))

  it('do not give a deleted id again after kill -9 of all', async () => {
    const { id } = await call(cluster.first, 'POST /subjects/gone/versions', newSchema())
    await call(cluster.first, 'DELETE /subjects/gone')
    await call(cluster.first, 'DELETE /subjects/gone?permanent=true')
    await cluster.kill9()
    await cluster.restart()
    for (const next of await Promise.all(cluster.nodes.map(register))) {
      expect(next.id).toBeGreaterThan(id)
    }
  })
})
