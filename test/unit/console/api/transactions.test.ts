// Detection of hanging transactions. These get aborted, so an active one must never be listed.

import type { TransactionsView } from '@samsa/console/model'
import { routes } from '@samsa/console/routes'
import { expect, it } from 'vitest'
import { callOf } from '../../../support/console/call.ts'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

interface Given {
  /** The open transactions that the partition reports; called for each request. */
  readonly open: () => readonly { readonly producerId: number; readonly startOffset: number }[]
  readonly state: string
  /** Whether the coordinator has the partition in the transaction. */
  readonly isKnown: boolean
  readonly producers?: number
  readonly lastTimestamp?: number
}

async function hanging(given: Given): Promise<number[]> {
  const { open, state, isKnown, producers = 1, lastTimestamp = Date.now() } = given
  const cluster = fakeCluster({
    topics: [fakeTopic('orders')],
    responses: {
      listOffsets: ({ isolationLevel }: { isolationLevel: number }) => {
        const partitions = [{ partitionIndex: 0, errorCode: 0, offset: isolationLevel ? 5 : 99 }]
        return { topics: [{ name: 'orders', partitions }] }
      },
      listTransactions: () => ({
        errorCode: 0,
        transactionStates: Array.from({ length: producers }, (_, producerId) => {
          return { transactionalId: `id-${producerId}`, producerId, transactionState: state }
        }),
      }),
      findCoordinator: () => ({ coordinators: [{ errorCode: 0, nodeId: 1 }] }),
      describeTransactions: () => ({
        transactionStates: [
          {
            errorCode: 0,
            transactionState: state,
            transactionTimeoutMs: 60_000,
            transactionStartTimeMs: 1,
            topics: isKnown ? [{ topic: 'orders', partitions: [0] }] : [],
          },
        ],
      }),
      describeProducers: () => {
        const activeProducers = open().map(({ producerId, startOffset }) => {
          return { producerId, currentTxnStartOffset: startOffset, lastTimestamp }
        })
        return { topics: [{ partitions: [{ errorCode: 0, activeProducers }] }] }
      },
    },
  })
  const route = routes.find((one) => one.path === '/api/transactions')
  const call = callOf({
    cluster,
  })
  const view = (await route?.handle(call)) as TransactionsView
  return view.open.filter((one) => one.isHanging).map(({ producerId }) => producerId)
}

const one = { producerId: 0, startOffset: 5 }

it('a transaction hangs if open in the partition but not for its coordinator', async () => {
  expect(await hanging({ open: () => [one], state: 'CompleteAbort', isKnown: false })).toEqual([0])
  expect(await hanging({ open: () => [one], state: 'Ongoing', isKnown: false })).toEqual([0])
})

it('ongoing transactions do not hang, even if there are too many to describe', async () => {
  const producers = 150
  const open = () => Array.from({ length: producers }, (_, producerId) => ({ ...one, producerId }))
  expect(await hanging({ open, state: 'Ongoing', isKnown: true, producers })).toEqual([])
})

it('a transaction does not hang if it ended and the next began during the check', async () => {
  let asked = 0
  const open = () => [{ ...one, startOffset: 5 + asked++ }]
  expect(await hanging({ open, state: 'CompleteCommit', isKnown: false })).toEqual([])
  expect(asked).toBe(2)
})

it('a transaction of an unlisted producer hangs only once it must have timed out', async () => {
  const given = { open: () => [one], state: '', isKnown: false, producers: 0 }
  expect(await hanging(given)).toEqual([])
  expect(await hanging({ ...given, lastTimestamp: Date.now() - 3_600_000 })).toEqual([0])
})
