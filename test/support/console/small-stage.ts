// A fixture of the console's browser tests that starts in seconds: an empty cluster of Samsa with a
// listener for AMQP, a console and a browser. Each test creates what it needs.

import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster as Client } from '@samsa/kafka-client/cluster'
import type { Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect } from 'vitest'
import { patienceMs, TestBrowser } from '../conformance/browser.ts'
import { type Cluster, type ClusterOptions, startCluster } from '../conformance/cluster.ts'
import { tail } from '../conformance/processes.ts'
import { waitFor } from '../conformance/wait.ts'
import { injected } from './hostile.ts'
import { longSessions } from './members.ts'
import { Stage } from './stage.ts'

const defaults = {
  ...longSessions,
  'samsa.listener.protocol.map': 'AMQP:amqp,MQTT:mqtt',
  'samsa.mqtt.anonymous.listeners': 'MQTT',
  'samsa.guest.enable': 'true',
  'auto.create.topics.enable': 'false',
  // A busy machine must not fence brokers or elect controllers in the middle of a test.
  'broker.session.timeout.ms': '60000',
  'controller.quorum.fetch.timeout.ms': '5000',
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
}

export interface SmallStage {
  readonly cluster: Cluster
  /** Queries the cluster directly, without the console. */
  readonly client: Client
  readonly browser: TestBrowser
  /** Starts further consoles, and has the audit lines of all. */
  readonly consoles: Pick<Stage, 'serve' | 'audited'>
  /** Opens a page of the first console. */
  readonly open: (path: string) => Promise<Page>
}

const startTimeoutMs = 300_000

/** Registers the hooks of the enclosing suite. Call the result within a test. */
export function smallStage({
  nodes = 1,
  listeners,
  configs,
}: ClusterOptions = {}): () => SmallStage {
  const consoles = new Stage()
  const stop = new AbortController()
  const closers: (() => unknown)[] = []
  let stage: SmallStage | undefined
  beforeAll(async () => {
    const cluster = await startCluster({
      kind: 'samsa',
      nodes,
      listeners: { AMQP: 'PLAINTEXT', MQTT: 'PLAINTEXT', ...listeners },
      configs: { ...defaults, ...configs },
    })
    closers.push(
      () => cluster.close(),
      () => cluster.kill9(),
      () => consoles.close(),
    )
    const bootstrap = parseAddresses(cluster.bootstrap)
    const client = new Client({ bootstrap, requestTimeoutMs: patienceMs, signal: stop.signal })
    closers.push(() => client.close())
    const hasAll = () => client.refresh([]).then(() => client.brokers.length === nodes)
    await waitFor(hasAll, { what: 'all brokers', timeoutMs: patienceMs })
    const url = await consoles.serve('-b', cluster.bootstrap)
    const browser = await TestBrowser.start()
    closers.push(() => browser.close())
    stage = { cluster, client, browser, consoles, open: (path) => browser.open(new URL(path, url)) }
  }, startTimeoutMs)
  afterAll(async () => {
    stop.abort()
    for (const close of closers.toReversed()) await close()
  })
  const started = () => {
    if (stage === undefined) throw new Error('the stage has not started')
    return stage
  }
  afterEach(async ({ task }) => {
    const { page, faults } = started().browser
    if (task.result?.state === 'fail') {
      console.log(page.url(), tail(await page.locator('body').innerText()))
      console.log(tail(consoles.log.replaceAll(/^\{.*\n/gm, '')))
    }
    expect(faults.splice(0)).toEqual([])
    expect(await page.locator(injected).count()).toBe(0)
  })
  return started
}
