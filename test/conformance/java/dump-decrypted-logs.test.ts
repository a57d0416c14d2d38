// Kafka's DumpLogSegments cannot read encrypted segments, but reads the output of
// `samsa log decrypt`: the same files as if they had never been encrypted.

import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { dumpLogSegments, logFiles } from '../../support/conformance/dump-log-segments.ts'
import { createTopic, kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { keyFile } from '../../support/disk/encryption.ts'

const topic = 'encrypted'
const smallSegments = { 'segment.bytes': '1048576', 'index.interval.bytes': '512' }
const recordCount = 3_000
const text = 'what nobody else may read '.repeat(40)

conformanceSuite('DumpLogSegments of decrypted logs', ['java'], () => {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-decrypted-'))
  const keys = join(dir, 'keys')
  let cluster: Cluster

  beforeAll(async () => {
    writeFileSync(keys, keyFile('first'))
    cluster = await startCluster({
      configs: { 'samsa.log.encryption.enable': 'true', 'samsa.log.encryption.key.file': keys },
    })
    await createTopic(cluster.bootstrap, topic, 1, smallSegments)
    const producer = kafkaJs(cluster.bootstrap).producer()
    await producer.connect()
    for (let sent = 0; sent < recordCount; sent += 100) {
      const messages = Array.from({ length: 100 }, (_, n) => ({ key: `${sent + n}`, value: text }))
      await producer.send({ topic, messages })
    }
    await producer.disconnect()
    await cluster.stop()
  })
  afterAll(async () => {
    await cluster?.close()
    rmSync(dir, { recursive: true })
  })

  const filesOf = (...endings: string[]) =>
    logFiles(cluster.dataDir, (name) => name === topic, endings)

  it('reads no record from the encrypted segments', async () => {
    const dump = await dumpLogSegments(filesOf('.log'), { printData: true })
    expect(dump.output).not.toContain('what nobody else may read')
    expect(dump.records).toBe(0)
  })

  it('reads every record after decryption, and finds that the indexes match', async () => {
    const segments = filesOf('.log')
    expect(segments.length).toBeGreaterThan(2)
    const plain = (file: string) => join(dir, basename(file))
    for (const segment of segments) {
      const args = ['log', 'decrypt', segment, '--keys', keys, '--out', plain(segment)]
      expect(await runSamsa(args)).toMatchObject({ code: 0, stderr: '' })
    }
    const indexes = filesOf('.index', '.timeindex')
    for (const index of indexes) copyFileSync(index, plain(index))
    const dump = await dumpLogSegments(segments.map(plain), { printData: true })
    expect(dump.complaints).toEqual([])
    expect(dump.records).toBe(recordCount)
    expect(dump.output).toContain(`payload: ${text.slice(0, 50)}`)
    expect((await dumpLogSegments(indexes.map(plain))).complaints).toEqual([])
  })
})
