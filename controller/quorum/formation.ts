// How a node without a metadata log founds or joins a quorum. Only the configured voter with the
// lowest id founds one, and only after all other voters have answered that their logs are empty,
// and if no witness has called any of them: a node that remembers a cluster. All other nodes ask
// the leader to follow as observers, and then wait to be added as voters or ask for it.

import { backoffMs } from '@samsa/base/backoff'
import type { Address } from '@samsa/proto/address'
import type { DescribeResponse } from '@samsa/proto/grpc/gen/raft'
import { nodeIdOf, type VoterId } from '@samsa/raft/core/types'
import type { RaftClock } from '@samsa/raft/driver/clock'
import type { StaticVoter } from './addresses.ts'
import type { Peers } from './peers.ts'

/** Short at first, as the nodes of a cluster are often started together. */
const retryMinMs = 25
const retryMaxMs = 400
const listenStepMs = 250
const joinRetryMs = 200
const followCheckMs = 500
const leaderHeardWithinMs = 2_000
/** Longer than an election, during which a node may ask a leader that has resigned or stopped. */
const reportRefusalAfterMs = 5_000
const witnessesMax = 16

export interface FormationSetup {
  readonly nodeId: number
  readonly voters: readonly StaticVoter[]
  /** Addresses of possible members, besides the voters. */
  readonly bootstrapServers: readonly Address[]
  /** Addresses of the quorum's members according to the log. */
  readonly members: () => readonly Address[]
  /** How long witnesses get to call before a quorum is founded. */
  readonly listenMs?: number
  readonly peers: Peers
  readonly clock: RaftClock
  readonly signal: AbortSignal
}

export interface JoiningNode {
  readonly self: VoterId
  readonly isVoter: () => boolean
  /** Whether a leader is sending to this node, as a voter or an observer. */
  readonly isFollowing: () => boolean
  readonly ownAddress: () => Address
  readonly clusterId: () => string
  readonly foundedAtMs?: (() => number | null) | undefined
  readonly refused: (reason: string) => void
}

export class Formation {
  readonly #setup: FormationSetup
  readonly #others: readonly StaticVoter[]
  /** By node id, with the address if it is a controller. */
  readonly #witnesses = new Map<number, Address | null>()
  /** Since when all requests to join have failed; null if the last one did not. */
  #refusals: { readonly sinceMs: number; reported: string | null } | null = null

  constructor(setup: FormationSetup) {
    this.#setup = setup
    this.#others = setup.voters.filter(({ nodeId }) => nodeId !== setup.nodeId)
  }

  get isFounder(): boolean {
    const { nodeId, voters } = this.#setup
    const isVoter = voters.some((voter) => voter.nodeId === nodeId)
    return isVoter && this.#others.every((other) => nodeId < other.nodeId)
  }

  get isAlone(): boolean {
    return this.isFounder && this.#others.length === 0
  }

  get witnesses(): number[] {
    return [...this.#witnesses.keys()]
  }

  witnessed(nodeId: number, address: Address | null = null): void {
    if (this.#witnesses.size >= witnessesMax && address === null) return
    this.#witnesses.set(nodeId, address ?? this.#witnesses.get(nodeId) ?? null)
  }

  /**
   * Whether this node founds the quorum. The voter with the lowest id waits until all others have
   * answered, or one of them has a log.
   */
  async mayFoundQuorum(): Promise<boolean> {
    if (!this.isFounder) return false
    const { clock, signal, listenMs = 0 } = this.#setup
    // An empty log has a cluster if it awaits an imported or a recovered quorum.
    const isNew = ({ blank, clusterId }: DescribeResponse) => blank && !clusterId
    for (
      const untilMs = clock.nowMs() + listenMs;
      !signal.aborted;
      await this.#pause(listenStepMs)
    ) {
      const isLast = clock.nowMs() >= untilMs
      const responses = await this.#describeOtherVoters((response) => !isNew(response))
      if (responses === null || !responses.every(isNew)) break
      for (const nodeId of responses.flatMap((one) => one.witnesses)) this.witnessed(nodeId)
      if (this.#witnesses.size > 0) break
      if (isLast) return true
    }
    return false
  }

  /**
   * Returns the other voters once all of them have an empty log or are joining, so that the founder
   * can add them. Null when a voter belongs to a quorum already.
   */
  async otherEmptyVoters(isJoining: (voter: VoterId) => boolean): Promise<VoterId[] | null> {
    const isOther = ({ blank, voter }: DescribeResponse) => !blank && !isJoining(voter as VoterId)
    const responses = await this.#describeOtherVoters(isOther)
    if (responses === null || responses.some(isOther)) return null
    return responses.map(({ voter }) => voter as VoterId)
  }

  /**
   * Collects the responses of all other voters; returns early with a single answer that `settles`.
   * Null when aborted.
   */
  async #describeOtherVoters(
    settles: (response: DescribeResponse) => boolean,
  ): Promise<DescribeResponse[] | null> {
    const { peers, signal } = this.#setup
    for (let retries = 0; !signal.aborted; retries++) {
      const pending = this.#others.map((other) =>
        this.#responseOf(other, peers.describe(other, signal)),
      )
      const responses = (await Promise.all(pending)).filter((response) => response !== null)
      const settled = responses.find(settles)
      if (settled !== undefined) return [settled]
      if (responses.length === this.#others.length) return responses
      await this.#pause(backoffMs(retries, [retryMinMs, retryMaxMs]))
    }
    return null
  }

  /** Ignores the response of a different node at that address. */
  async #responseOf(
    { nodeId }: StaticVoter,
    pending: Promise<DescribeResponse | null>,
  ): Promise<DescribeResponse | null> {
    const response = await pending
    return response !== null && nodeIdOf(response.voter as VoterId) === nodeId ? response : null
  }

  /**
   * Asks the leader to add this node as a voter until it is one. With `waitsForLeader` it first
   * waits a while for a leader's messages.
   */
  async join(
    node: JoiningNode,
    { waitsForLeader }: { readonly waitsForLeader: boolean },
  ): Promise<void> {
    const { signal } = this.#setup
    // An outdated log may still list this node as a voter although it was removed while it was
    // down; then no leader sends to it.
    const isDone = () => node.isVoter() && node.isFollowing()
    if (waitsForLeader) await this.#pause(leaderHeardWithinMs)
    while (!signal.aborted && !isDone()) {
      await this.#callLeader(node, { isObserver: false, isDone })
      await this.#pause(joinRetryMs)
    }
  }

  /**
   * Until aborted, asks the leader for observer status whenever no leader has been heard for a
   * while: before this node is added, after it was removed, or when it was dropped as silent.
   */
  async keepFollowing(
    node: JoiningNode,
    { waitsForLeader }: { readonly waitsForLeader: boolean },
  ): Promise<void> {
    const { clock, signal } = this.#setup
    let since = waitsForLeader ? clock.nowMs() : Number.NEGATIVE_INFINITY
    while (!signal.aborted) {
      if (node.isFollowing()) {
        since = clock.nowMs()
        this.#refusals = null
      } else if (clock.nowMs() - since >= leaderHeardWithinMs) {
        await this.#callLeader(node, { isObserver: true, isDone: node.isFollowing })
      }
      await this.#pause(followCheckMs)
    }
  }

  async #callLeader(
    node: JoiningNode,
    { isObserver, isDone }: { readonly isObserver: boolean; readonly isDone: () => boolean },
  ): Promise<void> {
    const { peers, signal } = this.#setup
    const leader = await this.#leader()
    if (leader === null || isDone()) {
      this.#refusals = null
      return
    }
    const who = { voter: node.self, clusterId: node.clusterId(), observer: isObserver }
    const foundedAtMs = node.foundedAtMs?.() ?? null
    const reason = await peers.join(leader, { ...who, foundedAtMs, ...node.ownAddress() }, signal)
    if (reason === null) this.#refusals = null
    else if (!signal.aborted) this.#noteRefusal(node, reason)
  }

  /** Reports refusals once they have lasted, and then whenever their reason changes. */
  #noteRefusal(node: JoiningNode, reason: string): void {
    const nowMs = this.#setup.clock.nowMs()
    this.#refusals ??= { sinceMs: nowMs, reported: null }
    const { sinceMs, reported } = this.#refusals
    if (nowMs - sinceMs < reportRefusalAfterMs || reason === reported) return
    this.#refusals.reported = reason
    node.refused(reason)
  }

  async #leader(): Promise<Address | null> {
    const { peers, signal, bootstrapServers, members } = this.#setup
    // A controller that has founded its cluster alone may know no other addresses.
    const callers = this.isAlone ? [...this.#witnesses.values()].filter((one) => one !== null) : []
    for (const address of [...this.#others, ...bootstrapServers, ...members(), ...callers]) {
      const response = await peers.describe(address, signal)
      if (response === null || response.leader === '' || response.leaderPort === 0) continue
      return { host: response.leaderHost, port: response.leaderPort }
    }
    return null
  }

  #pause(delayMs: number): Promise<void> {
    const { clock, signal } = this.#setup
    return new Promise((resolve) => {
      const cancel = clock.after(delayMs, end)
      function end() {
        signal.removeEventListener('abort', abort)
        resolve()
      }
      function abort() {
        cancel()
        resolve()
      }
      signal.addEventListener('abort', abort, { once: true })
    })
  }
}
