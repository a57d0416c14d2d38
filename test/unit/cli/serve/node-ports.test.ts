// The ports that a node needs, and the message for one that is in use.

import { createServer, type Server } from 'node:net'
import { portsOf, refuseTakenPorts } from '@samsa/cli/serve/node-ports'
import { afterEach, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'
import { freePort } from '../../../support/conformance/ports.ts'

const host = '127.0.0.1'
let taken: Server | undefined
afterEach(() => taken?.close())

async function take(port: number): Promise<void> {
  const server = createServer()
  taken = server
  await new Promise<void>((resolve) => void server.listen({ host, port }, resolve))
}

it('reports a port in use with the setting that configures it', async () => {
  const first = await freePort([1, 2, 3])
  const text = [
    'process.roles=broker,controller',
    'node.id=1',
    `listeners=PLAINTEXT://${host}:${first},CONTROLLER://${host}:${first + 1}`,
    'controller.listener.names=CONTROLLER',
    `samsa.grpc.listener=${host}:${first + 2}`,
    `samsa.http.listener=${host}:${first + 3}`,
    'log.dirs=/nowhere',
  ]
  const uses = portsOf(loadBrokerConfig({ text: text.join('\n') }).config)
  const settings = ['PLAINTEXT in listeners', 'CONTROLLER in listeners']
  settings.push('samsa.grpc.listener', 'samsa.http.listener')
  expect(uses.map(({ port, setting }) => [port - first, setting])).toEqual([...settings.entries()])
  await refuseTakenPorts(uses, 'choose another port')
  for (const [index, setting] of settings.entries()) {
    await take(first + index)
    await expect(refuseTakenPorts(uses, 'choose another --port')).rejects.toThrow(
      `${host}:${first + index} is in use already, which ${setting} asks for; ` +
        'stop the process that listens there, or choose another --port',
    )
    await new Promise((resolve) => taken?.close(resolve))
  }
})

it('refuses two settings with the same port, and does not check port 0', async () => {
  const port = await freePort()
  const uses = [
    { host, port, setting: 'samsa.grpc.listener' },
    { host, port, setting: 'samsa.http.listener' },
  ]
  await expect(refuseTakenPorts(uses, '')).rejects.toThrow(
    `samsa.grpc.listener and samsa.http.listener have the same port ${port}`,
  )
  const text =
    'process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://:0\nlog.dirs=/none'
  expect(portsOf(loadBrokerConfig({ text }).config)).toEqual([])
})
