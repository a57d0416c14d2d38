// Which ports `samsa dev` takes for other protocols than Kafka's.

import { createServer } from 'node:net'
import { PassThrough } from 'node:stream'
import { chooseListeners, type DesiredListeners, portOptions } from '@samsa/cli/serve/dev-listeners'
import { nodesMax, portsOfNodes, withSidePort } from '@samsa/cli/serve/dev-ports'
import * as fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../../support/conformance/ports.ts'

const host = '127.0.0.1'

async function choose(
  options: DesiredListeners['options'],
  takesDefaults: boolean,
  hasBucket = false,
) {
  const stderr = new PassThrough()
  const desired = { options, takesDefaults, hasBucket, host, nodes: 2 }
  const chosen = await chooseListeners(desired, { stderr })
  return { chosen, told: String(stderr.read() ?? '') }
}

it('beside another Kafka port, takes only those that are given', async () => {
  const port = await freePort([1])
  const chosen = [{ protocol: 'stomp', port }]
  expect(await choose({ stompPort: port }, false)).toEqual({ chosen, told: '' })
})

it('passes over a default that is taken for any node, but not a given port', async () => {
  const server = createServer()
  onTestFinished(() => void server.close())
  // After an error it is taken, too.
  await new Promise((resolve) => server.on('error', resolve).listen(5673, host, () => resolve(0)))
  const { chosen, told } = await choose(
    { stompPort: 0, managementPort: 0, mqttPort: 0, registryPort: 0, restPort: 0, rocketmqPort: 0 },
    true,
  )
  expect(chosen).toEqual([])
  expect(told).toMatch(/^samsa: no amqp listener: .* is in use already.*--amqp-port\n$/)
  await expect(choose({ amqpPort: 5673 }, false)).rejects.toThrow('choose another --amqp-port')
})

it('opens the catalog only with a bucket, or at a given port', async () => {
  const off = Object.fromEntries(
    Object.keys(portOptions(1)).flatMap((name) => (name === 'catalogPort' ? [] : [[name, 0]])),
  )
  expect(await choose(off, true)).toEqual({ chosen: [], told: '' })
  // Another program may have the port, which is then named in the warning.
  expect(JSON.stringify(await choose(off, true, true))).toMatch(/catalog.*818[12]/)
  const port = await freePort([1])
  const { chosen } = await choose({ ...off, catalogPort: port }, true)
  expect(chosen).toEqual([{ protocol: 'catalog', port }])
})

it('gives no port twice, and keeps those of a node when further nodes are added', async () => {
  const firstPorts = fc.uniqueArray(fc.integer({ min: 8000, max: 8020 }), { minLength: 1 })
  await fc.assert(
    fc.property(firstPorts, fc.integer({ min: 1, max: nodesMax }), (ports, nodes) => {
      const all = ports.map((port) => ({ port }))
      const rows = all.map((one) => portsOfNodes(one, all, nodes))
      expect(new Set(rows.flat()).size).toBe(ports.length * nodes)
      expect(rows.map(([first]) => first)).toEqual(ports)
      expect(all.map((one) => portsOfNodes(one, all, nodes + 1).slice(0, -1))).toEqual(rows)
    }),
    { numRuns: 30 },
  )
})

it("leaves room for the VIP port of each node's RocketMQ listener", () => {
  const rocketmq = { protocol: 'rocketmq', port: 9876 }
  expect(portsOfNodes(rocketmq, [rocketmq], 5)).toEqual([9876, 9877, 9880, 9881, 9884])
  const all = [{ port: 9873 }, rocketmq, { port: 9878 }]
  const opened = all.flatMap((one) =>
    portsOfNodes(one, all, nodesMax).flatMap((port) => withSidePort(one, port)),
  )
  expect(new Set(opened).size).toBe(4 * nodesMax)
})

it('takes given ports that are neighbours', async () => {
  const port = await freePort([1, 2, 3])
  const { chosen } = await choose({ registryPort: port, restPort: port + 1 }, false)
  expect(chosen.map((one) => portsOfNodes(one, chosen, 2))).toEqual([
    [port, port + 2],
    [port + 1, port + 3],
  ])
})
