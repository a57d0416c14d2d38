// Produces arbitrary bytes to a partition and returns the broker's response.

import { errorByCode } from '@samsa/proto/kafka/errors'
import type { KafkaClient } from '../kafka-client.ts'

export interface RawProduce {
  readonly topic: string
  readonly partition?: number
  readonly records: Buffer | null
  readonly acks?: number
  readonly transactionalId?: string | null
  readonly timeoutMs?: number
  /** Of the request; at most 12, because later versions name topics by id. */
  readonly version?: number
}

/** Resolves with the whole response. */
export function sendProduce(client: KafkaClient, produce: RawProduce) {
  const { topic: name, partition: index = 0, records, version = 9 } = produce
  const { acks = -1, transactionalId = null, timeoutMs = 30_000 } = produce
  const topicData = [{ name, partitionData: [{ index, records }] }]
  return client.send('produce', version, { transactionalId, acks, timeoutMs, topicData })
}

/** Resolves with the answer for the partition. */
export async function produceRow(client: KafkaClient, produce: RawProduce) {
  const row = (await sendProduce(client, produce)).responses[0]?.partitionResponses[0]
  if (row === undefined) throw new Error('no answer for the partition')
  return row
}

/** Resolves with the name of the error and the offset. */
export async function produceRaw(
  client: KafkaClient,
  produce: RawProduce,
): Promise<{ readonly error: string; readonly baseOffset: number }> {
  const row = (await sendProduce(client, produce)).responses[0]?.partitionResponses[0]
  return { error: errorByCode(row?.errorCode ?? -1).name, baseOffset: row?.baseOffset ?? -1 }
}
