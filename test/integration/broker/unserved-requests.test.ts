// A client that sends an unsupported request is disconnected, and the log names the client, the
// request and the remedy.

import { apis } from '@samsa/proto/kafka/apis'
import { expect, it } from 'vitest'
import { exchangeRaw } from '../../support/conformance/raw-connections.ts'
import { startTestNode } from '../../support/node.ts'

function frameOf(apiKey: number, version: number, clientId: string): Buffer {
  const frame = Buffer.alloc(14 + clientId.length)
  frame.writeInt32BE(frame.length - 4)
  frame.writeInt16BE(apiKey, 4)
  frame.writeInt16BE(version, 6)
  frame.writeInt16BE(clientId.length, 12)
  frame.write(clientId, 14)
  return frame
}

it('logs an unsupported API or version once per client', async () => {
  const told: object[] = []
  const info = (fields: object, message: string) => {
    if (message.includes('sent an unsupported request')) told.push(fields)
  }
  const node = await startTestNode([], { logger: { info } })
  try {
    for (let count = 0; count < 2; count++) {
      const response = await exchangeRaw(node.port, frameOf(apis.fetch.key, 2, 'old'), 1)
      expect(response).toHaveLength(0)
    }
    await exchangeRaw(node.port, frameOf(apis.produce.key, 99, 'new'), 1)
    await exchangeRaw(node.port, frameOf(83, 0, 'brokers'), 1)
  } finally {
    await node.close()
  }
  expect(told).toMatchObject([
    { clientId: 'old', request: 'Fetch version 2 is not served, 4 to 18 are' },
    { clientId: 'new', hint: expect.stringContaining('set its broker version') as string },
    { clientId: 'brokers', request: 'request 83 is not served' },
  ])
})
