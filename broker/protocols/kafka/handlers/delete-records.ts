// DeleteRecords (key 21), versions 0-2: advances the log start offset of partitions (KIP-107);
// offset -1 means the high watermark. Returns when the new start offset is durable, and followers
// have it, too; retention removes the files.
// Differs from Kafka: the response waits for the followers in the ISR, not for all that are alive.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { wholeLog } from '../../../log/partition-log.ts'
import { BrokerError, errorCodeOf } from '../../../runtime/errors.ts'
import type { Services } from '../services.ts'
import type { Handler } from './handler.ts'

const toHighWatermark = -1

export const deleteRecords: Handler<'deleteRecords'> = async (request, services) => {
  const { timeoutMs } = request
  const topics = request.topics.map(async ({ name, partitions }) => {
    const before = new Map(
      partitions.map((one) => [
        one.partitionIndex,
        one.offset === toHighWatermark ? Number.POSITIVE_INFINITY : one.offset,
      ]),
    )
    const unfilled = await services.fillTable(name, timeoutMs / 2, before)
    const results = partitions.map(async ({ partitionIndex, offset }) => {
      try {
        if (unfilled !== null) throw new BrokerError(unfilled.error, unfilled.message ?? '')
        const lowWatermark = await deleteBefore(services, {
          name,
          partitionIndex,
          offset,
          timeoutMs,
        })
        return { partitionIndex, lowWatermark, errorCode: errorCodes.NONE }
      } catch (error) {
        return { partitionIndex, lowWatermark: -1, errorCode: errorCodeOf(error) }
      }
    })
    return { name, partitions: await Promise.all(results) }
  })
  return { topics: await Promise.all(topics) }
}

interface Deletion {
  readonly name: string
  readonly partitionIndex: number
  readonly offset: number
  readonly timeoutMs: number
}

async function deleteBefore(services: Services, deletion: Deletion): Promise<number> {
  const { name, partitionIndex: index, offset, timeoutMs } = deletion
  const topic = services.metadata().topicsByName.get(name)
  const partition = services.replicas.leader(topic, index)
  if (typeof partition === 'string') throw new BrokerError(partition, partition)
  if (!services.topicConfig(name).cleanupPolicy.delete) {
    throw new BrokerError('POLICY_VIOLATION', `cleanup.policy of ${name} does not include delete`)
  }
  const leading = await partition.lead()
  leading.refuseIfMirrored()
  const { log } = leading
  const target = offset === toHighWatermark ? log.highWatermark : offset
  if (target < 0 || target > log.highWatermark) {
    throw new BrokerError('OFFSET_OUT_OF_RANGE', `offset ${offset} is not in ${name}-${index}`)
  }
  if (target > wholeLog(log).logStartOffset && log.undo) {
    await log.undo.beforeTrim({ offset: target, waitMs: timeoutMs / 2 })
    if (partition.leading !== leading) throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'deposed')
  }
  const logStartOffset = await wholeLog(log).deleteRecords(target)
  leading.logStartMoved()
  const error = await leading.deletedByFollowers(target, timeoutMs)
  if (error !== null) throw new BrokerError(error, `followers may still have records of ${name}`)
  return logStartOffset
}
