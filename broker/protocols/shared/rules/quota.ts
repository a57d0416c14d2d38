// The client quotas of a connection, or of a gRPC call, which counts as one. Use is charged
// afterwards and delays what comes next: a delayed response would use up its messages' locks.

import type { Socket } from 'node:net'
import type { Outcome } from '@samsa/controller/requests'
import type { ClientQuotas, QuotaClient } from '../../../access/quota/client-quotas.ts'
import { assert } from '../../../runtime/assert.ts'
import { BusyTime } from '../../../runtime/busy-time.ts'
import type { Clock } from '../../../runtime/clock.ts'

export type Use = 'produceBytes' | 'fetchBytes' | 'busyMs'

export interface QuotaServices {
  readonly quotas: ClientQuotas
  readonly clock: Pick<Clock, 'monotonicMs'>
}

const noCost = { produceBytes: 0, fetchBytes: 0, busyMs: 0 }

export class Quota {
  readonly #services: QuotaServices
  readonly #client: QuotaClient

  constructor(services: QuotaServices, client: QuotaClient) {
    this.#services = services
    this.#client = client
  }

  /** Whether anybody has a quota. If not, measuring is wasted. */
  get isEnforced(): boolean {
    return this.#services.quotas.enforced
  }

  /** How long a new connection waits for the debt of its user. */
  enter(use: Use, produceBytes = 0): number {
    const { quotas, clock } = this.#services
    if (!quotas.enforced) return 0
    const nowMs = clock.monotonicMs()
    if (use === 'produceBytes') return quotas.enterProduce(this.#client, produceBytes, nowMs)
    if (use === 'fetchBytes') return quotas.enterFetch(this.#client, nowMs)
    return quotas.enterRequest(this.#client, nowMs)
  }

  /** Returns how long to delay the client. */
  spend(cost: Partial<typeof noCost>): number {
    const { quotas, clock } = this.#services
    if (!quotas.enforced) return 0
    const all = { ...noCost, ...cost }
    assert(all.produceBytes + all.fetchBytes + all.busyMs >= 0, 'a cost is a number, and no refund')
    return quotas.spend(this.#client, all, clock.monotonicMs())
  }

  /** The largest response that keeps the client's delays short. */
  get fetchBytesMax(): number {
    const { quotas, clock } = this.#services
    return quotas.enforced ? quotas.fetchBytesMax(this.#client, clock.monotonicMs()) : Infinity
  }

  /** For a request that creates or deletes partitions. See `Mutations`. */
  mutations({ isStrict }: { readonly isStrict: boolean } = { isStrict: true }): Mutations {
    return new Mutations(this.#services, this.#client, isStrict)
  }

  /** For a protocol that has no refusal for it: how long a further mutation must wait. */
  get mutationDebtMs(): number {
    const { quotas, clock } = this.#services
    return quotas.enforced ? quotas.refund(this.#client, 0, clock.monotonicMs()) : 0
  }

  /** Call when the connection has closed. */
  leave(): void {
    const { quotas, clock } = this.#services
    quotas.leave(this.#client.connection, clock.monotonicMs())
  }
}

/**
 * controller_mutation_rate (KIP-599). Strictly, items are refused while there is a debt. Otherwise
 * all are carried out, and the protocol delays its client by `throttleTimeMs`.
 */
export class Mutations {
  throttleTimeMs = 0
  readonly #services: QuotaServices
  readonly #client: QuotaClient
  readonly #isStrict: boolean

  constructor(services: QuotaServices, client: QuotaClient, isStrict: boolean) {
    this.#services = services
    this.#client = client
    this.#isStrict = isStrict
  }

  /** Charges an item that creates or deletes that many partitions. Null if it may. */
  refusal(partitions: number): Outcome | null {
    const { quotas, clock } = this.#services
    if (partitions <= 0 || !quotas.enforced) return null
    const cost = { partitions, strict: this.#isStrict }
    const { allowed, waitMs } = quotas.mutate(this.#client, cost, clock.monotonicMs())
    this.throttleTimeMs = Math.max(this.throttleTimeMs, waitMs)
    if (allowed) return null
    const message = `controller_mutation_rate is used up: try again in ${Math.ceil(waitMs)} ms`
    return { error: 'THROTTLING_QUOTA_EXCEEDED', message }
  }

  /** For an item that has failed for another reason, as in Kafka. */
  refund(partitions: number): void {
    const { quotas, clock } = this.#services
    if (partitions <= 0 || !quotas.enforced) return
    const owedMs = quotas.refund(this.#client, partitions, clock.monotonicMs())
    this.throttleTimeMs = Math.min(this.throttleTimeMs, owedMs)
  }

  async within(partitions: number, change: () => Promise<Outcome>): Promise<Outcome> {
    const refusal = this.refusal(partitions)
    if (refusal !== null) return refusal
    const outcome = await change()
    if (outcome.error !== 'NONE') this.refund(partitions)
    return outcome
  }
}

/** A connection whose requests each have a log-in, and wait for what earlier ones have used. */
export class ConnectionQuota {
  readonly #services: QuotaServices
  readonly #notBeforeMs = { ...noCost }
  #userCount = 1

  constructor(socket: Socket, services: QuotaServices) {
    this.#services = services
    if (socket.closed) this.#userCount = 0
    else socket.once('close', () => this.release())
  }

  of(principal: string): RequestQuota {
    const client = { connection: this, principal, clientId: null }
    return new RequestQuota(this.#services, client, this.#notBeforeMs)
  }

  /** A request is charged even if its client has left, so the connection counts until it ends. */
  retain(): void {
    this.#userCount++
  }

  release(): void {
    assert(this.#userCount > 0, 'a connection is released once for each use')
    if (--this.#userCount === 0) this.of('').leave()
  }
}

export class RequestQuota extends Quota {
  readonly #services: QuotaServices
  /** Shared by the requests of the connection. */
  readonly #notBeforeMs: Record<Use, number>

  constructor(services: QuotaServices, client: QuotaClient, notBeforeMs: Record<Use, number>) {
    super(services, client)
    this.#services = services
    this.#notBeforeMs = notBeforeMs
  }

  /** How long the request must wait. */
  waitMs(use: Use): number {
    if (!this.isEnforced) return 0
    const nowMs = this.#services.clock.monotonicMs()
    if (use !== 'busyMs') this.#delay(use, this.enter(use), nowMs)
    return Math.max(this.#notBeforeMs[use], this.#notBeforeMs.busyMs, nowMs) - nowMs
  }

  charge(use: Use, amount: number): void {
    if (!this.isEnforced) return
    this.#delay(use, this.spend({ [use]: amount }), this.#services.clock.monotonicMs())
  }

  /** Charges the processor time of `handle`, for request_percentage. */
  async timed<T>(handle: () => T | Promise<T>): Promise<T> {
    const busy = new BusyTime()
    try {
      return await busy.ofAll(handle)
    } finally {
      this.charge('busyMs', busy.ms)
    }
  }

  #delay(use: Use, delayMs: number, nowMs: number): void {
    this.#notBeforeMs[use] = Math.max(this.#notBeforeMs[use], nowMs + delayMs)
  }
}
