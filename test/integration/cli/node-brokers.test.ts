// A node with two brokers, as real processes: one health check, one page of metrics, shared ports,
// restarts, and the way back to one broker.

import { appendFileSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { samsaHttpPort } from '../../support/conformance/samsa-server.ts'
import { restAt } from '../../support/rest.ts'

const until = <T>(read: () => T) => expect.poll(read, { timeout: 90_000, interval: 100 })
const lines = Array.from({ length: 40 }, (_, index) => `k${index}:v${index}`)
let cluster: Cluster

const get = (path: string) =>
  fetch(`http://127.0.0.1:${samsaHttpPort(cluster.port)}${path}`).then(
    async (response) => `${response.status} ${await response.text()}`,
    () => 'no answer',
  )
const samsa = (...args: string[]) => samsaOutput(cluster.port, args)
const stored = async () => (await samsa('consume', 'orders', '--exit')).trim().split('\n').sort()
const pidOf = (id: number) => cluster.first.brokerPids.get(id) as number
const configure = (line: string) =>
  appendFileSync(join(cluster.first.dir, 'server.properties'), `\n${line}\n`)

beforeAll(async () => {
  cluster = await startCluster({
    kind: 'samsa',
    nodes: 1,
    brokers: 2,
    listeners: { REST: 'PLAINTEXT' },
    configs: {
      'samsa.listener.protocol.map': 'REST:rest',
      'offsets.topic.num.partitions': '2',
      'share.coordinator.state.topic.num.partitions': '2',
    },
    place: () => ({ env: { SAMSA_MEMORY_LIMIT: '1056MiB' } }),
  })
  await samsa('topic', 'create', 'orders', '--partitions', '4')
  succeeded(await runSamsaAt(cluster.port, ['produce', 'orders'], { input: lines.join('\n') }))
}, 180_000)
afterAll(() => cluster?.close(), 120_000)

describe('a node with two brokers', { timeout: 180_000 }, () => {
  it('has one page of metrics, and gives each broker its share of the memory', async () => {
    const metrics = await get('/metrics')
    for (const id of [1, 1001]) {
      expect(metrics).toContain(`samsa_memory_limit_bytes{broker="${id}"} ${512 * 2 ** 20}\n`)
      // Half of the heap.
      expect(metrics).toContain(`limit_bytes{broker="${id}",kind="offsets"} ${128 * 2 ** 20}\n`)
    }
    expect(metrics.match(/^# TYPE samsa_memory_limit_bytes /gm)).toHaveLength(1)
  })

  it('serves an HTTP client by either broker at one port', async () => {
    const rest = restAt(() => `http://${cluster.first.bootstrapOf('REST')}`, {
      connection: 'close',
    })
    for (let call = 0; call < 40; call++) await rest.call('GET /topics/orders')
    const served = (await get('/metrics')).match(/^samsa_rest_requests_total\{broker="\d+"/gm)
    expect(new Set(served).size).toBe(2)
  })

  it.each([1001, 1])('starts broker %i again when it was killed', async (id) => {
    // A broker that starts again must not see what the others do not.
    configure('samsa.brokers=not a number')
    onTestFinished(() => configure('samsa.brokers=2'))
    process.kill(pidOf(id), 'SIGKILL')
    await until(() => get('/readyz')).not.toBe('200 ok\n')
    await until(() => get('/readyz')).toBe('200 ok\n')
    expect(await get('/metrics')).toContain(`samsa_broker_restarts_total{broker="${id}"} 1\n`)
    expect(await stored()).toEqual(lines.toSorted())
  })

  it('is neither ready nor healthy while a broker hangs', async () => {
    process.kill(pidOf(1001), 'SIGSTOP')
    const answers = await Promise.all([get('/readyz'), get('/healthz')])
    process.kill(pidOf(1001), 'SIGCONT')
    expect(new Set(answers)).toEqual(new Set(['503 broker 1001: it does not answer\n']))
    await until(() => get('/readyz')).toBe('200 ok\n')
  })

  it.each([
    ['its supervisor is killed', () => cluster.first.kill9('the supervisor')],
    [
      'all its processes get SIGTERM, as from systemd',
      () => {
        for (const pid of cluster.first.brokerPids.values()) process.kill(pid, 'SIGTERM')
        return cluster.stop()
      },
    ],
  ])('stops all brokers cleanly when %s', async (_, end) => {
    await end()
    for (const { dataDir } of cluster.brokers) {
      expect(existsSync(join(dataDir, '.kafka_cleanshutdown'))).toBe(true)
    }
    await cluster.first.start()
    expect(await stored()).toEqual(lines.toSorted())
  })

  it('goes back to one broker only when the other is empty', async () => {
    const restartWith = async (count: number) => {
      await cluster.stop()
      configure(`samsa.brokers=${count}`)
      await cluster.first.start()
    }
    await expect(restartWith(1)).rejects.toThrow('leaves out brokers that have partitions (1001)')
    await restartWith(2)
    await samsa('partition', 'rebalance', '--brokers', '1', '--execute')
    await restartWith(1)
    expect(await stored()).toEqual(lines.toSorted())
    expect(existsSync(join(cluster.dataDir, 'brokers', '1001'))).toBe(false)
    await until(() => samsa('cluster', 'status')).not.toContain('1001')
  })
})
