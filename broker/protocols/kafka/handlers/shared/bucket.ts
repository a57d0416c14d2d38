// The answer in Samsa's own field for the bucket, of DescribeCluster and AlterReplicaLogDirs.

import { ControllerError } from '@samsa/controller/errors'
import type { BucketReport } from '@samsa/proto/kafka/bucket'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../../runtime/errors.ts'

export async function bucketAnswer(report: Promise<BucketReport>) {
  try {
    return { errorCode: errorCodes.NONE, errorMessage: null, ...(await report) }
  } catch (error) {
    if (!(error instanceof BrokerError || error instanceof ControllerError)) throw error
    return { errorCode: errorCodes[error.kafkaError], errorMessage: error.message }
  }
}
