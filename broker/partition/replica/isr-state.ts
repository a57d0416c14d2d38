// The in-sync replicas of a led partition: the committed ISR, and the one change that was requested
// from the controller. Pure. Until a change is known to be refused, the replicas it adds count as
// members (KIP-497): the controller may have added them already, and could elect one of them.

import type { BrokerId, PartitionImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'

export interface IsrMember {
  readonly brokerId: BrokerId
  /** Epoch of the registration in which the replica caught up (KIP-903); -1 if unknown. */
  readonly brokerEpoch: number
}

/** An AlterPartition request: the complete new ISR, based on `partitionEpoch`. */
export interface IsrProposal {
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly newIsr: readonly IsrMember[]
  /** See handover.ts. */
  readonly handsOver?: true
}

/** Delay before a refused change is proposed again. */
const refusedBackoffMs = 200
/** Delay before a change with an unknown outcome is sent again. */
const resendBackoffMs = 100

interface Pending {
  readonly proposal: IsrProposal
  /**
   * When to send it again; null while it is in progress, or when the metadata will show the
   * outcome.
   */
  resendAtMs: number | null
}

export class IsrState {
  #partitionEpoch: number
  #committed: readonly BrokerId[]
  #maximal: readonly BrokerId[]
  #pending: Pending | null = null
  #backoffUntilMs = Number.NEGATIVE_INFINITY

  constructor(image: PartitionImage) {
    this.#partitionEpoch = image.partitionEpoch
    this.#committed = image.isr
    this.#maximal = image.isr
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch
  }

  get committed(): readonly BrokerId[] {
    return this.#committed
  }

  /**
   * The committed ISR and all replicas that the pending change adds. A record is committed once all
   * of them have it.
   */
  get maximal(): readonly BrokerId[] {
    return this.#maximal
  }

  /** The requested change whose outcome is unknown. */
  get pending(): IsrProposal | null {
    return this.#pending?.proposal ?? null
  }

  /** Applies an update of the metadata, which settles the pending change; true if it is newer. */
  updated(image: PartitionImage): boolean {
    if (image.partitionEpoch <= this.#partitionEpoch) return false
    this.#partitionEpoch = image.partitionEpoch
    this.#settle(image.isr)
    return true
  }

  #settle(isr: readonly BrokerId[]): void {
    this.#committed = isr
    this.#maximal = isr
    this.#pending = null
  }

  mayPropose(nowMs: number): boolean {
    return this.#pending === null && nowMs >= this.#backoffUntilMs
  }

  propose(leaderEpoch: number, newIsr: readonly IsrMember[]): IsrProposal {
    const proposal = { leaderEpoch, partitionEpoch: this.#partitionEpoch, newIsr }
    this.#pending = { proposal, resendAtMs: null }
    const added = newIsr.map(({ brokerId }) => brokerId)
    this.#maximal = [...new Set([...this.#committed, ...added])]
    return proposal
  }

  /** The pending change, if it is due to be sent again. */
  resend(nowMs: number): IsrProposal | null {
    const pending = this.#pending
    if (pending === null || pending.resendAtMs === null || nowMs < pending.resendAtMs) return null
    pending.resendAtMs = null
    return pending.proposal
  }

  onResponse(nowMs: number, proposal: IsrProposal, error: KafkaErrorName): void {
    // Also if the change is settled: the metadata of a refusal may arrive before its response.
    if (error === 'INELIGIBLE_REPLICA') this.#backoffUntilMs = nowMs + refusedBackoffMs
    const pending = this.#pending
    if (pending?.proposal !== proposal) return
    switch (error) {
      case 'INELIGIBLE_REPLICA':
        // No attempt made the change: that would have raised the partition epoch, which the
        // controller checks first. Nor will one that arrives late: the refusal has raised it.
        this.#settle(this.#committed)
        break
      case 'NONE':
      case 'INVALID_UPDATE_VERSION':
      case 'FENCED_LEADER_EPOCH':
      case 'NEW_LEADER_ELECTED':
      case 'UNKNOWN_TOPIC_OR_PARTITION':
      case 'UNKNOWN_TOPIC_ID':
      case 'INVALID_REQUEST':
        // The next metadata update shows the outcome.
        break
      default:
        // Outcome unknown. Sending it again is safe, because the partition epoch allows it only
        // once.
        pending.resendAtMs = nowMs + resendBackoffMs
    }
  }
}
