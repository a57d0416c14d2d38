// Gives topics tables that commit, merge and sweep all the time, and at the end compares each with
// what a read_committed consumer gets.

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { parseMetadata } from '@samsa/broker/features/tables/iceberg/metadata'
import { sequenceOf } from '@samsa/broker/features/tables/writer/own-catalog'
import { samsaOutput } from '../cli/run-cli.ts'
import { readFile, storedRows } from '../tables/stored-rows.ts'
import { ClusterView } from './cluster-view.ts'
import { readAllCommitted } from './committed-reader.ts'
import type { History } from './history.ts'
import type { TestBed } from './test-bed.ts'

export async function enableTable({ admin }: TestBed, topic: string): Promise<void> {
  await admin.configure(topic, 'table.commit.interval.ms', '500')
  await admin.configure(topic, 'table.snapshot.retention.ms', '10000')
  await admin.configure(topic, 'table.value.format', 'bytes')
  await admin.configure(topic, 'table.enable', 'true')
}

/** Once nobody writes to the topic any more. Resolves with the number of rows. */
export async function compareTable(history: History, { cluster }: TestBed, topic: string) {
  const samsa = (...args: string[]) => samsaOutput(cluster.bootstrap, ['table', ...args])
  const { partitions } = JSON.parse(await samsa('status', topic, '--json'))
  const view = new ClusterView(topic, cluster.brokers)
  await view.refresh()
  const expected = new Set<string>()
  for (const { index } of partitions) {
    const records = await readAllCommitted(view, index)
    for (const [offset, key] of records) expected.add(`${index} ${offset} ${key}`)
  }
  await samsa('flush', topic)
  const { location } = JSON.parse(await samsa('status', topic, '--json'))
  const folder = join(location.replace('file://', ''), 'metadata')
  const versions = readdirSync(folder).filter((name) => sequenceOf(name) >= 0)
  const latest = versions.reduce((a, b) => (sequenceOf(a) > sequenceOf(b) ? a : b))
  const rows = await storedRows(readFile, parseMetadata(readFile(join(folder, latest)).toString()))
  const complain = (row: string, what: string) =>
    history.add({
      type: 'complaint',
      partition: Number.parseInt(row),
      detail: `table ${topic} ${what} ${row}`,
    })
  for (const { record_partition, record_offset, record_key } of rows) {
    const row = [record_partition, record_offset, record_key].map(String).join(' ')
    if (!expected.delete(row)) complain(row, 'has twice, or should not have,')
  }
  for (const row of expected) complain(row, 'lacks')
  return rows.length
}
