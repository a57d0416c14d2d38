// The peers that a voter has given up for their silence, to notice when one of them was alive after
// all. A process that has ended and starts again is no such case.

import type { Message } from './messages.ts'
import type { Term, VoterId } from './types.ts'

export class Suspicions {
  #leader: { readonly id: VoterId; readonly heardMs: number; isGivenUp: boolean } | null = null
  /** The followers whose silence made this voter step down, and when that silence began. */
  #followers: { readonly term: Term; readonly sinceMs: Map<VoterId, number> } | null = null

  leaderHeard(id: VoterId, nowMs: number): void {
    this.#leader = { id, heardMs: nowMs, isGivenUp: false }
  }

  leaderGivenUp(): void {
    if (this.#leader !== null) this.#leader.isGivenUp = true
  }

  followersGivenUp(term: Term, sinceMs: Map<VoterId, number>): void {
    this.#followers = { term, sinceMs }
  }

  peerDown(peer: VoterId): void {
    if (this.#leader?.id === peer) this.#leader = null
  }

  /** Returns how long the sender was silent, if this message shows that it was given up in error. */
  heard(from: VoterId, message: Message, nowMs: number): number | null {
    const leader = this.#leader
    if (leader?.id === from) {
      this.#leader = null
      if (leader.isGivenUp) return nowMs - leader.heardMs
    }
    // Only a late response shows a slow follower: one that was cut off or restarted sends none.
    if (message.type !== 'heartbeatAck' || message.term !== this.#followers?.term) return null
    const sinceMs = this.#followers.sinceMs.get(from)
    if (sinceMs === undefined) return null
    this.#followers = null
    return nowMs - sinceMs
  }
}
