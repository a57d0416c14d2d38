// A batch is resent until its target has it or has definitely refused it.

import { Targets } from '@samsa/broker/queues/held/targets'
import { BrokerError } from '@samsa/broker/runtime/errors'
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

it.each(absences)('retries after a lost response and %s from a stale node', async (absence) => {
  expect(await deliver(['NETWORK_EXCEPTION', absence, absence], true)).toEqual({ lastOffset: 7 })
})

it.each(absences)('gives up after %s if the topic was deleted', async (absence) => {
  expect(await deliver(['NETWORK_EXCEPTION', absence], false)).toBe('refused')
})

it('gives up a batch that is too large', async () => {
  expect(await deliver(['MESSAGE_TOO_LARGE'], true)).toBe('refused')
})

it.each([
  ['one leader has expired the producer and the next has not', [-1, 500], [500, -1, 500]],
  ['an unclean election has removed the batch before', [400], [500, 400]],
])('does not mistake an older batch for its own if %s', async (_, known, expected) => {
  const asked: number[] = []
  const targets = new Targets({
    timers: { schedule: () => expect.unreachable() },
    exists: () => true,
    append: async ({ afterOffset }) => {
      const lastOffset = known[asked.push(afterOffset) - 1]
      return lastOffset === undefined
        ? { lastOffset: 600, other: null }
        : { lastOffset, other: request.records }
    },
  })
  const { signal } = new AbortController()
  const result = await targets.deliver({ ...request, afterOffset: 500 }, signal, () => undefined)
  expect([result, asked]).toEqual([{ lastOffset: 600 }, expected])
})

it('frees the copy that was appended, and not one that the log may still write', async () => {
  const copies: Buffer[] = []
  const targets = new Targets({
    timers: {
      schedule(_, action) {
        queueMicrotask(action)
        return { cancel: () => undefined }
      },
    },
    exists: () => true,
    append: async ({ records }) => {
      if (copies.push(records) === 1) throw new BrokerError('REQUEST_TIMED_OUT', 'late')
      return { lastOffset: 7, other: null }
    },
  })
  const records = Buffer.alloc(1_000_000)
  await targets.deliver({ ...request, records }, new AbortController().signal, () => undefined)
  expect([records, ...copies].map(({ length }) => length)).toEqual([1_000_000, 1_000_000, 0])
})
