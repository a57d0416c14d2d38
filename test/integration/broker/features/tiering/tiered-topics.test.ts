// Tiered topics on a real node whose bucket is a folder.

import { renameSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import {
  eventually,
  keysIn,
  makeBucket,
  remoteOnly,
  startTieredNode,
  tieredRequests,
} from '../../../../support/tiering/tiered-node.ts'
import { createTopic } from '../../../../support/topics.ts'

async function filled(overrides: string[] = []) {
  const bucket = makeBucket()
  const started = await startTieredNode(bucket, overrides)
  const configs = { ...remoteOnly, 'retention.ms': '-1' }
  const { topicId } = await createTopic(started.client, 't', { configs })
  for (const [values, timestampMs] of [
    [['a', 'b'], 1_000],
    [['c'], 9_000],
    [['d'], 3_000],
  ] as const) {
    await started.produce('t', values, timestampMs)
    await started.offDisk('t')
  }
  const alter = async (changes: Record<string, string>) => {
    const entries = Object.entries(changes).map(([name, value]) => ({
      name,
      value,
      configOperation: 0,
    }))
    const resources = [{ resourceType: 2, resourceName: 't', configs: entries }]
    const request = { resources, validateOnly: false }
    return (await started.client.send('incrementalAlterConfigs', 1, request)).responses[0]
      ?.errorMessage
  }
  const keys = (kind = '') => keysIn(bucket).filter((key) => key.includes(`${topicId}/0/${kind}`))
  return { ...started, bucket, topicId, alter, keys }
}

const withoutUndo = [
  'samsa.bucket.deleted.topic.retention.ms=0',
  'samsa.backup.all.topics.enable=false',
]

describe('a tiered topic', { timeout: 180_000 }, () => {
  it('serves records, offsets and times from the bucket, also after a restart', async () => {
    const { node } = await filled()
    const segment = join(node.dataDir, 't-0', `${'4'.padStart(20, '0')}.log`)
    await eventually(() => expect(statSync(segment).size).toBe(0))
    await node.restart()
    const { values, offsetOf, produce } = tieredRequests(await node.connect())
    const found = await Promise.all(
      [-2, -4, -5, -6, -3, 0, 2_000, 9_001].map((at) => offsetOf('t', at)),
    )
    expect(found).toEqual([0, 4, 3, 4, 2, 0, 2, -1])
    await produce('t', ['e'])
    expect(await values('t')).toEqual(['a', 'b', 'c', 'd', 'e'])
    const text = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
    expect(text).toMatch(/^samsa_remote_log_objects\{topic="t"\} [34]$/m)
  })

  it('deletes objects after DeleteRecords and by retention', async () => {
    const { client, values, keys, alter, fetch, offsetOf } = await filled(withoutUndo)
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 2 }] }]
    await client.send('deleteRecords', 2, { topics, timeoutMs: 30_000 })
    expect(await values('t')).toEqual(['c', 'd'])
    expect(await fetch({ t: 1 })).toMatchObject([{ error: 'OFFSET_OUT_OF_RANGE' }])
    await eventually(() => expect(keys('data')).toHaveLength(2))
    await alter({ 'retention.ms': '60000' })
    await eventually(() => expect(keys()).toHaveLength(1))
    expect(await offsetOf('t', -2)).toBe(4)
  })

  it('is turned off only together with the deletion of its objects', async () => {
    const { alter, offsetOf, keys, produce, offDisk, values } = await filled(withoutUndo)
    const off = { 'remote.storage.enable': 'false' }
    expect(await alter(off)).toMatch(/remote.log.delete.on.disable=true/)
    expect(await alter({ ...off, 'remote.log.delete.on.disable': 'true' })).toBeNull()
    expect(await offsetOf('t', -2)).toBe(4)
    await eventually(() => expect(keys()).toEqual([]))
    await produce('t', ['e'])
    await alter(remoteOnly)
    await offDisk('t')
    expect(await values('t')).toEqual(['e'])
  })

  it('starts, takes records and serves them while the store is gone, and resets nobody', async () => {
    const { node, bucket } = await filled()
    const away = `${makeBucket()}/away`
    await node.restart(() => renameSync(bucket, away))
    const { produce, fetch, offsetOf, report, offDisk, values } = tieredRequests(
      await node.connect(),
    )
    await produce('t', ['e'])
    expect(await fetch({ t: 0 })).toMatchObject([{ error: 'KAFKA_STORAGE_ERROR' }])
    expect(await fetch({ t: 4 })).toMatchObject([{ error: 'NONE', logStartOffset: 0, next: 5 }])
    expect(await offsetOf('t', -4)).toBe(4)
    expect((await report()).problem).toContain(bucket)
    renameSync(away, bucket)
    await offDisk('t')
    expect(await values('t')).toEqual(['a', 'b', 'c', 'd', 'e'])
  })

  it('returns after its deletion, until the grace time is over', async () => {
    const { node, client, act, topicId, produce, keys, report } = await filled()
    const remove = () => client.send('deleteTopics', 5, { topicNames: ['t'], timeoutMs: 30_000 })
    await remove()
    expect((await report()).deletedTopics).toMatchObject([{ name: 't', topicId }])
    await act({ action: 'restore-topic', topicId, name: 't' })
    expect(await eventually(() => produce('t', ['e']))).toBe(4)
    await node.restart()
    const again = tieredRequests(await node.connect())
    expect(await again.values('t')).toEqual(['a', 'b', 'c', 'd', 'e'])
    await again.client.send('deleteTopics', 5, { topicNames: ['t'], timeoutMs: 30_000 })
    const configs = [
      { name: 'samsa.bucket.deleted.topic.retention.ms', value: '0', configOperation: 0 },
    ]
    const resources = [{ resourceType: 4, resourceName: '', configs }]
    await again.client.send('incrementalAlterConfigs', 1, { resources, validateOnly: false })
    await eventually(() => expect(keys()).toEqual([]))
    expect((await again.report()).deletedTopics).toEqual([])
  })
})
