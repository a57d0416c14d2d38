// A connection that must re-authenticate repeatedly (KIP-368), with several requests in flight.

import { Connection } from '@samsa/kafka-client/connection'
import { logIn } from '@samsa/kafka-client/log-in'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { startTestNode, type TestNode } from '../../support/node.ts'

vi.mock('@samsa/kafka-client/log-in', { spy: true })

let node: TestNode

beforeAll(async () => {
  node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'sasl.enabled.mechanisms=SCRAM-SHA-256',
    'samsa.bootstrap.scram=SCRAM-SHA-256=[name=ada,password=secret,iterations=16384]',
    'connections.max.reauth.ms=60000',
  ])
})
afterAll(() => node?.close())

it('holds other requests until SCRAM re-authentication has finished', async () => {
  const address = { host: '127.0.0.1', port: node.portOf('SASL_PLAINTEXT') }
  const user = { mechanism: 'SCRAM-SHA-256', username: 'ada', password: 'secret' } as const
  const security = { tls: null, logIn: { ...user, isToken: false } }
  const connection = await Connection.open(address, { security })
  // The clock of node and client skips: in a short session, a busy machine makes a request late.
  let skippedMs = 0
  const now = performance.now.bind(performance)
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs)
  onTestFinished(() => clock.mockRestore())
  const responses: Promise<unknown>[] = []
  // A request arrives during every step of at least two log-ins.
  const asking = setInterval(() => {
    responses.push(connection.request('metadata', { topics: [] }, { timeoutMs: 5000 }))
  }, 1)
  try {
    for (const count of [2, 3, 4]) {
      // Shortly before the session ends.
      skippedMs += 52_000
      const isDone = () => vi.mocked(logIn).mock.calls.length === count || !connection.isOpen
      await vi.waitUntil(isDone, { timeout: 20_000 })
      await connection.request('metadata', { topics: [] }, { timeoutMs: 5000 })
    }
    clearInterval(asking)
    await Promise.all(responses)
    expect(logIn).toHaveBeenCalledTimes(4)
  } finally {
    clearInterval(asking)
    connection.close()
  }
})
