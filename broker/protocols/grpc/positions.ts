// Converts positions and timestamps of requests to those of offset look-ups.

import { Isolation, Position } from '@samsa/proto/grpc/gen/storage'
import type { OffsetSpec } from '../../partition/io/look-up.ts'
import { StorageError } from './failure.ts'

export function offsetSpecByPosition(position: number): OffsetSpec {
  switch (position) {
    case Position.POSITION_EARLIEST:
      return 'earliest'
    case Position.POSITION_LATEST:
      return 'latest'
    case Position.POSITION_MAX_TIMESTAMP:
      return 'largest-timestamp'
    default:
      throw new StorageError('INVALID_REQUEST', `position ${position} has no meaning`)
  }
}

export function offsetSpecByTime(timestampMs: number): OffsetSpec {
  if (timestampMs >= 0) return timestampMs
  throw new StorageError('INVALID_REQUEST', `timestamp ${timestampMs} is before 1970`)
}

/** Whether only committed records are requested. */
export function isCommitted(isolation: number): boolean {
  const known: readonly number[] = Object.values(Isolation)
  if (known.includes(isolation)) return isolation === Isolation.ISOLATION_READ_COMMITTED
  throw new StorageError('INVALID_REQUEST', `isolation ${isolation} has no meaning`)
}
