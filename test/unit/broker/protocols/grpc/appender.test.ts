// When an append with ACKS_NONE is answered: the answer frees its share of the streams' memory.

import { unlimited } from '@samsa/broker/config/memory-budgets'
import { PendingWrite } from '@samsa/broker/log/append/pending-write'
import { Appender } from '@samsa/broker/protocols/grpc/appender'
import type { Services } from '@samsa/broker/protocols/grpc/services'
import { Acks } from '@samsa/proto/grpc/gen/storage'
import { expect, it } from 'vitest'
import { brokerWith } from '../../../../support/broker-config.ts'
import { batchOf } from '../../../../support/disk/log-fixture.ts'
import { callerWho } from '../../../../support/rights/fake-caller.ts'

const appendBytesMax = unlimited.grpcAppendBytes

function appendBehind(pendingBytes: number) {
  const write = new PendingWrite()
  const partition = { topic: 'events', lead: () => ({}) }
  const services = {
    config: () => brokerWith(),
    authorizer: () => null,
    topicConfig: () => ({ holdsRecords: true }),
    metadata: () => ({ topicsByName: new Map([['events', { name: 'events' }]]) }),
    replicas: { leader: () => partition, mayWrite: () => true, logs: { pendingBytes } },
    appends: { append: () => ({ write }) },
  } as unknown as Services
  const topicPartition = { topic: 'events', topicId: '', partition: 0 }
  const content = { batch: batchOf(['one']), records: null }
  const message = { ...topicPartition, ...content, acks: Acks.ACKS_NONE, timeoutMs: 0 }
  return {
    write,
    response: new Appender(services).append(
      message,
      callerWho(() => true),
    ),
  }
}

it('answers ACKS_NONE before the write while the disks keep up', async () => {
  expect(await appendBehind(appendBytesMax).response).toMatchObject({ baseOffset: -1 })
})

it.each([null, new Error('the disk failed')])(
  'answers ACKS_NONE after the write while the disks are far behind; failure: %s',
  async (failure) => {
    const { write, response } = appendBehind(appendBytesMax + 1)
    const waiting = new Promise((resolve) => setImmediate(resolve, 'waiting'))
    expect(await Promise.race([response, waiting])).toBe('waiting')
    write.end(failure)
    expect(await response).toMatchObject({ baseOffset: -1 })
  },
)
