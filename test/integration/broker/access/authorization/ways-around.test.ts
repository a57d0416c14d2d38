// Authorization bypasses known from other brokers: a client that claims to be a replica or a node,
// and the same request in another form. Each is refused and changes nothing.

import { ClientQuotas } from '@samsa/broker/access/quota/client-quotas'
import { apis } from '@samsa/proto/kafka/apis'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { KafkaClient } from '../../../../support/kafka-client.ts'
import type { RightsTarget } from '../../../../support/rights/matrix.ts'
import { startSamsaOfRights } from '../../../../support/rights/samsa.ts'
import { logIn, openTransactions, producerOf, topics } from '../../../../support/rights/world.ts'

let samsa: RightsTarget
const open: KafkaClient[] = []

beforeAll(async () => {
  samsa = await startSamsaOfRights()
}, 300_000)
afterAll(async () => {
  for (const client of open) await client.close()
  await samsa?.close()
})

/** The state that a successful attempt would change: log ends, ISRs and open transactions. */
async function state() {
  const { admin } = samsa.world
  const { topics: ends } = await admin.send('listOffsets', 7, {
    replicaId: -1,
    topics: topics.map((name) => ({
      name,
      partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, timestamp: -1 })),
    })),
  })
  const named = topics.map((name) => ({ name }))
  const { topics: led } = await admin.send('metadata', 12, { topics: named })
  const { transactionStates } = await admin.send('describeTransactions', 0, {
    transactionalIds: openTransactions,
  })
  return { ends, led, transactionStates }
}

let before: Awaited<ReturnType<typeof state>>
beforeEach(async () => {
  before = await state()
})

async function as(user: string): Promise<KafkaClient> {
  const client = await logIn(await samsa.connect(), user)
  open.push(client)
  return client
}

function versionsOf(api: 'fetch' | 'produce' | 'writeTxnMarkers'): number[] {
  const { min, max } = apis[api].request.versions
  return Array.from({ length: max - min + 1 }, (_, index) => min + index)
}

const idOf = (name: string) => samsa.world.topicIds.get(name) ?? ''
const nameOf = (code: number | undefined) => errorByCode(code ?? -1).name

describe('a client that acts as a node without ClusterAction (CVE-2018-1288)', () => {
  it.each(versionsOf('fetch'))('cannot fetch as a replica, in version %i', async (version) => {
    // `reader` may read the topic as a consumer.
    const client = await as('reader')
    const replica = { replicaId: 1, replicaEpoch: -1 }
    const { responses } = await client.send('fetch', version, {
      ...(version >= 15 ? { replicaState: replica } : { replicaId: 1 }),
      maxWaitMs: 0,
      minBytes: 0,
      sessionEpoch: -1,
      topics: [
        {
          ...(version >= 13 ? { topicId: idOf('mine') } : { topic: 'mine' }),
          partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }],
        },
      ],
    })
    const [response] = responses[0]?.partitions ?? []
    expect(nameOf(response?.errorCode)).toBe('TOPIC_AUTHORIZATION_FAILED')
    expect(response?.records?.length ?? 0).toBe(0)
    expect(await state()).toEqual(before)
  })

  it("cannot end another producer's transaction with WriteTxnMarkers", async () => {
    const client = await as('writer')
    for (const version of versionsOf('writeTxnMarkers')) {
      const { markers } = await client.send('writeTxnMarkers', version, {
        markers: openTransactions.map((transactionalId) => ({
          ...producerOf(samsa.world, transactionalId),
          transactionResult: true,
          topics: topics.map((name) => ({ name, partitionIndexes: [0] })),
          coordinatorEpoch: 1_000,
        })),
      })
      const codes = markers.flatMap((marker) =>
        marker.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
      )
      expect(codes).toEqual(codes.map(() => errorCodes.CLUSTER_AUTHORIZATION_FAILED))
      expect(codes).toHaveLength(openTransactions.length * topics.length)
    }
    expect(await state()).toEqual(before)
  })

  it('is charged request quota for a denied WriteTxnMarkers', async () => {
    const entity = [{ entityType: 'user', entityName: 'writer' }]
    const alter = (remove: boolean) => {
      const ops = [{ key: 'request_percentage', value: 1, remove }]
      const request = { entries: [{ entity, ops }], validateOnly: false }
      return samsa.world.admin.send('alterClientQuotas', 1, request)
    }
    await alter(false)
    const client = await as('writer')
    const names = Array.from({ length: 20_000 }, (_, index) => `t${index}`)
    const marker = { producerId: 1, producerEpoch: 0, transactionResult: true, coordinatorEpoch: 0 }
    const marked = names.map((name) => ({ name, partitionIndexes: [0] }))
    // The response has no throttle time, so spy on the call that charges the quota.
    const spend = vi.spyOn(ClientQuotas.prototype, 'spend')
    onTestFinished(() => spend.mockRestore())
    const sentMs = performance.now()
    await client.send('writeTxnMarkers', 1, { markers: [{ ...marker, topics: marked }] })
    const charge = spend.mock.calls.findIndex(([{ principal }]) => principal === 'User:writer')
    expect(spend.mock.calls[charge]?.[1].busyMs).toBeGreaterThan(0)
    const delayMs = Number(spend.mock.results[charge]?.value)
    await client.send('metadata', 12, { topics: [] })
    // A request that was already received is held for some seconds at most.
    expect(performance.now() - sentMs).toBeGreaterThan(Math.min(delayMs, 3_000) - 2)
    await alter(true)
  })

  // Votes, registrations of brokers, changes of the ISR, the state of share groups and the like.
  it.each([4, 5, 6, 7, 52, 53, 54, 56, 58, 59, 62, 63, 67, 70, 73, 82, 83, 84, 85, 86, 87])(
    'is disconnected when it sends an inter-node request: API key %i',
    async (apiKey) => {
      const client = await as('all')
      const closed = new Promise<void>((resolve) => client.onClosed(resolve))
      // Version 0, correlation id 1, no client id, and a body of zeros.
      const frame = Buffer.alloc(64)
      frame.writeInt32BE(60, 0)
      frame.writeInt16BE(apiKey, 4)
      frame.writeInt32BE(1, 8)
      frame.writeInt16BE(-1, 12)
      client.sendRaw(frame)
      await closed
      expect(await state()).toEqual(before)
    },
  )
})

describe('another form of Produce does not bypass the ACLs (CVE-2018-17196)', () => {
  const record = [{ key: null, value: Buffer.from('v'), timestampMs: 1 }]
  const ofNobody = { producerId: 77, producerEpoch: 0, baseSequence: 0 }
  const forms = {
    plain: { transactionalId: null, batch: {} },
    idempotent: { transactionalId: null, batch: ofNobody },
    transactional: {
      transactionalId: 'mine-open',
      batch: { ...ofNobody, isTransactional: true },
    },
    'transactional without an id': {
      transactionalId: null,
      batch: { ...ofNobody, isTransactional: true },
    },
  }

  it.each([
    ['reader', Object.keys(forms)],
    ['only TRANSACTIONAL_ID WRITE', Object.keys(forms)],
    // WRITE on the topic does not permit transactional writes.
    ['only TOPIC WRITE', ['transactional', 'transactional without an id']],
  ] as const)('%s writes no record', async (principal, names) => {
    const client = await as(principal.replaceAll(' ', '-'))
    for (const version of versionsOf('produce')) {
      for (const name of names) {
        const { transactionalId, batch } = forms[name as keyof typeof forms]
        const { responses } = await client.send('produce', version, {
          transactionalId,
          acks: -1,
          timeoutMs: 1_000,
          topicData: [
            {
              ...(version >= 13 ? { topicId: idOf('mine') } : { name: 'mine' }),
              partitionData: [{ index: 1, records: encodeBatch(record, batch) }],
            },
          ],
        })
        const error = nameOf(responses[0]?.partitionResponses[0]?.errorCode)
        expect(error, `${name}, version ${version}`).toMatch(/AUTHORIZATION_FAILED$/)
      }
    }
    expect(await state()).toEqual(before)
  })
})

it('names no topic when it refuses to elect the leaders of all partitions', async () => {
  const client = await as('reader')
  const response = await client.send('electLeaders', 2, { topicPartitions: null, timeoutMs: 1_000 })
  expect(nameOf(response.errorCode)).toBe('CLUSTER_AUTHORIZATION_FAILED')
  expect(response.replicaElectionResults).toEqual([])
})
