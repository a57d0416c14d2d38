// Three nodes that use every feature with metrics, and serve the metrics as the monitoring guide
// configures it: by TLS, with a token.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'amqplib'
import { connectAsync } from 'mqtt'
import { runSamsaAt, samsaOutput } from '../cli/run-cli.ts'
import { type Cluster, startCluster } from '../conformance/cluster.ts'
import { samsaHttpPort } from '../conformance/samsa-server.ts'
import { succeeded, WireClient } from '../rocketmq/wire-client.ts'
import { StompClient } from '../stomp-client.ts'
import { certificatePath } from '../tls/certificates.ts'
import { guideBlock, type Labels } from './files.ts'

const listeners = {
  AMQP: 'PLAINTEXT',
  STOMP: 'PLAINTEXT',
  MQTT: 'PLAINTEXT',
  ROCKETMQ: 'PLAINTEXT',
  REGISTRY: 'PLAINTEXT',
}
const protocols = Object.keys(listeners).map((name) => `${name}:${name.toLowerCase()}`)

export class BusyCluster {
  readonly #dir = mkdtempSync(join(tmpdir(), 'samsa-monitoring-'))
  /** The files that stand for those of the guide. */
  readonly keys: Labels = {
    'samsa-token': join(this.#dir, 'token'),
    'ca.pem': certificatePath('ca'),
    'node.pem': certificatePath('server'),
  }
  readonly #clusters: Cluster[] = []

  get nodes(): Cluster {
    const [cluster] = this.#clusters
    if (cluster === undefined) throw new Error('the cluster has not started')
    return cluster
  }

  get targets(): string[] {
    return this.nodes.nodes.map(({ port }) => `127.0.0.1:${samsaHttpPort(port)}`)
  }

  async start(): Promise<void> {
    writeFileSync(join(this.#dir, 'token'), 'a-token-for-prometheus\n')
    mkdirSync(join(this.#dir, 'bucket'))
    const place = () => ({ env: { SAMSA_MEMORY_LIMIT: String(2 ** 30) } })
    const configs = this.#configs()
    this.#clusters.push(await startCluster({ kind: 'samsa', nodes: 3, listeners, configs, place }))
    const source = await startCluster({
      kind: 'samsa',
      nodes: 1,
      configs: { 'num.partitions': '1' },
    })
    this.#clusters.push(source)
    await samsaOutput(source.bootstrap, ['produce', 'copied'], { input: 'one\n' })
    await this.#samsa(`mirror create old --source ${source.bootstrap} --execute`)
    await this.#samsa('topic create orders --config remote.storage.enable=true')
    await this.#samsa('topic alter orders --config table.enable=true')
    const schema = join(this.#dir, 'id.avsc')
    writeFileSync(schema, '"long"')
    await this.#samsa(`schema register payments-value ${schema}`)
    await this.#samsa('topic create payments --config confluent.value.schema.validation=true')
    await this.sendTraffic()
    await this.#samsa('table flush orders --timeout 2m')
    await this.#samsa('backup now --timeout 2m')
  }

  #configs(): Record<string, string> {
    const lines = guideBlock('properties', this.keys).trim().split('\n')
    const ofGuide = Object.fromEntries(lines.map((line) => line.split('='))) as Labels
    // Each node has a port of its own.
    const { 'samsa.http.listener': _, ...configs } = ofGuide
    const map = 'listener.security.protocol.map'
    const more = Object.entries(listeners).map((entry) => entry.join(':'))
    return {
      ...configs,
      [map]: [configs[map], ...more].join(','),
      'samsa.http.without.authentication.enable': 'false',
      'samsa.listener.protocol.map': protocols.join(','),
      'samsa.mqtt.anonymous.listeners': 'MQTT',
      'samsa.guest.enable': 'true',
      'samsa.bucket': join(this.#dir, 'bucket'),
      // A busy machine must not elect controllers in the middle of a test.
      'controller.quorum.fetch.timeout.ms': '5000',
      'offsets.topic.num.partitions': '3',
      'share.coordinator.state.topic.num.partitions': '3',
    }
  }

  #samsa(command: string, input = ''): Promise<string> {
    return samsaOutput(this.nodes.bootstrap, command.split(' '), { input })
  }

  /** A little of everything, including a batch that is refused and a client that is replaced. */
  async sendTraffic(): Promise<void> {
    await this.#samsa('produce orders', 'one\ntwo\n')
    await this.#samsa('consume orders --group billing --from-beginning --until-end')
    await runSamsaAt(this.nodes.bootstrap, ['produce', 'payments'], { input: 'no schema\n' })
    await this.#sendToQueue()
    await this.#sendByMqtt()
    await this.#sendByRocketMq()
    await (await fetch(`http://${this.nodes.first.bootstrapOf('REGISTRY')}/subjects`)).text()
  }

  async #sendToQueue(): Promise<void> {
    const amqp = await connect(`amqp://${this.nodes.first.bootstrapOf('AMQP')}`)
    const channel = await amqp.createConfirmChannel()
    await channel.assertQueue('invoices')
    channel.sendToQueue('invoices', Buffer.from('by AMQP'))
    await channel.waitForConfirms()
    await amqp.close()
    const stomp = StompClient.to(Number(this.nodes.first.bootstrapOf('STOMP').split(':')[1]))
    await stomp.logIn({ login: 'guest', passcode: 'guest' })
    await stomp.call('SEND', { destination: '/amq/queue/invoices' }, 'by STOMP')
    stomp.close()
  }

  async #sendByMqtt(): Promise<void> {
    const url = `mqtt://${this.nodes.first.bootstrapOf('MQTT')}`
    const options = { clientId: 'sensor', clean: false, reconnectPeriod: 0 }
    const replaced = await connectAsync(url, options)
    const client = await connectAsync(url, options)
    await client.subscribeAsync('home/#', { qos: 1 })
    await client.publishAsync('home/kitchen', '21.5', { qos: 1, retain: true })
    await client.endAsync()
    await replaced.endAsync(true)
  }

  async #sendByRocketMq(): Promise<void> {
    const client = await WireClient.connect(this.nodes.first.bootstrapOf('ROCKETMQ'))
    succeeded(await client.send('orders', 'by RocketMQ'))
    await client.request('GET_ROUTEINFO_BY_TOPIC', { topic: 'absent' })
    client.close()
  }

  async close(): Promise<void> {
    for (const cluster of this.#clusters) {
      await cluster.kill9()
      await cluster.close()
    }
    rmSync(this.#dir, { recursive: true, force: true })
  }
}
