// TLS configs of a client listener that are changed on a running node.

import { connect } from 'node:tls'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import { certificatePath } from '../../../../support/tls/certificates.ts'

let node: TestNode

beforeEach(async () => {
  node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${certificatePath('server')}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${certificatePath('ca')}`,
  ])
})

afterEach(() => node.close())

async function set(key: string, value: string): Promise<void> {
  const client = await node.connect()
  const configs = [{ name: `listener.name.ssl.${key}`, configOperation: 0, value }]
  const { responses } = await client.send('incrementalAlterConfigs', 1, {
    resources: [{ resourceType: 4, resourceName: '1', configs }],
    validateOnly: false,
  })
  expect(responses).toMatchObject([{ errorCode: 0 }])
}

/** Whether a client without a certificate gets an answer to ApiVersions. */
function isServed(): Promise<boolean> {
  const socket = connect({ port: node.portOf('SSL'), host: '127.0.0.1', rejectUnauthorized: false })
  socket.on('error', () => {})
  socket.write(Buffer.from('0000000a0012000000000001ffff', 'hex'))
  return new Promise<boolean>((resolve) => {
    socket.once('data', () => resolve(true))
    socket.once('close', () => resolve(false))
  }).finally(() => socket.destroy())
}

it('demands certificates once ssl.client.auth says so', async () => {
  expect(await isServed()).toBe(true)
  await set('ssl.client.auth', 'required')
  await vi.waitFor(async () => expect(await isServed()).toBe(false), 10_000)
  await set('ssl.client.auth', 'none')
  await vi.waitFor(async () => expect(await isServed()).toBe(true), 10_000)
})

it('starts with the static keystore if the dynamic one cannot be read', async () => {
  await set('ssl.keystore.location', '/no/such.pem')
  await node.restart()
  expect(await isServed()).toBe(true)
})

it('starts and demands certificates if the dynamic truststore cannot be read', async () => {
  await set('ssl.client.auth', 'required')
  await set('ssl.truststore.location', '/no/such.pem')
  await node.restart()
  expect(await isServed()).toBe(false)
})
