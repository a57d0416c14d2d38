// Applies the client's controller_mutation_rate to a request that creates or deletes partitions
// (KIP-599). For newer versions, single items are refused with a time to retry; for older ones, all
// are carried out and the connection is muted.

import type { Outcome } from '@samsa/controller/requests'
import { errorByName } from '@samsa/proto/kafka/errors'
import type { Services } from '../../services.ts'
import type { RequestContext } from '../handler.ts'

export const quotaExceeded: Outcome = {
  error: 'THROTTLING_QUOTA_EXCEEDED',
  message: errorByName('THROTTLING_QUOTA_EXCEEDED').text,
}

export class MutationQuota {
  /** The throttle time for the response. */
  throttleTimeMs = 0
  readonly #services: Services
  readonly #context: RequestContext
  readonly #strict: boolean

  /** `strictSince` is the first version of the API with the error THROTTLING_QUOTA_EXCEEDED. */
  constructor(services: Services, context: RequestContext, strictSince: number) {
    this.#services = services
    this.#context = context
    this.#strict = context.apiVersion >= strictSince
  }

  /** Whether an item may create or delete that many partitions. */
  allows(partitions: number): boolean {
    const { quotas, clock } = this.#services
    if (partitions <= 0 || !quotas.enforced) return true
    const request = { partitions, strict: this.#strict }
    const { allowed, waitMs } = quotas.mutate(this.#context, request, clock.monotonicMs())
    this.throttleTimeMs = Math.max(this.throttleTimeMs, waitMs)
    return allowed
  }

  /** Refunds an item that failed for another reason, as in Kafka. */
  refund(partitions: number): void {
    const { quotas, clock } = this.#services
    if (partitions <= 0 || !quotas.enforced) return
    const owedMs = quotas.refund(this.#context, partitions, clock.monotonicMs())
    this.throttleTimeMs = Math.min(this.throttleTimeMs, owedMs)
  }
}
