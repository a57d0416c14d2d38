// Collects the records of one write. Consumer (KIP-848), share and streams groups change at once,
// before the write is durable, so that the next request sees the new state; all changes are undone
// if the write fails. Responses wait for the write.

import type { KeyValueRecord } from '../partition-writer.ts'
import type { FollowUp, Refusal } from './after-write.ts'
import type { Undo } from './apply-record.ts'
import type { Effect } from './effect.ts'
import type { ShardState } from './shard-state.ts'

export class Changes {
  readonly state: ShardState
  readonly groupId: string
  readonly records: KeyValueRecord[] = []
  /** Whether the group changes its kind; further requests then wait for the write. */
  convertsGroup = false
  readonly followUps: FollowUp[] = []
  readonly #undo: Undo[] = []
  readonly #afterwards: (() => void)[] = []

  constructor(state: ShardState, groupId: string) {
    this.state = state
    this.groupId = groupId
  }

  /** Adds records that the caller has already applied, with the function that undoes them. */
  add(records: readonly KeyValueRecord[], undo: Undo): void {
    this.records.push(...records)
    this.#undo.push(undo)
  }

  /** Runs `act` only if the changes are kept. For side effects that cannot be undone. */
  afterwards(act: () => void): void {
    this.#afterwards.push(act)
  }

  /**
   * Carries out an effect once everything is durable. `refusal`: the response to the waiting
   * request if the write fails.
   */
  whenWritten(effect: Effect, refusal: Refusal | null = null): void {
    this.followUps.push({ effect, refusal })
  }

  /** Runs the `afterwards` actions. Call once the changes are kept and their write has started. */
  settle(): void {
    for (const act of this.#afterwards.splice(0)) act()
  }

  /** Restores the previous state. */
  readonly undo = (): void => {
    for (const undo of this.#undo.splice(0).toReversed()) undo()
  }
}
