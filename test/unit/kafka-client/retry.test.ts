// Retrying ends as soon as the user aborts, whatever it is waiting for.

import { ConnectionError, StoppedError } from '@samsa/kafka-client/errors'
import { withRetries } from '@samsa/kafka-client/retry'
import { expect, it } from 'vitest'

it('stops on abort even while beforeRetry hangs', async () => {
  const stop = new AbortController()
  const retried = withRetries(() => Promise.reject(new ConnectionError('refused')), {
    timeoutMs: 60_000,
    signal: stop.signal,
    beforeRetry: async () => {
      setImmediate(() => stop.abort())
      await new Promise(() => {})
    },
  })
  await expect(retried).rejects.toThrow(StoppedError)
})
