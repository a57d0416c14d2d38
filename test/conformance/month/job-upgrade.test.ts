// Three nodes are upgraded from the latest release under a job queue. Jobs and flows run all the
// time, and keep their results.

import { connect } from '@samsa/client/client'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../support/conformance/cluster.ts'
import { samsaGrpcPort } from '../../support/conformance/samsa-server.ts'
import { lastRelease, releasedProgram, thisProgram } from '../../support/month/program.ts'

const until = <T>(read: () => T) => expect.poll(read, { timeout: 180_000, interval: 200 })

it('runs jobs through an upgrade, and tells their results', {
  timeout: 1_200_000,
}, async () => {
  const { main } = await releasedProgram(lastRelease)
  const configs = {
    'group.share.min.record.lock.duration.ms': '3000',
    'group.share.record.lock.duration.ms': '3000',
    'offsets.topic.num.partitions': '3',
    'share.coordinator.state.topic.num.partitions': '3',
  }
  const cluster = await startCluster({ kind: 'samsa', nodes: 3, place: () => ({ main }), configs })
  const bootstrap = cluster.nodes.map(({ host, port }) => `${host}:${samsaGrpcPort(port)}`)
  const client = await connect({ bootstrap, requestTimeoutMs: 120_000, onWarning() {} })
  onTestFinished(async () => {
    await client.close({ timeout: 1 })
    await cluster.close()
  })
  const queue = await client.queue<string>('jobs', { partitions: 3 })
  const ran = new Set<string>()
  queue.work(async ({ data, updateProgress }) => {
    await updateProgress(1)
    ran.add(data)
    return data
  })
  const runSome = async (round: number) => {
    const ids = 'abcdef'.split('').map((letter) => `${letter}${round}`)
    await queue.addBulk(ids.map((id, at) => ({ data: id, id, delay: at })))
    await until(() => [...ran]).toEqual(expect.arrayContaining(ids))
    await until(() => queue.counts()).toEqual({ ready: 0, running: 0, delayed: 0, dead: 0 })
  }
  const flow = { data: 'parent', children: [{ data: 'child' }] }
  for (const node of cluster.nodes) {
    await runSome(node.id)
    expect(await queue.waitFor((await queue.addFlow(flow)).id)).toBe('parent')
    await node.restartAs(thisProgram.main)
    const partitions = async () =>
      (await client.describeTopics()).topics.flatMap((one) => one.partitions)
    await until(async () =>
      (await partitions()).every((one) => one.inSyncReplicas.length === 3),
    ).toBe(true)
  }
  await runSome(4)
  expect(await queue.waitFor('f4')).toBe('f4')
  expect(await queue.waitFor((await queue.addFlow(flow)).id)).toBe('parent')
  expect(await queue.getJob('a1')).toMatchObject({ state: 'completed', data: 'a1' })
})
