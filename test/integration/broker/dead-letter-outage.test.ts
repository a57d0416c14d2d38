// Dead letters on three real nodes, while the only replica of their topic is down.
// SAMSA_OUTAGE_SECONDS sets the length of the outage.

import { setTimeout as delay } from 'node:timers/promises'
import { deadLetterRetryMsMax } from '@samsa/broker/queues/share-partition/limits'
import { deadLetterHeaders } from '@samsa/proto/record/dead-letter'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { startCluster } from '../../support/conformance/cluster.ts'
import { samsaHttpPort } from '../../support/conformance/samsa-server.ts'
import { createTopicAt } from '../../support/topics.ts'

const outageMs = 1_000 * Number(process.env['SAMSA_OUTAGE_SECONDS'] ?? 2)
const timeout = outageMs + 300_000
const patience = { timeout: deadLetterRetryMsMax + 60_000, interval: 250 }
const group = 'mailers'
const configs = {
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.heartbeat.interval.ms': '500',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}

interface Letter {
  readonly value: string
  readonly headers: readonly { readonly key: string; readonly value: string }[]
}

it('writes each dead letter once when its topic is back', { timeout }, async () => {
  const cluster = await startCluster({ kind: 'samsa', nodes: 3, configs })
  onTestFinished(() => cluster.close())
  const samsa = (args: string[], input = '') => samsaOutput(cluster.port, args, { input })
  const metric = async (name: string) => {
    const page = await fetch(`http://127.0.0.1:${samsaHttpPort(cluster.port)}/metrics`)
    const line = new RegExp(`^samsa_share_${name}\\{.*\\} (\\d+)$`, 'm')
    // A group without members has no gauges once its dead letters are written.
    return Number(line.exec(await page.text())?.[1] ?? 0)
  }
  const rejected: string[] = []
  const reject = async (count: number) => {
    const values = Array.from({ length: count }, (_, index) => `mail-${rejected.length + index}`)
    rejected.push(...values)
    await samsa(['produce', '-t', 'mails'], `${values.join('\n')}\n`)
    const worker = ['--group', group, '--share', '--ack', 'reject']
    await samsa(['consume', '-t', 'mails', ...worker, '-n', String(count)])
  }

  const single = { 'min.insync.replicas': '1' }
  await createTopicAt(cluster.port, 'mails', { replicas: [1], configs: single })
  await createTopicAt(cluster.port, 'dlq.mails', {
    replicas: [3],
    configs: { ...single, 'errors.deadletterqueue.group.enable': 'true' },
  })
  const groupConfigs = [
    'share.auto.offset.reset=earliest',
    'errors.deadletterqueue.topic.name=dlq.mails',
    'errors.deadletterqueue.copy.record.enable=true',
  ]
  await samsa(['config', 'set', '--group', group, ...groupConfigs])
  await reject(10)
  await expect.poll(() => metric('dead_letters_total'), patience).toBe(10)
  await expect.poll(() => metric('archiving_records'), patience).toBe(0)

  const failures = await metric('dead_letter_failures_total')
  await cluster.node(3).kill9()
  await reject(50)
  await expect.poll(() => metric('dead_letter_failures_total'), patience).toBeGreaterThan(failures)
  await delay(outageMs)
  await reject(50)
  await expect.poll(() => metric('archiving_records'), patience).toBe(100)

  await cluster.node(3).start()
  await expect.poll(() => metric('archiving_records'), patience).toBe(0)
  const all = ['--from-beginning', '--until-end', '--show', 'headers', '--format', 'json']
  const letters = async () => {
    const lines = (await samsa(['consume', '-t', 'dlq.mails', ...all])).trim().split('\n')
    return lines.map((line) => {
      const { value, headers } = JSON.parse(line) as Letter
      const offset = headers.find(({ key }) => key === deadLetterHeaders.offset)?.value
      return { offset: Number(offset), value }
    })
  }
  // The gauge is also absent while its partition is loaded again.
  await expect.poll(letters, patience).toEqual(rejected.map((value, offset) => ({ offset, value })))
})
