// A coordinator asks other brokers for a group's lag, its messages and its dead letters, also in a
// cluster with an authorizer, where the storage API is off.

import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../../support/cli/run-cli.ts'
import { startCluster } from '../../../support/conformance/cluster.ts'

const configs = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}

it('reports the lag of partitions led by other brokers', { timeout: 180_000 }, async () => {
  const cluster = await startCluster({ kind: 'samsa', nodes: 3, configs })
  onTestFinished(() => cluster.close())
  const samsa = (args: string[], input = '') => samsaOutput(cluster.bootstrap, args, { input })
  await samsa(['topic', 'create', 'orders', '--partitions', '3'])
  await samsa(['group', 'reset', 'billing', '--topic', 'orders', '--to', 'earliest'])
  for (const partition of ['0', '1', '2']) {
    await samsa(['produce', '-t', 'orders', '--partition', partition], 'a\nb\n')
  }
  const lags = async () => {
    const pages = cluster.nodes.map(async ({ port }) => {
      return await (await fetch(`http://127.0.0.1:${port + 20_000}/metrics`)).text()
    })
    return (await Promise.all(pages)).join('').match(/^samsa_group_lag_records\{.*$/gm)
  }
  await expect
    .poll(lags, { timeout: 60_000, interval: 500 })
    .toEqual(['samsa_group_lag_records{group="billing",topic="orders"} 6'])
  await samsa(['config', 'set', '--group', 'workers', 'share.auto.offset.reset=earliest'])
  await samsa([
    'consume',
    '-t',
    'orders',
    '--share',
    '-g',
    'workers',
    '-n',
    '6',
    '--ack',
    'release',
  ])
  await expect
    .poll(() => samsa(['group', 'describe', 'workers']), { timeout: 60_000, interval: 500 })
    .toContain('messages: 6 ready, 0 locked, 0 held\n')
  const takesLetters = 'errors.deadletterqueue.group.enable=true'
  await samsa(['topic', 'create', 'dlq.orders', '--partitions', '3', '-c', takesLetters])
  const named = 'errors.deadletterqueue.topic.name=dlq.orders'
  await samsa(['config', 'set', '--group', 'rejecters', named, 'share.auto.offset.reset=earliest'])
  await samsa('consume -t orders --share -g rejecters -n 6 --ack reject'.split(' '))
  await expect
    .poll(() => samsa(['group', 'describe', 'rejecters']), { timeout: 60_000, interval: 500 })
    .toContain('messages: 0 ready, 0 locked, 0 held, 6 dead')
})
