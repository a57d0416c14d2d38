// Limits how long a cluster that does not answer delays the deletion of a resource. Counted from
// the first failed attempt since this operator became the leader.

const deletionTimeoutMs = 30_000

export class DeletionTimeouts {
  /** By the uid of the deleted resource. */
  readonly #triedSinceMs = new Map<string, number>()

  /** Call after a failed attempt: whether to give up. */
  isOver(uid: string, nowMs: number): boolean {
    const sinceMs = this.#triedSinceMs.get(uid) ?? nowMs
    this.#triedSinceMs.set(uid, sinceMs)
    return nowMs - sinceMs >= deletionTimeoutMs
  }

  forget(uid: string): void {
    this.#triedSinceMs.delete(uid)
  }
}
