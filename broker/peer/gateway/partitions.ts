// The gateway's services for partitions: with them any node writes to and reads from any partition.

import { BrokerError } from '../../runtime/errors.ts'
import { calls } from '../calls.ts'
import {
  appendHere,
  type LeaderOptions,
  type ReadCall,
  type ReadResponse,
  readHere,
} from './leader.ts'
import { Producer, type ProducerOptions } from './producer.ts'
import type { Gateway } from './service.ts'

export interface AnyPartition {
  readonly producer: Producer
  /** Whole batches, as for a consumer. Ask again after a BrokerError that is retriable. */
  readonly read: (call: ReadCall) => Promise<ReadResponse>
}

export function servePartitions(
  gateway: Gateway,
  options: LeaderOptions & Omit<ProducerOptions, 'links'>,
): AnyPartition {
  const links = gateway.serve(calls.appends, {
    onCall: (_, call) => appendHere(call, options),
    onRoom: () => producer.resume(),
  })
  const producer: Producer = new Producer({ ...options, links })
  const reads = gateway.serve(calls.reads, {
    onCall: (_, call) => readHere(call, options),
  })
  const read = async (call: ReadCall) => {
    const led = options.image().topicsById.get(call.topicId)?.partitions[call.partition]
    if (led !== undefined && led.leader >= 0) {
      return reads.linkTo(led.leader).call({ ...call, leaderEpoch: led.leaderEpoch })
    }
    const error = led === undefined ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'LEADER_NOT_AVAILABLE'
    throw new BrokerError(error, 'the partition has no leader')
  }
  return { producer, read }
}
