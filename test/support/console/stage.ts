// Shared fixture of the console's browser tests: three nodes filled by `contents.ts`, a schema
// registry, a console and a browser. Tests that change something use their own names.

import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster as Client } from '@samsa/kafka-client/cluster'
import { type ConfigResource, describeConfigs } from '@samsa/kafka-client/topics/configs'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { runSamsa } from '../cli/run-cli.ts'
import { SamsaProcess } from '../cli/samsa-process.ts'
import { patienceMs, TestBrowser } from '../conformance/browser.ts'
import { type Cluster, startCluster } from '../conformance/cluster.ts'
import { freePort } from '../conformance/ports.ts'
import { waitFor } from '../conformance/wait.ts'
import { mqttConfigs } from '../mqtt/start-broker.ts'
import { MockRegistry } from '../schema-registry.ts'
import { type Closable, fill, hasQueues, schemas } from './contents.ts'
import { longSessions } from './members.ts'

const configs = {
  ...longSessions,
  ...(hasQueues && mqttConfigs),
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  // Nodes and tests use the listener without a log-in.
  'super.users': 'User:ANONYMOUS',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'listener.name.people.scram-sha-512.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
  'auto.create.topics.enable': 'false',
  // A busy machine must not fence brokers or elect controllers in the middle of a test.
  'broker.session.timeout.ms': '60000',
  'controller.quorum.fetch.timeout.ms': '5000',
  // Members and a transaction stay idle while the tests run.
  'connections.max.idle.ms': '3600000',
  'transaction.max.timeout.ms': '3600000',
  // With verification, a hanging transaction could not be created.
  'transaction.partition.verification.enable': 'false',
  // Fewer partitions and no delays make the start shorter.
  'offsets.topic.num.partitions': '6',
  'transaction.state.log.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
}

/** `expect.poll` with the timeout used for pages. */
export function eventually<T>(look: () => T | Promise<T>) {
  return expect.poll(look, { timeout: patienceMs, interval: 100 })
}

/** The address that `samsa console` or `samsa dev` prints. */
export async function consoleUrlOf(samsa: SamsaProcess): Promise<string> {
  const printed = () => {
    if (samsa.child.exitCode !== null) throw new Error(`samsa ended: ${samsa.stderr}`)
    return /^console: (\S+)\n/m.exec(samsa.stdout)?.[1]
  }
  return await waitFor(printed, { what: 'the address of the console', timeoutMs: patienceMs })
}

interface Parts {
  readonly cluster: Cluster
  readonly client: Client
  readonly browser: TestBrowser
  readonly url: string
}

export class Stage {
  readonly #opened: Closable[] = []
  readonly #members: Closable[] = []
  readonly #consoles: SamsaProcess[] = []
  #parts: Parts | undefined

  async start(): Promise<void> {
    const listeners = { PEOPLE: 'SASL_PLAINTEXT', MQTT: 'PLAINTEXT' }
    const cluster = await startCluster({ nodes: 3, listeners, configs })
    this.#opened.push(cluster, { close: () => cluster.kill9() })
    const stop = new AbortController()
    const bootstrap = parseAddresses(cluster.bootstrap)
    const client = new Client({ bootstrap, requestTimeoutMs: patienceMs, signal: stop.signal })
    this.#opened.push({
      close: async () => {
        stop.abort()
        client.close()
      },
    })
    const brokers = async () => {
      await client.refresh([])
      return client.brokers.length === cluster.nodes.length
    }
    await waitFor(brokers, { what: 'all brokers', timeoutMs: patienceMs })
    this.#opened.push({ close: () => this.leave() })
    await fill(client, this.#members)
    const registry = await MockRegistry.start()
    this.#opened.push(registry)
    registry.schemas.push(...schemas)
    const url = await this.serve('-b', cluster.bootstrap, '--schema-registry', registry.url.href)
    const browser = await TestBrowser.start()
    this.#opened.push(browser)
    this.#parts = { cluster, client, browser, url }
  }

  get #started(): Parts {
    if (this.#parts === undefined) throw new Error('the stage has not started')
    return this.#parts
  }

  get cluster(): Cluster {
    return this.#started.cluster
  }

  /** A client that queries the cluster directly, without the console. */
  get client(): Client {
    return this.#started.client
  }

  get browser(): TestBrowser {
    return this.#started.browser
  }

  get url(): string {
    return this.#started.url
  }

  /** Starts a `samsa console` with these arguments, and returns its address. */
  async serve(...args: readonly string[]): Promise<string> {
    const listen = ['--listen', `127.0.0.1:${await freePort()}`]
    const server = SamsaProcess.fromSource('console', ...args, ...listen)
    this.#consoles.push(server)
    this.#opened.push({ close: async () => void (await server.stop()) })
    return await consoleUrlOf(server)
  }

  /** The standard error output of all consoles. */
  get log(): string {
    return this.#consoles.map(({ stderr }) => stderr).join('')
  }

  /** The lines that the consoles have written to the audit log. */
  get audited(): unknown[] {
    const whole = this.log.split('\n').slice(0, -1)
    const lines = whole.filter((line) => line.includes('"name":"samsa.audit"'))
    return lines.map((line): unknown => JSON.parse(line))
  }

  /** Opens a page of the shared console. */
  open(path: string): Promise<Page> {
    return this.browser.open(new URL(path, this.url))
  }

  /** The committed records of a topic, as `samsa consume --format json` prints them. */
  async recordsOf(topic: string): Promise<unknown[]> {
    const all = ['--from-beginning', '--until-end', '--format', 'json']
    const where = ['-b', this.cluster.bootstrap, '-t', topic, '--isolation', 'read_committed']
    const { code, stdout, stderr } = await runSamsa(['consume', ...where, ...all])
    if (code !== 0) throw new Error(stderr)
    return stdout
      .split('\n')
      .filter((line) => line !== '')
      .map((line): unknown => JSON.parse(line))
  }

  async configOf(resource: ConfigResource, name: string): Promise<string | null | undefined> {
    return (await describeConfigs(this.client, resource, [name]))[0]?.value
  }

  /** Closes the members of groups, which cannot leave a cluster that is dead. */
  async leave(): Promise<void> {
    for (const one of this.#members.splice(0).toReversed()) await one.close()
  }

  /** Closes everything, even if some parts fail to close. */
  async close(): Promise<void> {
    const failures: unknown[] = []
    for (const one of this.#opened.splice(0).toReversed()) {
      await one.close().catch((error: unknown) => failures.push(error))
    }
    if (failures.length > 0) throw new AggregateError(failures, 'the stage did not close')
  }
}
