// Controlled shutdown of a broker, when the controller approves it and when a new controller
// rejects the broker.

import { EventEmitter } from 'node:events'
import { BrokerSession, type BrokerSessionOptions } from '@samsa/broker/peer/broker-session'
import { ClusterTime } from '@samsa/broker/peer/cluster-time'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'

class Stream extends EventEmitter {
  write(): void {}
  end(): void {
    this.emit('status')
  }
  cancel(): void {}
}

function registered() {
  const stream = new Stream()
  const time = new FakeTime()
  const address = { host: '127.0.0.1', port: 14_000 }
  const session = new BrokerSession({
    addresses: { caller: () => ({ session: () => stream }) },
    follower: {
      onLeader: () => () => {},
      subscribe: () => () => {},
      leader: () => ({ address }),
      image: () => ({ offset: 0 }),
      committed: () => {},
    },
    registration: () => ({}),
    heartbeatMs: 100,
    sessionTimeoutMs: 1_000,
    clock: time,
    time: new ClusterTime(time),
    timers: time,
    events: { debug: () => {}, info: () => {}, warn: () => {} },
  } as unknown as BrokerSessionOptions)
  session.start()
  const state = { epoch: 1, fenced: false, mayStop: false, heartbeatId: 0, committedOffset: 0 }
  stream.emit('data', { answer: 'state', state })
  return { session, stream, state }
}

it('completes a controlled shutdown when the controller approves it', async () => {
  const { session, stream, state } = registered()
  const stopped = session.shutDown(5_000)
  stream.emit('data', { answer: 'state', state: { ...state, mayStop: true } })
  expect(await stopped).toBe(true)
})

it('ends a controlled shutdown unapproved when a new controller rejects the broker', async () => {
  const { session, stream } = registered()
  const stopped = session.shutDown(5_000)
  const refusal = { error: errorCodes.UNSUPPORTED_VERSION, message: 'too old', leader: null }
  stream.emit('data', { answer: 'refusal', refusal })
  expect(await stopped).toBe(false)
  await session.close()
})
