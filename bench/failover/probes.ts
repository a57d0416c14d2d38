// Clients with their default settings that write to each partition at short intervals, and read the
// records again. Kafka's clients are programs that take `BOOTSTRAP TOPIC PARTITIONS PAUSE_MS`, and
// print `produce PARTITION` for each acknowledgement and `consume PARTITION` for each record.

import { join } from 'node:path'
import { connect as connectAmqp } from 'amqplib'
import { connectAsync as connectMqtt } from 'mqtt'
import type { ClusterNode } from '../../test/support/conformance/cluster-node.ts'
import { javaArguments } from '../../test/support/conformance/java.ts'
import { cacheDir, goModuleDir, pythonPath } from '../../test/support/conformance/target.ts'
import { amqpUrl } from '../../test/support/rabbit/broker.ts'
import { run, startDialog } from '../processes.ts'
import { type Action, Progress } from './progress.ts'

/** Two for each node. For AMQP these are queues, and for MQTT they are MQTT topics. */
export const partitions = [0, 1, 2, 3, 4, 5]
const pauseMs = 30

export interface Probe {
  readonly progress: Progress
  close(): unknown
}

const here = (file: string) => join(import.meta.dirname, file)

/** The command of each Kafka client. */
export const kafkaClients: Record<string, () => Promise<readonly string[]>> = {
  java: async () => ['java', ...javaArguments(here('Probe.java'), [])],
  librdkafka: async () => [pythonPath, here('probe.py')],
  async 'franz-go'() {
    const program = join(cacheDir, 'bin/failoverprobe')
    await run('go', [
      'build',
      '-C',
      goModuleDir,
      '-buildvcs=false',
      '-o',
      program,
      './failoverprobe',
    ])
    return [program]
  },
  kafkajs: async () => [process.execPath, here('kafkajs-probe.ts')],
}

export function startKafkaProbe(
  command: readonly string[],
  bootstrap: string,
  topic: string,
): Probe {
  const [program, ...args] = [...command, bootstrap, topic]
  const client = startDialog(program, [...args, String(partitions.length), String(pauseMs)])
  const progress = new Progress()
  let isClosed = false
  const follow = async () => {
    for (;;) {
      const [action, partition] = (await client.waitFor(/^(produce|consume) /)).split(' ')
      progress.record(action as Action, Number(partition), performance.now())
    }
  }
  follow().catch((error: unknown) => {
    if (!isClosed) throw error
  })
  const close = () => {
    isClosed = true
    client.kill()
  }
  return { progress, close }
}

/** These clients stay with one node. */
export const gatewayClients: Record<string, (node: ClusterNode) => Promise<Probe>> = {
  async amqp(node) {
    const progress = new Progress()
    const connection = await connectAmqp(amqpUrl(node.bootstrapOf('AMQP')), { noDelay: true })
    const channel = await connection.createConfirmChannel()
    for (const partition of partitions) {
      await channel.assertQueue(`queue-${partition}`)
      await channel.consume(`queue-${partition}`, (message) => {
        progress.record('consume', partition, performance.now())
        if (message !== null) channel.ack(message)
      })
    }
    const timer = publishing(progress, (partition, onAcknowledged) =>
      channel.sendToQueue(`queue-${partition}`, Buffer.from('x'), {}, onAcknowledged),
    )
    return { progress, close: () => (clearInterval(timer), connection.close()) }
  },
  async mqtt(node) {
    const progress = new Progress()
    const client = await connectMqtt(`mqtt://${node.bootstrapOf('MQTT')}`)
    client.on('message', (topic) =>
      progress.record('consume', Number(topic.split('/')[1]), performance.now()),
    )
    await client.subscribeAsync('devices/+', { qos: 1 })
    const timer = publishing(progress, (partition, onAcknowledged) =>
      client.publish(`devices/${partition}`, 'x', { qos: 1 }, onAcknowledged),
    )
    return { progress, close: () => (clearInterval(timer), client.endAsync(true)) }
  },
}

function publishing(
  progress: Progress,
  publish: (partition: number, onAcknowledged: (error?: unknown) => void) => void,
): NodeJS.Timeout {
  return setInterval(() => {
    for (const partition of partitions) {
      publish(partition, (error) => {
        if (!error) progress.record('produce', partition, performance.now())
      })
    }
  }, pauseMs)
}
