// Wires the lookup of end offsets: locally for partitions led here, otherwise at their leaders.

import type { BrokerClients } from '../peer/broker-clients.ts'
import {
  type EndOffsets,
  type EndOffsetsOptions,
  endOffsetsBy,
  serveEndOffsetPeers,
} from '../peer/end-offsets.ts'
import type { GrpcServer } from '../peer/grpc-server.ts'
import type { Services } from '../protocols/kafka/services.ts'
import { BrokerError } from '../runtime/errors.ts'

type LocalLogs = Pick<Services, 'replicas' | 'lookUps'>

export interface EndOffsetsWiring extends LocalLogs {
  readonly nodeId: number
  readonly brokers: BrokerClients
}

export function makeEndOffsets({ nodeId, brokers, ...logs }: EndOffsetsWiring): EndOffsets {
  return endOffsetsBy({ nodeId, brokers, here: localEnd(logs) })
}

/** Answers other brokers. */
export function serveEndOffsets(
  { metadata, ...logs }: LocalLogs & Pick<Services, 'metadata'>,
  server: GrpcServer,
): void {
  serveEndOffsetPeers(server, (topicId) => metadata().topicsById.get(topicId), localEnd(logs))
}

function localEnd({ replicas, lookUps }: LocalLogs): EndOffsetsOptions['here'] {
  return async (topic, index) => {
    const partition = replicas.leader(topic, index)
    if (typeof partition === 'string') throw new BrokerError(partition, partition)
    const end = await lookUps.find(partition, 'latest', false)
    return end?.offset ?? 0
  }
}
