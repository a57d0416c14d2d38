// All CAs and certificates are replaced on three nodes while existing and new clients run: no
// request fails, no node restarts, and the old CA is no longer trusted.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { createTopic, kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { Authority, NodeFiles } from '../../support/tls/node-certificates.ts'

const nodeIds = [1, 2, 3]
const listeners = ['CONTROLLER', 'TLS']
const topic = 'renewed'
const once = AbortSignal.abort()
/** Readers of a node's keys: the two threads for peer traffic, and the client listener. */
const readersOfNode = 3

/** One CA per listener: for traffic between nodes, and between clients and nodes. */
type Authorities = readonly Authority[]

const authorities = (name: string): Promise<Authorities> =>
  Promise.all(listeners.map((listener) => Authority.make(`${name}, ${listener}`)))

conformanceSuite('Replacing all certificates', [], () => {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-replaced-'))
  const files = nodeIds.map((id) =>
    listeners.map((listener) => new NodeFiles(join(dir, `${id}-${listener}`))),
  )
  let cluster: Cluster
  let old: Authorities
  let next: Authorities

  beforeAll(async () => {
    old = await authorities('old')
    next = await authorities('next')
    await showLeaves(old)
    trust(old)
    cluster = await startCluster({
      nodes: nodeIds.length,
      listeners: { CONTROLLER: 'SSL', TLS: 'SSL' },
      configs: {
        'listener.name.tls.ssl.client.auth': 'required',
        'auto.create.topics.enable': 'false',
      },
      place: (id) => ({ configs: configsOf(id) }),
    })
    await createTopic(cluster.bootstrap, topic, nodeIds.length)
  })
  afterAll(async () => {
    await cluster?.close()
    rmSync(dir, { recursive: true })
  })

  function configsOf(id: number): Record<string, string> {
    const each = listeners.map((listener, at) => files[id - 1]?.[at]?.configsOf(listener))
    return Object.assign({}, ...each) as Record<string, string>
  }

  async function showLeaves(signing: Authorities): Promise<void> {
    for (const [index, ofNode] of files.entries()) {
      const name = `samsa-node-${index + 1}`
      for (const [at, one] of ofNode.entries()) {
        const leaf = await signing[at]?.sign(name, [name, '127.0.0.1'])
        if (leaf !== undefined) one.show(leaf)
      }
    }
  }

  function trust(...generations: readonly Authorities[]): void {
    for (const ofNode of files) {
      for (const [at, one] of ofNode.entries()) {
        one.trust(...generations.flatMap((generation) => generation[at] ?? []))
      }
    }
  }

  /** Applies the change and resolves once every node uses it. */
  async function inUse(change: () => void | Promise<void>): Promise<void> {
    const uses = () =>
      cluster.nodes.map((node) => {
        const log = readFileSync(join(node.dir, 'samsa.log'), 'utf8')
        return log.split('new certificates are in use').length
      })
    const before = uses()
    await change()
    await waitFor(() => uses().every((now, at) => now === (before[at] ?? 0) + readersOfNode), {
      what: 'all nodes to use what they were given',
      timeoutMs: 30_000,
    })
  }

  /** A client without retries, with a certificate signed by the given CA. */
  async function clientOf(signing: Authorities) {
    const shown = await signing.at(-1)?.sign('alice', [])
    const ca = [old, next].map((generation) => generation.at(-1)?.certificate ?? '')
    const bootstrap = cluster.nodes.map((node) => node.bootstrapOf('TLS')).join(',')
    return kafkaJs(bootstrap, {
      ssl: { ca, key: shown?.key, cert: shown?.certificate },
      retry: { retries: 0 },
    })
  }

  /** Sends to all partitions, and so to all nodes, until it is told to stop. */
  async function send(signing: Authorities, over: AbortSignal): Promise<number> {
    const producer = (await clientOf(signing)).producer()
    await producer.connect()
    let sent = 0
    do {
      const messages = nodeIds.map((id) => ({ partition: id - 1, value: `${sent}` }))
      await producer.send({ topic, messages, acks: -1 })
      sent += messages.length
    } while (!over.aborted)
    await producer.disconnect()
    return sent
  }

  it('fails no request, restarts no node, and ends trust in the old CA', async () => {
    const pids = cluster.nodes.map(({ pid }) => pid)
    let signing = old
    const over = new AbortController()
    const staying = send(old, over.signal)
    let latest = Promise.resolve(0)
    const coming = (async () => {
      let sent = 0
      while (!over.signal.aborted) {
        latest = send(signing, once)
        sent += await latest
      }
      return sent
    })()
    const load = Promise.all([staying, coming])
    const changes = (async () => {
      await inUse(() => trust(old, next))
      await inUse(() => showLeaves(next))
      signing = next
      // The last client with an old certificate may still be connecting.
      await latest
      await inUse(() => trust(next))
    })()
    await Promise.race([changes, load])
    over.abort()
    const [stayed, came] = await load
    await changes
    expect(cluster.nodes.map(({ pid }) => pid)).toEqual(pids)
    console.log(`${stayed} records by one client, ${came} by ${came / nodeIds.length} others`)
    await expect(send(old, once)).rejects.toThrow()
    expect(await send(next, once)).toBe(nodeIds.length)
  })
})
