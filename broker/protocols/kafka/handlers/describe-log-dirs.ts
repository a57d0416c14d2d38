// DescribeLogDirs (key 35), versions 1-5: this node's log directories and the size of each
// partition in them. A replica that is moving appears in both: in the target with isFutureKey and
// its offsetLag. KIP-113, KIP-827 volume size (v4), KIP-1066 cordoned directories (v5).
// Differs from Kafka: nothing known.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { LogDescription, LogDirectoryDescription } from '../../../log/log-manager.ts'
import type { Handler, RequestOf } from './handler.ts'

export const describeLogDirs: Handler<'describeLogDirs'> = async (request, services) => {
  const directories = await services.replicas.logs.describe()
  return {
    errorCode: errorCodes.NONE,
    results: directories.map((directory) => ({
      errorCode: directory.online ? errorCodes.NONE : errorCodes.KAFKA_STORAGE_ERROR,
      logDir: directory.path,
      topics: directory.online ? byTopic(directory, request.topics) : [],
      totalBytes: directory.totalBytes,
      usableBytes: directory.usableBytes,
      isCordoned: directory.isCordoned,
      samsaStrays: directory.strays.map((log) => ({ ...log, topicId: log.topicId ?? zeroUuid })),
      samsaIsFull: directory.isFull,
    })),
  }
}

function byTopic(
  directory: LogDirectoryDescription,
  request: RequestOf<'describeLogDirs'>['topics'],
) {
  const requestedOf = request && new Map(request.map((t) => [t.topic, new Set(t.partitions)]))
  const topics = new Map<string, ReturnType<typeof partitionRow>[]>()
  for (const log of directory.logs) {
    if (requestedOf !== null && requestedOf.get(log.topic)?.has(log.partition) !== true) continue
    const rows = topics.get(log.topic)
    if (rows === undefined) topics.set(log.topic, [partitionRow(log)])
    else rows.push(partitionRow(log))
  }
  return [...topics].map(([name, partitions]) => ({ name, partitions }))
}

function partitionRow({ partition, sizeBytes, future }: LogDescription) {
  return {
    partitionIndex: partition,
    partitionSize: sizeBytes,
    offsetLag: future?.offsetLag ?? 0,
    isFutureKey: future !== null,
  }
}
