// Writes docs/console.png, the README's picture: the console's overview of three real nodes, after
// two minutes of a shop's traffic. Needs Chromium: `npm run setup -- clients`.

import { setTimeout as delay } from 'node:timers/promises'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster } from '@samsa/kafka-client/cluster'
import { runSamsa } from '../test/support/cli/run-cli.ts'
import { SamsaProcess } from '../test/support/cli/samsa-process.ts'
import { TestBrowser } from '../test/support/conformance/browser.ts'
import { startCluster } from '../test/support/conformance/cluster.ts'
import { freePort } from '../test/support/conformance/ports.ts'
import { addTopics, write } from '../test/support/console/contents.ts'

const seconds = 120
const viewport = { width: 1280, height: 664 }

/** Messages a second on average, and the groups that consume them. */
const topics = [
  { name: 'page-views', partitions: 6, rate: 600, groups: ['analytics'] },
  { name: 'inventory', partitions: 3, rate: 180, groups: ['search-index'] },
  { name: 'orders', partitions: 3, rate: 90, groups: ['billing', 'shipping'] },
  { name: 'payments', partitions: 3, rate: 60, groups: ['fraud-check'] },
]
/** It stops early, so that the picture has a lag. */
const stopping = { group: 'search-index', afterMs: 80_000 }

async function produce(client: Cluster, signal: AbortSignal): Promise<void> {
  const startMs = performance.now()
  for (let second = 0; !signal.aborted; second++) {
    const written = topics.map(async ({ name, rate }, at) => {
      const length = Math.round(rate * (0.7 + second / 200 + 0.2 * Math.sin(second / 9 + at)))
      const records = Array.from({ length }, (_, n) => ({
        key: `customer-${n}`,
        value: JSON.stringify({ id: crypto.randomUUID(), customer: n, at: new Date() }),
      }))
      await write(client, name, records)
    })
    await Promise.all(written)
    await delay(Math.max(0, startMs + (second + 1) * 1_000 - performance.now()))
  }
}

const cluster = await startCluster({ kind: 'samsa', nodes: 3 })
const stop = new AbortController()
const { signal } = stop
const bootstrap = parseAddresses(cluster.bootstrap)
const client = new Cluster({ bootstrap, requestTimeoutMs: 30_000, signal })
const closers: (() => Promise<unknown>)[] = [() => cluster.close()]
try {
  for (const { name, partitions } of topics) await addTopics(client, [name], { partitions })
  const consumers = topics.flatMap(({ name, groups }) =>
    groups.map((group) => {
      const early = group === stopping.group ? [AbortSignal.timeout(stopping.afterMs)] : []
      const args = ['consume', '-b', cluster.bootstrap, '-t', name, '--group', group]
      return runSamsa([...args, '--from-beginning'], {
        signal: AbortSignal.any([signal, ...early]),
      })
    }),
  )
  closers.push(() => Promise.all(consumers))
  const listen = `127.0.0.1:${await freePort()}`
  const server = SamsaProcess.fromSource('console', '-b', cluster.bootstrap, '--listen', listen)
  closers.push(() => server.stop())
  const photographed = new AbortController()
  const load = produce(client, photographed.signal)
  await Promise.race([load, delay(seconds * 1_000)])
  const browser = await TestBrowser.start()
  closers.push(() => browser.close())
  await browser.page.setViewportSize(viewport)
  const page = await browser.load(`http://${listen}`)
  await browser.shows('Cluster is healthy')
  await page.getByRole('img', { name: /^Message rate/ }).waitFor()
  await page.evaluate('document.fonts.ready')
  await page.screenshot({ path: 'docs/console.png', animations: 'disabled' })
  photographed.abort()
  await load
} finally {
  stop.abort()
  client.close()
  for (const close of closers.toReversed()) await close()
}
