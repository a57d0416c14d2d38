// When the connection to a controller is replaced.

import { ControllerAddresses } from '@samsa/broker/peer/controller-addresses'
import { plainCredentials } from '@samsa/proto/grpc/credentials'
import { expect, it, onTestFinished } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'

it('gives each new connection seconds to be set up, however often its users time out', () => {
  const clock = new FakeTime()
  const none = { own: null, voters: new Map(), bootstrap: [] }
  const addresses = new ControllerAddresses({ ...none, credentials: plainCredentials, clock })
  onTestFinished(() => addresses.close())
  const address = { host: '127.0.0.1', port: 14_000 }
  const replacedAtMs: number[] = []
  while (clock.monotonicMs() < 12_000) {
    const caller = addresses.caller(address)
    clock.advance(1_000)
    addresses.renew(address)
    if (addresses.caller(address) !== caller) replacedAtMs.push(clock.monotonicMs())
  }
  expect(replacedAtMs).toEqual([5_000, 10_000])
})
