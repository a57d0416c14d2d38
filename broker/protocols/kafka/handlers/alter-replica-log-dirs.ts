// AlterReplicaLogDirs (key 34), versions 1-2: moves this broker's replicas between log directories
// in the background (KIP-113). A replica that does not exist yet will be created in the given
// directory; until then the result is REPLICA_NOT_AVAILABLE.
// Differs from Kafka: works while another log directory is offline; a directory without enough
// space is refused at once; a move that fails because a disk is full leaves both directories
// online.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { errorCodeOf } from '../../../runtime/errors.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import type { Handler } from './handler.ts'

export const alterReplicaLogDirs: Handler<'alterReplicaLogDirs'> = async (request, services) => {
  const { logs } = services.replicas
  const requested = request.dirs.flatMap(({ path, topics }) =>
    topics.flatMap(({ name, partitions }) =>
      partitions.map((partitionIndex) => ({ name, partitionIndex, path })),
    ),
  )
  const responses = await mapInTimeSlices(requested, async ({ name, partitionIndex, path }) => {
    const errorCode = await logs.moveTo(name, partitionIndex, path).then(
      () => errorCodes.NONE,
      (error: unknown) => errorCodeOf(error),
    )
    const isKnown = services.metadata().topicsByName.get(name)?.partitions[partitionIndex]
    const isUnknown = errorCode === errorCodes.REPLICA_NOT_AVAILABLE && isKnown === undefined
    const reportedCode = isUnknown ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : errorCode
    return { name, partitionIndex, errorCode: reportedCode }
  })
  const results = [...Map.groupBy(responses, ({ name }) => name)].map(
    ([topicName, partitions]) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex, errorCode }) => ({
        partitionIndex,
        errorCode,
      })),
    }),
  )
  return { results }
}
