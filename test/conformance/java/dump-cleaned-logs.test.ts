// Kafka's DumpLogSegments reads transactional logs compacted by a real node: segments, indexes and
// snapshots are valid, and each key has its last committed value or is deleted.

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import {
  type Dump,
  dumpLogSegments,
  logFiles,
  totalSize,
} from '../../support/conformance/dump-log-segments.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { TransactionalClient } from '../../support/transactional-client.ts'

const cleaning = {
  'log.cleaner.backoff.ms': '50',
  'log.segment.delete.delay.ms': '100',
  'transaction.state.log.num.partitions': '1',
}
const compacted = {
  'cleanup.policy': 'compact',
  'min.cleanable.dirty.ratio': '0',
  'internal.segment.bytes': '16384',
  'index.interval.bytes': '512',
}
const keyCount = 60
const recordsPerTransaction = 12
const transactions = 60
const abortedText = 'aborted'

/** Last value by key; null if deleted. */
type Last = Map<string, string | null>

conformanceSuite('DumpLogSegments of cleaned logs', ['java'], () => {
  let cluster: Cluster
  const written = new Map<string, { readonly last: Last; readonly recordCount: number }>()

  beforeAll(async () => {
    cluster = await startCluster({ configs: cleaning })
    for (const codec of ['producer', 'zstd']) {
      const topic = `cleaned-${codec}`
      await createTopic(cluster.bootstrap, topic, 1, { ...compacted, 'compression.type': codec })
      written.set(topic, await writeUntilCleaned(cluster.port, topic))
    }
    await cluster.stop()
  })
  afterAll(() => cluster?.close())

  describe.each(['cleaned-producer', 'cleaned-zstd'])('%s', (topic) => {
    const filesOf = (...endings: string[]) =>
      logFiles(cluster.dataDir, (name) => name === topic, endings)

    it('holds the last committed value of each key, in valid segments', async () => {
      const { last, recordCount } = written.get(topic) ?? { last: new Map(), recordCount: 0 }
      const files = filesOf('.log')
      expect(files.length).toBeGreaterThan(2)
      const dump = await dumpLogSegments(files, { printData: true })
      expect(faultsOf(dump)).toEqual([])
      const kept = keptIn(dump)
      expect(kept.length).toBeLessThan(recordCount / 2)
      expect(kept.filter(({ value }) => value?.startsWith(abortedText))).toEqual([])
      expect(new Map(kept.map(({ key, value }) => [key, value]))).toEqual(last)
      expect([...last.values()].filter((value) => value === null).length).toBeGreaterThan(0)
      // Tombstones and markers get a delete horizon when the cleaner first sees them (KIP-534).
      expect(dump.output).toMatch(/deleteHorizonMs: OptionalLong\[\d+\]/)
    })

    it('has indexes that match the segments and pass the sanity check', async () => {
      const files = filesOf('.index', '.timeindex', '.txnindex')
      expect(totalSize(filesOf('.index'))).toBeGreaterThan(0)
      expect(faultsOf(await dumpLogSegments(files))).toEqual([])
      const sanity = await dumpLogSegments(filesOf('.index', '.timeindex'), {
        indexSanityCheck: true,
      })
      expect(sanity.complaints).toEqual([])
    })

    it('has valid producer snapshots', async () => {
      const dump = await dumpLogSegments(filesOf('.snapshot'))
      expect(dump.complaints).toEqual([])
      expect(dump.output).toMatch(/producerId: \d+ producerEpoch: \d+/)
    })
  })
})

/** Writes transactions, aborting every third, until no aborted record is left in the log. */
async function writeUntilCleaned(port: number, topic: string) {
  const client = await KafkaClient.connect({ port })
  const last: Last = new Map()
  let recordCount = 0
  try {
    const producer = new TransactionalClient(topic, { connect: async () => client }, client)
    expect(await producer.init()).toBe('NONE')
    const commit = async (round: number): Promise<void> => {
      const pairs = pairsOf(round)
      expect(await producer.produceKeyed(topic, 0, pairs)).toBe('NONE')
      expect(await producer.commit()).toBe('NONE')
      for (const [key, value] of pairs) last.set(key, value)
      recordCount += pairs.length
    }
    for (let round = 0; round < transactions; round++) {
      if (round % 3 === 1) {
        const pairs = pairsOf(round).map(([key]) => [key, `${abortedText} ${round}`] as const)
        expect(await producer.produceKeyed(topic, 0, pairs)).toBe('NONE')
        expect(await producer.abort()).toBe('NONE')
        recordCount += pairs.length
      }
      await commit(round)
    }
    // Further commits eventually roll a new segment, so that the earlier ones are cleaned.
    let round = transactions
    const isCleaned = async () => {
      await commit(round++)
      const values = await producer.read(topic, 0, { committed: false })
      return values.length < recordCount / 2 && !values.some((v) => v.startsWith(abortedText))
    }
    await waitFor(isCleaned, { what: `${topic} to be cleaned`, timeoutMs: 60_000 })
    return { last, recordCount }
  } finally {
    await client.close()
  }
}

/** What one transaction writes: every fifth record deletes its key. */
function pairsOf(round: number): (readonly [key: string, value: string | null])[] {
  return Array.from({ length: recordsPerTransaction }, (_, n) => {
    const key = `key-${(round * 7 + n * 5) % keyCount}`
    return [key, (round + n) % 5 === 0 ? null : `${round}.${n}-`.padEnd(200, 'x')] as const
  })
}

/** The tool's complaints, except for the forward offset gaps that compaction leaves. */
function faultsOf({ complaints }: Dump): string[] {
  return complaints.filter((line) => {
    const gap = /^ +(\d+) is followed by (\d+)/.exec(line)
    return gap === null || Number(gap[1]) >= Number(gap[2])
  })
}

function keptIn({ output }: Dump): { key: string; value: string | null }[] {
  const line = /^\| offset: \d+ .*valueSize: (-?\d+) .* key: (\S+)(?: payload: (.*))?$/gm
  return Array.from(output.matchAll(line), ([, size, key = '', payload = '']) => ({
    key,
    value: Number(size) < 0 ? null : payload,
  }))
}
