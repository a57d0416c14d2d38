// `samsa dev --demo`: runs a small shop against the cluster until it is stopped. Its parts are
// ordinary clients. A part that fails is started again, and never stops the cluster.

import { systemTimers } from '@samsa/base/timers'
import { withTimeout } from '@samsa/base/with-timeout'
import { Cluster } from '@samsa/kafka-client/cluster'
import type { Position } from '@samsa/kafka-client/records/chunk'
import { Consumer } from '@samsa/kafka-client/records/consumer'
import { readRecords } from '@samsa/kafka-client/records/read-records'
import { pauseQuietly } from '@samsa/kafka-client/retry'
import { runDevices } from './devices.ts'
import { runEmails } from './emails.ts'
import { type DemoGroup, groups } from './names.ts'
import { NameInUseError, Resources } from './resources.ts'
import { runShop } from './shop.ts'

const pollMs = 1_000
const isolation = 'read_uncommitted'
/** Beyond this, records are committed early: users may fill the demo's topics, too. */
const waitingMax = 10_000

export interface DemoOptions {
  readonly host: string
  readonly nodes: number
  readonly kafkaPort: number
  /** Without a listener, the part that needs it is left out. */
  readonly amqpPort: number | undefined
  readonly mqttPort: number | undefined
  readonly dataDir: string
  readonly warn: (text: string) => void
}

const requestTimeoutMs = 30_000
const restartAfterMs = 5_000
/** For the consumers to commit and leave their groups. */
const stopTimeoutMs = 3_000

export function startDemo(options: DemoOptions): { close(): Promise<void> } {
  const { host, nodes, kafkaPort, amqpPort, mqttPort, warn } = options
  const stop = new AbortController()
  const { signal } = stop
  const bootstrap = Array.from({ length: nodes }, (_, at) => ({ host, port: kafkaPort + at }))
  const connect = () => new Cluster({ bootstrap, requestTimeoutMs, signal })
  const resources = new Resources(options.dataDir)

  async function supervise(name: string, run: (cluster: Cluster) => Promise<void>) {
    for (let reported = ''; !signal.aborted;) {
      const cluster = connect()
      try {
        await resources.prepare(cluster)
        await run(cluster)
      } catch (error) {
        if (signal.aborted) return
        const { message } = error as Error
        if (error instanceof NameInUseError) stop.abort()
        if (message !== reported)
          warn(signal.aborted ? message : `${name} will restart: ${message}`)
        reported = message
      } finally {
        cluster.close()
      }
      await pauseQuietly(restartAfterMs, signal)
    }
  }

  const parts = Promise.all([
    supervise('the shop', (cluster) => runShop(cluster, resources)),
    ...groups.map((group) => supervise(`group ${group.id}`, (cluster) => runGroup(cluster, group))),
    amqpPort && supervise('the mailer', () => runEmails({ host, port: amqpPort }, signal)),
    mqttPort &&
      supervise('the devices', (cluster) => runDevices(cluster, { host, port: mqttPort })),
  ])
  return {
    async close() {
      stop.abort()
      await withTimeout(parts, stopTimeoutMs, systemTimers)
    },
  }
}

/** A group with a delay keeps a steady lag, however long the demo runs. */
async function runGroup(cluster: Cluster, { id, topics, delayMs }: DemoGroup): Promise<void> {
  const consumer = new Consumer(cluster, {
    topics,
    partitions: undefined,
    from: { kind: 'earliest' },
    isolation,
    group: { id, instanceId: null },
    untilEnd: false,
    // Retention deletes what the group has not read while the demo was stopped.
    onGap: () => undefined,
  })
  const wake = () => consumer.wake()
  cluster.signal.addEventListener('abort', wake)
  let waiting: (Position & { readonly dueMs: number })[] = []
  try {
    while (!cluster.signal.aborted) {
      const chunk = await consumer.next(pollMs)
      for (const record of chunk === undefined ? [] : readRecords(chunk, isolation)) {
        const { topic, partition, offset, timestampMs } = record
        waiting.push({ topic, partition, offset: offset + 1, dueMs: Number(timestampMs) + delayMs })
      }
      const nowMs = waiting.length > waitingMax ? Number.POSITIVE_INFINITY : Date.now()
      for (const position of waiting) if (position.dueMs <= nowMs) consumer.delivered(position)
      waiting = waiting.filter(({ dueMs }) => dueMs > nowMs)
    }
  } finally {
    cluster.signal.removeEventListener('abort', wake)
    await consumer.close()
  }
}
