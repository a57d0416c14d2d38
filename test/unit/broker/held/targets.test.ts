// A batch is resent until its target has it or has definitely refused it.

import { BrokerError } from '@samsa/broker/errors'
import { Targets } from '@samsa/broker/held/targets'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { expect, it } from 'vitest'

const request = { topicId: 'orders', partition: 0, records: Buffer.alloc(0), afterOffset: -1 }

/** Attempts fail with these errors; the next one finds the batch in the target. */
function deliver(errors: KafkaErrorName[], exists: boolean) {
  const targets = new Targets({
    timers: {
      schedule(_, action) {
        queueMicrotask(action)
        return { cancel: () => undefined }
      },
    },
    exists: () => exists,
    append: async () => {
      const error = errors.shift()
      if (error !== undefined) throw new BrokerError(error, error)
      return { lastOffset: 7, other: request.records }
    },
  })
  return targets.deliver(request, new AbortController().signal, () => undefined)
}

const absences = ['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'] as const

it.each(absences)('goes on after a lost answer and %s from a stale node', async (absence) => {
  expect(await deliver(['NETWORK_EXCEPTION', absence, absence], true)).toEqual({ lastOffset: 7 })
})

it.each(absences)('gives up after %s if the topic was deleted', async (absence) => {
  expect(await deliver(['NETWORK_EXCEPTION', absence], false)).toBe('refused')
})

it('gives up a batch that is too large', async () => {
  expect(await deliver(['MESSAGE_TOO_LARGE'], true)).toBe('refused')
})
