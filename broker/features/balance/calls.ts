// What brokers report to each other about their load.

import { balanceStates } from '@samsa/proto/kafka/describe-load'
import {
  array,
  nullable,
  number,
  object,
  oneOf,
  service,
  string,
} from '../../peer/gateway/shapes.ts'

const partition = object({
  topic: string,
  index: number,
  writes: number,
  writtenBytes: number,
  reads: number,
  readBytes: number,
  sizeBytes: number,
})

export const calls = {
  loads: service('balance-loads', {
    /** The sender is busy, so the broker that decides should watch the cluster. */
    message: object({}),
    request: object({}),
    response: object({
      /** Null without a recent sample. */
      stats: nullable(
        object({ cpuFraction: number, busyFraction: number, partitions: array(partition) }),
      ),
      /** Disk space that further replicas may take; 0 unless replicas move by themselves. */
      spareBytes: number,
      status: object({ state: oneOf(...balanceStates), message: string }),
    }),
  }),
}
