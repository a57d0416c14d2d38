// A node refuses a data directory of Apache Kafka before it writes anything, and starts on what is
// new or its own. The layouts have the files that Kafka 4.3.1 writes, except for ZooKeeper's.

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { refuseForeignDirectory } from '@samsa/broker/node/foreign-directory'
import { afterAll, describe, expect, it } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { startTestNode } from '../../support/node.ts'

type Files = Record<string, string>

const root = mkdtempSync(join(tmpdir(), 'samsa-kafka-directory-'))
afterAll(() => rmSync(root, { recursive: true }))

function make(files: Files, under = ''): string {
  const directory = mkdtempSync(join(root, 'data-'))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, under, name)), { recursive: true })
    writeFileSync(join(directory, under, name), content)
  }
  return directory
}

function filesOf(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true }).map((entry) => {
    const path = join(entry.parentPath, entry.name)
    return entry.isFile() ? `${path} ${readFileSync(path, 'utf8')}` : path
  })
}

const ids = 'node.id=1\ndirectory.id=A1x7bqUyTgKHaLV2tVuVeg\ncluster.id=MkU3OEVBNTcwNTJENDM2Qk\n'
const date = '#\n#Fri Jan 01 16:50:12 UTC 2027\n'
const topicId = 'version: 0\ntopic_id: p2ld-KYhRh22RKkx56N1rA'
const segment = { 'orders-0/00000000000000000000.log': 'records' }
const kafkaLog = { ...segment, 'orders-0/partition.metadata': topicId }
const ownLog = { ...segment, 'orders-0/partition.metadata': `${topicId}\n` }
const formatted = { 'meta.properties': `${date}version=1\n${ids}`, 'bootstrap.checkpoint': '' }
const kraft = {
  ...formatted,
  ...kafkaLog,
  '__cluster_metadata-0/quorum-state': '{}',
  '__cluster_metadata-0/00000000000000000000.log': 'metadata',
}

describe('a directory of Kafka', () => {
  it.each<[string, Files]>([
    ['with KRaft', kraft],
    ['with the lease of an earlier attempt', { ...kraft, '.samsa-lease.1': '' }],
    ['freshly formatted', formatted],
    ['of a second disk', { 'meta.properties': formatted['meta.properties'], ...kafkaLog }],
    ['with ZooKeeper', { 'meta.properties': `${date}version=0\nbroker.id=7\n`, ...segment }],
    ['with logs only', kafkaLog],
  ])('%s is refused, and neither it nor another directory is written to', async (_, files) => {
    const [first, directory] = [make({}), make(files)]
    const before = filesOf(directory)
    await expect(startTestNode([`log.dirs=${first},${directory}`])).rejects.toThrow(
      /is a data directory of Apache Kafka: .* Nothing was changed.*migrate-from-kafka/,
    )
    expect(filesOf(directory)).toEqual(before)
    expect(filesOf(first)).toEqual([])
  })

  it.each(['', 'node-1/logs'])("at '%s' of --data-dir is refused by samsa dev", async (under) => {
    const directory = make(kraft, under)
    const before = filesOf(directory)
    const { code, stderr } = await runSamsa(['dev', '--data-dir', directory])
    expect(stderr).toContain('is a data directory of Apache Kafka')
    expect(code).toBe(1)
    expect(filesOf(directory)).toEqual(before)
  })
})

it.each<[string, Files]>([
  ['a new volume', { 'lost+found/#12': '' }],
  ['the parent of other log directories', { 'disk-1/meta.properties': '' }],
  ['one of 0.1.0, without leases', { 'meta.properties': `#\nversion=1\n${ids}`, ...ownLog }],
  ['one whose meta.properties is lost', ownLog],
  ['a formatted one that a broker has written logs to', { ...formatted, ...ownLog }],
  ['a formatted one that a broker has leased', { ...formatted, '.samsa-lease.1': '' }],
  ["one that has our metadata beside Kafka's", { ...kraft, '__cluster_metadata-0/hard-state': '' }],
])('%s is not refused', async (_, files) => {
  await expect(refuseForeignDirectory(make(files))).resolves.toBeUndefined()
})
