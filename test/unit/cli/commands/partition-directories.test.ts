// How `samsa partition directories` finds the directory that an option names.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { FakeBroker } from '../../../support/cli/fake-broker.ts'
import { runSamsa } from '../../../support/cli/run-cli.ts'

let broker: FakeBroker

beforeAll(async () => {
  const address = () => ({ host: '127.0.0.1', port: broker.port })
  const replica = { partitionIndex: 0, partitionSize: 1, offsetLag: 0, isFutureKey: false }
  broker = await FakeBroker.start({
    metadata: () => ({ brokers: [{ nodeId: 1, ...address() }], controllerId: 1, topics: [] }),
    describeCluster: () => ({
      errorCode: 0,
      errorMessage: null,
      clusterId: 'fake',
      brokers: [{ brokerId: 1, ...address() }],
    }),
    describeLogDirs: () => ({
      results: ['/disk1/data', '/disk2/data'].map((logDir, index) => ({
        errorCode: 0,
        logDir,
        topics: index === 1 ? [{ name: 'orders', partitions: [replica] }] : [],
      })),
    }),
  })
})
afterAll(() => broker.close())

function plan(...args: string[]) {
  return runSamsa(['partition', 'directories', ...args, '-b', `127.0.0.1:${broker.port}`])
}

it.each(['--to', '--empty'])('refuses %s with an ambiguous path suffix', async (option) => {
  const { code, stderr } = await plan(option, 'data')
  expect(stderr).toContain('/disk1/data, /disk2/data')
  expect(code).toBe(1)
})

it.each([
  ['--to', 'disk1/data'],
  ['--empty', '/disk2/data'],
])('accepts %s %s, which matches one directory', async (option, name) => {
  const { stdout } = await plan(option, name, '--json')
  expect(JSON.parse(stdout)).toMatchObject({ moves: [{ to: '/disk1/data' }] })
})
