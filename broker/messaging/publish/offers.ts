// Offers stored messages to their targets: dead letters, and delayed messages that are due. Those
// can be offered again, so a target that has stopped answering is passed over, and holds up no
// other.

import type { Clock } from '../../runtime/clock.ts'
import type { Copies, Fate, OnFate, Target } from './copies.ts'
import { slowTargetMs } from './limits.ts'
import type { Routed } from './stored.ts'

export interface Miss {
  readonly target: Target
  readonly fate: Exclude<Fate, 'stored' | 'diverted'>
}

export class Offers {
  readonly #copies: Pick<Copies, 'add'>
  readonly #clock: Clock
  /** By target: its copies without a fate, and since when none of them has got one. */
  readonly #open = new Map<string, { count: number; sinceMs: number }>()

  constructor(copies: Pick<Copies, 'add'>, clock: Clock) {
    this.#copies = copies
    this.#clock = clock
  }

  /** Resolves when all targets have a fate; a slow one is `full` at once. Never rejects. */
  async offer(message: Routed, targets: readonly Target[], onEach?: OnFate): Promise<Miss[]> {
    const nowMs = this.#clock.monotonicMs()
    const misses: Miss[] = []
    const asked: Target[] = []
    for (const target of targets) {
      const open = this.#open.get(target.id) ?? { count: 0, sinceMs: nowMs }
      if (nowMs - open.sinceMs >= slowTargetMs) misses.push({ target, fate: 'full' })
      else {
        this.#open.set(target.id, { ...open, count: open.count + 1 })
        asked.push(target)
      }
    }
    for (const { fate, target } of misses) onEach?.(fate, target)
    const more = await missesOf(this.#copies, message, asked, (fate, target) => {
      this.#onFate(target.id)
      onEach?.(fate, target)
    })
    return misses.concat(more)
  }

  #onFate(targetId: string): void {
    const count = (this.#open.get(targetId)?.count ?? 1) - 1
    if (count === 0) this.#open.delete(targetId)
    else this.#open.set(targetId, { count, sinceMs: this.#clock.monotonicMs() })
  }
}

/** Copies the message, and resolves when all targets have a fate. */
export function missesOf(
  copies: Pick<Copies, 'add'>,
  message: Routed,
  targets: readonly Target[],
  onEach?: OnFate,
): Promise<Miss[]> {
  const misses: Miss[] = []
  let left = targets.length
  return new Promise((resolve) => {
    if (left === 0) return resolve(misses)
    copies.add(message, targets, (fate, target) => {
      onEach?.(fate, target)
      if (fate !== 'stored' && fate !== 'diverted') misses.push({ target, fate })
      if (--left === 0) resolve(misses)
    })
  })
}
