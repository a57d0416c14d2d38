// The chaos run's producer and checker together: a broker that writes a batch and answers that it
// has refused it is found out.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { checkLog } from '../../support/chaos/check-log.ts'
import { eventsOf } from '../../support/chaos/check-progress.ts'
import { ClusterView } from '../../support/chaos/cluster-view.ts'
import { readLeaders } from '../../support/chaos/final-copies.ts'
import { MemoryHistory } from '../../support/chaos/history.ts'
import { RawProducer } from '../../support/chaos/raw-producer.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { createTopicAt } from '../../support/topics.ts'

const timeoutMs = 30_000
let node: TestNode

beforeAll(async () => {
  node = await startTestNode()
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => node?.close())

const currentLeader = { leaderId: -1, leaderEpoch: -1 }
const refusal = { errorCode: errorCodes.NOT_ENOUGH_REPLICAS, currentLeader }

/** Answers the first Produce request with a refusal. */
function refuseFirstBatch({ isWritten }: { isWritten: boolean }): void {
  const send = Reflect.get(KafkaClient.prototype, 'send')
  let isFirst = true
  vi.spyOn(KafkaClient.prototype, 'send').mockImplementation(async function (
    this: KafkaClient,
    ...request
  ) {
    if (request[0] !== 'produce' || !isFirst) return send.apply(this, request)
    isFirst = false
    if (isWritten) await send.apply(this, request)
    return { responses: [{ partitionResponses: [refusal] }] } as never
  })
}

async function anomaliesOfRun(topic: string) {
  await createTopicAt(node.port, topic)
  const history = new MemoryHistory()
  const view = new ClusterView(topic, [{ id: 1, host: '127.0.0.1', port: node.port }])
  await waitFor(() => view.refresh().then(() => view.leader(0) !== undefined), {
    what: 'a leader',
    timeoutMs,
  })
  const producer = new RawProducer(history, view, {
    name: 'p',
    partitions: [0],
    recordsPerBatch: 1,
    recordBytes: 1,
    pauseMs: 1,
    requestTimeoutMs: timeoutMs,
    dropsRefused: true,
  })
  producer.start()
  await waitFor(() => history.acknowledgedEnd(0) > 0, { what: 'an acknowledgement', timeoutMs })
  await producer.stop(timeoutMs)
  await readLeaders(history, view, [0])
  expect(eventsOf(history.events, 'failed')).toMatchObject([{ first: 0, isCertain: true }])
  return checkLog(history.events)
}

it('finds nothing if a refused batch is not written', async () => {
  refuseFirstBatch({ isWritten: false })
  expect(await anomaliesOfRun('honest')).toEqual([])
})

it('finds a refused batch in the log', async () => {
  refuseFirstBatch({ isWritten: true })
  expect(await anomaliesOfRun('lying')).toContainEqual({
    kind: 'phantom',
    partition: 0,
    detail: 'p:0 at 0, seen by the leader, was refused',
  })
})
