// The naive relay is a fair yardstick only if it really replicates, stores and delivers.

import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setBaseOffset } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it, onTestFinished } from 'vitest'
import { firstResponse } from '../../../bench/first-response.ts'
import { createTopic } from '../../../bench/topics.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const timeoutMs = 120_000

it(
  'has a batch in the files of all three nodes when it responds, and wakes a waiting fetch',
  async () => {
    const dir = mkdtempSync(join(tmpdir(), 'samsa-relay-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    const ports = [await freePort(), await freePort(), await freePort()]
    const peerPorts = [await freePort(), await freePort(), await freePort()]
    for (const index of ports.keys()) {
      const args = ['bench/relay.ts', String(index), ports.join(), peerPorts.join(), dir]
      const child = spawn(process.execPath, args, { stdio: 'inherit' })
      onTestFinished(() => void child.kill('SIGKILL'))
    }
    for (const port of ports) await firstResponse(port, () => {})
    const shape = { partitions: 2, replicas: 3 }
    const { topicId, leaderPorts } = await createTopic(ports[0] ?? 0, 'orders', shape)
    const leader = { port: leaderPorts[1] ?? 0 }
    const [producer, consumer] = [
      await KafkaClient.connect(leader),
      await KafkaClient.connect(leader),
    ]
    const stored: Buffer[] = []
    for (const offset of [0, 1]) {
      const partitions = [{ partition: 1, fetchOffset: offset, partitionMaxBytes: 1_000 }]
      const wanted = { maxWaitMs: timeoutMs, minBytes: 1, topics: [{ topicId, partitions }] }
      const fetched = consumer.send('fetch', 17, wanted)
      const records = encodeBatch([{ key: null, value: Buffer.from(`order ${offset}`) }])
      const topicData = [{ topicId, partitionData: [{ index: 1, records }] }]
      await producer.send('produce', 13, { acks: -1, timeoutMs, topicData })
      setBaseOffset(records, 0, offset)
      stored.push(records)
      for (const index of ports.keys()) {
        expect(readFileSync(join(dir, `${index}-orders-1.log`))).toEqual(Buffer.concat(stored))
      }
      expect((await fetched).responses[0]?.partitions[0]?.records).toEqual(records)
    }
    await Promise.all([producer.close(), consumer.close()])
  },
  timeoutMs,
)
