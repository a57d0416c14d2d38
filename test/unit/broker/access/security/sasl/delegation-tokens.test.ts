// Log-ins with delegation tokens derive their keys in the thread pool, which writes need, too.

import { createHook } from 'node:async_hooks'
import { DelegationTokens } from '@samsa/broker/access/security/sasl/delegation-tokens'
import { emptyImage } from '@samsa/controller/image/draft'
import { expect, it, onTestFinished } from 'vitest'

const token = {
  tokenId: 'id',
  owner: 'User:orders',
  requester: 'User:orders',
  renewers: [],
  issueTimestampMs: 0,
  maxTimestampMs: 1000,
  expiryTimestampMs: 1000,
}

it('gives at most two threads of the pool to a burst of log-ins, and answers them all', async () => {
  const image = {
    ...emptyImage,
    delegationTokens: emptyImage.delegationTokens.with(new Map([[token.tokenId, token]])),
  }
  const tokens = new DelegationTokens({ secretKey: 'secret', image: () => image, nowMs: () => 0 })
  const deriving = new Set<number>()
  let most = 0
  const hook = createHook({
    init(id, type) {
      if (type === 'PBKDF2REQUEST') most = Math.max(most, deriving.add(id).size)
    },
    before: (id) => void deriving.delete(id),
  }).enable()
  onTestFinished(() => void hook.disable())

  const logIns = Array.from({ length: 20 }, () => tokens.credentialOf('id', 'SCRAM-SHA-256'))
  const users = (await Promise.all(logIns)).map((credential) => credential?.user)
  expect(users).toEqual(Array(20).fill('orders'))
  expect(most).toBe(2)
})
