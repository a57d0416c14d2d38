// Offers stored messages to their targets: dead letters, and delayed messages that are due. Those
// can be offered again, so a target that has stopped answering is passed over, and holds up no
// other.

import type { Clock } from '../../../runtime/clock.ts'
import type { Copies, CopyOutcome, OnOutcome, Target } from './copies.ts'
import { slowTargetMs } from './limits.ts'
import type { Routed } from './stored.ts'

export interface Miss {
  readonly target: Target
  readonly outcome: Exclude<CopyOutcome, 'stored' | 'diverted'>
}

export class Offers {
  readonly #copies: Pick<Copies, 'add'>
  readonly #clock: Clock
  /** By target: its copies without an outcome, and since when none of them has got one. */
  readonly #open = new Map<string, { count: number; sinceMs: number }>()

  constructor(copies: Pick<Copies, 'add'>, clock: Clock) {
    this.#copies = copies
    this.#clock = clock
  }

  /** Resolves when all targets have an outcome; a slow one is `full` at once. Never rejects. */
  async offer(message: Routed, targets: readonly Target[], onEach?: OnOutcome): Promise<Miss[]> {
    const nowMs = this.#clock.monotonicMs()
    const misses: Miss[] = []
    const offered: Target[] = []
    for (const target of targets) {
      const open = this.#open.get(target.id) ?? { count: 0, sinceMs: nowMs }
      if (nowMs - open.sinceMs >= slowTargetMs) misses.push({ target, outcome: 'full' })
      else {
        this.#open.set(target.id, { ...open, count: open.count + 1 })
        offered.push(target)
      }
    }
    for (const { outcome, target } of misses) onEach?.(outcome, target)
    const more = await missesOf(this.#copies, message, offered, (outcome, target) => {
      this.#onOutcome(target.id)
      onEach?.(outcome, target)
    })
    return misses.concat(more)
  }

  #onOutcome(targetId: string): void {
    const count = (this.#open.get(targetId)?.count ?? 1) - 1
    if (count === 0) this.#open.delete(targetId)
    else this.#open.set(targetId, { count, sinceMs: this.#clock.monotonicMs() })
  }
}

/** Copies the message, and resolves when all targets have an outcome. */
export function missesOf(
  copies: Pick<Copies, 'add'>,
  message: Routed,
  targets: readonly Target[],
  onEach?: OnOutcome,
): Promise<Miss[]> {
  const misses: Miss[] = []
  let left = targets.length
  return new Promise((resolve) => {
    if (left === 0) return resolve(misses)
    copies.add(message, targets, (outcome, target) => {
      onEach?.(outcome, target)
      if (outcome !== 'stored' && outcome !== 'diverted') misses.push({ target, outcome })
      if (--left === 0) resolve(misses)
    })
  })
}
