// A connection that must re-authenticate repeatedly (KIP-368), with several requests in flight.

import { Connection } from '@samsa/kafka-client/connection'
import { logIn } from '@samsa/kafka-client/log-in'
import { afterAll, beforeAll, it, vi } from 'vitest'
import { startTestNode, type TestNode } from '../../support/node.ts'

vi.mock('@samsa/kafka-client/log-in', { spy: true })
// Often, yet long before the session ends: on a busy machine a request may come late.
vi.mock('@samsa/kafka-client/limits', async (original) => ({
  ...(await original<object>()),
  logInAgainAfter: 0.005,
}))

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
  const answers: Promise<unknown>[] = []
  // A request arrives during every step of at least two log-ins.
  const asking = setInterval(() => {
    answers.push(connection.request('metadata', { topics: [] }, { timeoutMs: 20_000 }))
  }, 1)
  try {
    const isDone = () => vi.mocked(logIn).mock.calls.length > 3 || !connection.isOpen
    await vi.waitUntil(isDone, { timeout: 20_000 })
    clearInterval(asking)
    await Promise.all(answers)
  } finally {
    clearInterval(asking)
    connection.close()
  }
})
