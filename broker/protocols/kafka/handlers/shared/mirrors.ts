// The answer in Samsa's own field for mirrors, of DescribeCluster and AlterReplicaLogDirs.

import { ControllerError } from '@samsa/controller/errors'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { MirrorReport, MirrorsAnswer } from '@samsa/proto/kafka/mirrors'
import { BrokerError } from '../../../../runtime/errors.ts'
import type { Services } from '../../services.ts'

export async function mirrorsAnswer(
  reports: Promise<MirrorReport[]>,
  services: Pick<Services, 'metadata'>,
): Promise<MirrorsAnswer> {
  try {
    const mirrors = await reports
    const groupPartitionCount =
      services.metadata().topicsByName.get(offsetsTopic)?.partitions.length ?? 0
    return { errorCode: errorCodes.NONE, errorMessage: null, groupPartitionCount, mirrors }
  } catch (error) {
    if (!(error instanceof BrokerError || error instanceof ControllerError)) throw error
    const errorCode = errorCodes[error.kafkaError]
    return { errorCode, errorMessage: error.message, groupPartitionCount: 0, mirrors: [] }
  }
}
