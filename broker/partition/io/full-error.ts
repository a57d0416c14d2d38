// The refusal of a batch by a limit on a queue's length.

import { BrokerError } from '../../runtime/errors.ts'

export class QueueFullError extends BrokerError {
  /** The number of first records that fit together, or else of those of which none fits. */
  readonly alikeCount: number

  constructor(message: string, alikeCount: number) {
    super('POLICY_VIOLATION', message)
    this.alikeCount = alikeCount
  }
}
