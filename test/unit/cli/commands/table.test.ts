// The commands for tables, and the wait of a flush, against canned responses.

import { flushStep } from '@samsa/kafka-client/tables'
import type { TableStatus } from '@samsa/proto/kafka/tables'
import { expect, it, onTestFinished } from 'vitest'
import { FakeBroker } from '../../../support/cli/fake-broker.ts'
import { type CliOptions, runSamsaAt } from '../../../support/cli/run-cli.ts'
import { fakeCluster } from '../../../support/fake-cluster.ts'
import { tableStatus } from '../../../support/table-status.ts'

/** `tables` is null for Apache Kafka. */
function responder(tables: () => readonly TableStatus[] | null) {
  const called: string[] = []
  const describeCluster = (request: { samsaOperation: { name: string } | null }) => {
    called.push(request.samsaOperation?.name.replace('tables.', '') ?? '')
    const all = tables()
    const body = Buffer.from(JSON.stringify(all))
    const samsaOperation = all && { errorCode: 0, errorMessage: null, body }
    return { errorCode: 0, errorMessage: null, clusterId: 'fake', brokers: [], samsaOperation }
  }
  return { called, describeCluster }
}

async function start(tables: readonly TableStatus[] | null) {
  const { called, describeCluster } = responder(() => tables)
  const broker: FakeBroker = await FakeBroker.start({
    metadata: () => ({
      brokers: [{ nodeId: 1, host: '127.0.0.1', port: broker.port }],
      controllerId: 1,
      topics: [],
    }),
    describeCluster,
  })
  onTestFinished(() => broker.close())
  const run = (line: string, options?: CliOptions) =>
    runSamsaAt(broker.port, ['table', ...line.split(' ')], options)
  return { called, run }
}

const at = (offset: number, endOffset: number | null, changes: Partial<TableStatus> = {}) =>
  tableStatus({ partitions: [{ index: 0, offset, endOffset }], ...changes })
const silent = { state: 'unknown', message: 'no leader', lagOffsets: null, lagMs: null } as const

it('lists tables with their problems, and no lag that it does not know', async () => {
  const clicks = at(5, null, { ...silent, topic: 'clicks', skippedOffsets: 3 })
  const { run } = await start([tableStatus(), clicks])
  const { stdout, stderr } = await run('list')
  expect(stdout).toMatch(/^orders +writing +1200 +34.0 kB +0 +0 +2027-01-09T00:00:00Z$/m)
  expect(stdout).toMatch(/^clicks +unknown .* - +2027/m)
  expect(stderr).toMatch(/^clicks: no leader\nclicks: skipped 3 offsets/)
  expect(JSON.parse((await run('list cl* --json')).stdout)).toEqual([clicks])
})

it('shows the status of a table, and checks it', async () => {
  const { run } = await start([at(5, null, { ...silent, errorRows: 2 })])
  const { code, stdout } = await run('status orders --check')
  expect(code).toBe(1)
  expect(stdout).toContain("unknown: no leader\nTable      samsa.orders, in the brokers' catalog")
  expect(stdout).toMatch(/2 rows, in samsa_errors.orders\n.*Lag +not known\n.* 0 +5 +- +-\n$/s)
})

it('shows paths in any script as they are, but no control characters', async () => {
  const table = at(0, 7, { state: 'failing', location: '/bücket 表', message: 'no /表\u001b' })
  const { run } = await start([table])
  expect((await run('status orders')).stdout).toContain('Location   /bücket 表\n')
  expect((await run('list')).stderr).toContain('no /表\\u001b')
  expect((await run('flush orders --timeout 1s')).stderr).toContain('(no /表\\u001b)')
})

it('explains that commands take the name of a table without its namespace', async () => {
  const { run } = await start([])
  expect((await run('status topics.orders')).stderr).toContain('without a namespace')
})

it.each(['list', 'status a', 'flush a', 'drop a'])('names the release for %s', async (line) => {
  expect((await (await start(null)).run(line)).stderr).toContain('that needs Samsa')
})

it.each(['list', 'status a', 'flush a'])('tells how to get a table for %s', async (line) => {
  expect((await (await start([])).run(line)).stderr).toContain('-c table.enable=true')
})

it('drops only a table that is turned off, after a question', async () => {
  const writing = await start([tableStatus()])
  expect((await writing.run('drop orders')).stderr).toContain('-c table.enable=false')
  const { run, called } = await start([tableStatus({ state: 'stopped', partitions: [] })])
  const refused = await run('drop orders', { isTerminal: true, input: 'n\n' })
  expect(refused.stderr).toContain('This deletes table orders with its files: 1,200 rows')
  expect([...writing.called, ...called]).not.toContain('drop')
  expect((await run('drop orders', { isTerminal: true, input: 'y\n' })).code).toBe(0)
  expect(called).toContain('drop')
})

it('ends a flush at its timeout, with the reason', async () => {
  const { run } = await start([at(0, 7, { state: 'failing', message: 'the store is down' })])
  const { code, stderr } = await run('flush orders --timeout 1s')
  expect(code).toBe(1)
  expect(stderr).toContain('still waits for 7 offsets (the store is down)')
})

function flushing() {
  let [table, nowMs] = [tableStatus(), 0]
  const { called, describeCluster } = responder(() => [table])
  const step = flushStep(fakeCluster({ responses: { describeCluster } }), 'orders', () => nowMs)
  const after = async (seconds: number, next: TableStatus) => {
    nowMs += seconds * 1_000
    table = next
    return (await step())[0]?.text ?? 'done'
  }
  return { called, after }
}

it('waits for the end offsets of the flush, and repeats a flush that stalls', async () => {
  const { called, after } = flushing()
  expect(await after(0, at(0, 10))).toBe('10 offsets')
  expect(await after(4, at(4, 20))).toBe('6 offsets')
  expect(await after(4, at(4, 30))).toBe('6 offsets')
  expect(await after(1, at(4, 40))).toBe('6 offsets')
  expect(await after(1, at(10, 50))).toBe('done')
  expect(called).toEqual(['flush', 'describe', 'describe', 'flush', 'describe'])
})

it('is not done while an end offset is unknown, or the table is not created', async () => {
  const { after } = flushing()
  expect(await after(0, at(0, null, silent))).toBe('the brokers (no leader)')
  expect(await after(5, at(0, 0, { location: null }))).toBe('the brokers')
  expect(await after(1, at(0, 0))).toBe('done')
})

it('gives up on a table that keeps failing, or is turned off', async () => {
  const { after } = flushing()
  const failing = at(0, 10, { state: 'failing', message: 'the store is down' })
  await after(0, failing)
  await after(20, at(0, 10))
  await after(20, failing)
  await expect(after(30, failing)).rejects.toThrow('table orders is failing: the store is down')
  await expect(after(0, tableStatus({ state: 'stopped' }))).rejects.toThrow('is stopped')
})
