// Runs one voter: passes inputs to the core and carries out its effects on a storage and a
// transport. Writes run one after another, several to a sync; messages wait for the writes they
// depend on; committed entries reach the listener in order. Writes to a full disk are retried. Any
// other error of these writes, the listener or the core stops the voter for good, as its state
// could not be trusted afterwards.

import { known } from '../core/assert.ts'
import { votersOf } from '../core/configuration.ts'
import type { Effect, FalseSuspicion, Persist, PersistToken } from '../core/effects.ts'
import type { Input } from '../core/inputs.ts'
import type { Message } from '../core/messages.ts'
import type { RaftOptions } from '../core/options.ts'
import type { VoterStatus } from '../core/status.ts'
import type {
  Configuration,
  Entry,
  LogIndex,
  SnapshotDescriptor,
  Term,
  VoterId,
} from '../core/types.ts'
import { Voter } from '../core/voter.ts'
import type { RaftClock } from './clock.ts'
import { isDiskFull } from './errors.ts'
import { type Committed, Requests } from './requests.ts'
import { StorageDamagedError } from './storage/whole-file.ts'
import type { OpenedStorage, RaftStorage } from './storage.ts'
import type { RaftTransport } from './transport.ts'
import { WaitingSends } from './waiting-sends.ts'

/**
 * Called in log order, one call at a time, except `onDamage`, `onDiskFull` and `onFault`, which are
 * called at once. An exception from one of the ordered calls stops the voter.
 */
export interface RaftListener {
  onApply(entries: readonly Entry[]): void
  /** Replaces the state built from everything applied so far. */
  onSnapshot(snapshot: SnapshotDescriptor, chunks: AsyncIterable<Buffer>): Promise<void>
  onConfiguration(index: LogIndex, configuration: Configuration): void
  onLeaderChange(term: Term, leader: VoterId | null): void
  /**
   * This voter leads and has applied everything committed before its term: it may make decisions
   * from now on.
   */
  onLeaderReady(term: Term): void
  /** A peer that was given up for its silence was alive, so more silence is allowed. */
  onFalseSuspicion?(falseSuspicion: FalseSuspicion): void
  /**
   * Files were damaged. If entries were lost, the voter recovers them from its peers and grants no
   * votes until then.
   */
  onDamage(what: string): void
  /** The disk became full, and writes wait for space; or there is space again. */
  onDiskFull(isFull: boolean): void
  /** The voter stopped because of this error. */
  onFault(error: Error): void
}

export interface RaftNodeSetup {
  readonly id: VoterId
  readonly options: RaftOptions
  /** The quorum of a new log; without voters for a voter that will be added to a running quorum. */
  readonly bootstrap: Configuration
  readonly storage: RaftStorage
  /** The result of `storage.open()`, if the caller has already opened it. */
  readonly opened?: OpenedStorage
  readonly transport: RaftTransport
  readonly clock: RaftClock
  readonly random: () => number
  readonly checksum: (bytes: Buffer) => number
  readonly listener: RaftListener
  /** Bound of the inbox; further messages are dropped, which Raft tolerates. */
  readonly inboxMessagesMax: number
}

/** Interval between attempts to write to a full disk. */
const roomCheckMs = 250

type Write = Persist | { readonly type: 'compactLog'; readonly throughIndex: LogIndex }
type State = 'new' | 'running' | 'stopped'

export class RaftNode {
  readonly #setup: RaftNodeSetup
  readonly #requests = new Requests()
  #state: State = 'new'
  #voter: Voter | null = null
  #inbox: Input[] = []
  #isTickDue = false
  #isStepPlanned = false
  #timer: { readonly dueMs: number; readonly cancel: () => void } | null = null
  #writes: Write[] = []
  #writing: Promise<void> | null = null
  #isDiskFull = false
  readonly #pauses = new Set<() => void>()
  #durableToken: PersistToken = 0
  #waiting = new WaitingSends()
  #jobs: (() => void | Promise<void>)[] = []
  #isDelivering = false
  #closed: Promise<void> | null = null

  constructor(setup: RaftNodeSetup) {
    this.#setup = setup
  }

  async start(): Promise<void> {
    const { id, options, bootstrap, storage, transport, clock, random, checksum } = this.#setup
    const { state, damage } = this.#setup.opened ?? (await storage.open())
    const restored = { ...state, bootstrap }
    const voter = new Voter({ id, options, restored, nowMs: clock.nowMs(), random, checksum })
    this.#refuseDamagedSoleVoter(voter, state.damaged, damage)
    if (damage !== null) this.#setup.listener.onDamage(damage)
    this.#voter = voter
    this.#state = 'running'
    transport.start({
      receive: (from, message) => this.#receive(from, message),
      peerDown: (peer) => {
        if (this.#state === 'running') this.#call({ type: 'peerDown', peer })
      },
    })
    this.#isTickDue = true
    this.#step()
  }

  /**
   * A damaged voter recovers from its peers. One without peers must not start: an operator has to
   * look at its files first.
   */
  #refuseDamagedSoleVoter(voter: Voter, isDamaged: boolean, damage: string | null): void {
    const voters = votersOf(voter.status.configuration)
    const isLonely = voters.size === 1 && voters.has(voter.id)
    if (!isDamaged || !isLonely) return
    throw new StorageDamagedError(`the only voter cannot heal by itself: ${damage}`)
  }

  /**
   * Resolves once the listener has been called for all events so far. Never settles if the voter
   * stops before that.
   */
  delivered(): Promise<void> {
    return new Promise((resolve) => this.#deliver(resolve))
  }

  get status(): VoterStatus {
    return known(this.#voter, 'a voter').status
  }

  /** Commits all of `data` or nothing, if this voter leads (and in `term`, if given). */
  propose(data: readonly Buffer[], term?: Term): Promise<Committed> {
    return this.#requests.proposal((requestId) =>
      this.#call({ type: 'propose', requestId, data, ...(term !== undefined && { term }) }),
    )
  }

  /** Resolves with a read index once it is applied: state read from then on is linearizable. */
  read(): Promise<LogIndex> {
    return this.#requests.read((requestId) => this.#call({ type: 'read', requestId }))
  }

  /** Resolves when the new quorum is committed and the change has ended. */
  changeMembership(voters: readonly VoterId[], learners: readonly VoterId[]): Promise<void> {
    return this.#requests.change((requestId) =>
      this.#call({ type: 'changeMembership', requestId, voters, learners }),
    )
  }

  /**
   * Resolves when this voter has stepped down. Rejects if it does not lead, or if the transfer is
   * refused or times out.
   */
  transferLeadership(to?: VoterId): Promise<void> {
    return this.#requests.transfer(() =>
      this.#call({ type: 'transferLeadership', ...(to !== undefined && { to }) }),
    )
  }

  /**
   * Stores a snapshot of the applied state at `index` and frees the log that it replaces. Returns
   * false if the voter is not running, `index` is not applied yet, a snapshot at or after `index`
   * exists, or no voters are known at `index`.
   */
  async takeSnapshot(
    index: LogIndex,
    chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
  ): Promise<boolean> {
    const { storage } = this.#setup
    const point = this.#voter?.describeSnapshot(index) ?? null
    if (point === null || this.#state !== 'running') return false
    const snapshot = await storage.writeSnapshot(point, chunks)
    this.#call({ type: 'snapshotTaken', snapshot })
    await storage.pruneSnapshots(this.#voter?.snapshotsInUse ?? [])
    return true
  }

  #call(input: Input): void {
    if (this.#state !== 'running') {
      this.#requests.close()
      return
    }
    this.#inbox.push(input)
    this.#planStep()
  }

  #receive(from: VoterId, message: Message): void {
    if (this.#inbox.length >= this.#setup.inboxMessagesMax) return
    if (this.#state === 'running') this.#call({ type: 'message', from, message })
  }

  #planStep(): void {
    if (this.#isStepPlanned) return
    this.#isStepPlanned = true
    this.#setup.clock.soon(() => this.#step())
  }

  #step(): void {
    this.#isStepPlanned = false
    if (this.#state !== 'running') return
    const inputs = this.#inbox
    this.#inbox = []
    // The tick comes last: after a stall the waiting messages show which voters are alive.
    if (this.#isTickDue) inputs.push({ type: 'tick' })
    this.#isTickDue = false
    try {
      const voter = known(this.#voter, 'a voter')
      for (const effect of voter.stepAll(this.#setup.clock.nowMs(), inputs)) this.#execute(effect)
      this.#setTimer(voter.nextDeadlineMs)
    } catch (error) {
      this.#fail(error)
    }
  }

  #setTimer(dueMs: number): void {
    const { clock } = this.#setup
    if (this.#state !== 'running' || dueMs === Number.POSITIVE_INFINITY) return
    // A timer that fires too early finds nothing due and is set again.
    if (this.#timer !== null && this.#timer.dueMs <= dueMs) return
    this.#timer?.cancel()
    const cancel = clock.after(Math.max(0, dueMs - clock.nowMs()), () => {
      this.#timer = null
      const nextMs = known(this.#voter, 'a voter').nextDeadlineMs
      if (clock.nowMs() < nextMs) return this.#setTimer(nextMs)
      this.#isTickDue = true
      this.#planStep()
    })
    this.#timer = { dueMs, cancel }
  }

  #execute(effect: Effect): void {
    const { storage } = this.#setup
    switch (effect.type) {
      case 'persist':
      case 'compactLog':
        this.#writes.push(effect)
        this.#writing ??= this.#write()
        return
      case 'send':
        if ((effect.after ?? 0) > this.#durableToken) this.#waiting.add(effect)
        else this.#setup.transport.send(effect.to, effect.message)
        return
      case 'sendSnapshotChunk':
        return this.#background(this.#sendChunk(effect))
      case 'writeSnapshotChunk':
        return this.#background(this.#receiveChunk(effect))
      case 'discardSnapshot':
        return this.#background(storage.discardReceived())
      default:
        this.#deliver(() => this.#tell(effect))
    }
  }

  /** Runs file work that nothing waits for; a failure stops the voter. */
  #background(work: Promise<void>): void {
    work.catch((error: unknown) => this.#fail(error))
  }

  async #sendChunk(effect: Extract<Effect, { type: 'sendSnapshotChunk' }>): Promise<void> {
    const { storage, transport, checksum } = this.#setup
    const { to, term, snapshot, position, maxBytes } = effect
    const bytes = await storage.readSnapshot(snapshot, position, maxBytes)
    if (this.#state !== 'running') return
    if (bytes === null) return this.#call({ type: 'snapshotUnreadable', to, index: snapshot.index })
    const message = { type: 'snapshotChunk', term, snapshot, position, bytes } as const
    transport.send(to, { ...message, checksum: checksum(bytes) })
  }

  async #receiveChunk(effect: Extract<Effect, { type: 'writeSnapshotChunk' }>): Promise<void> {
    const { snapshot, position, bytes, last } = effect
    try {
      const written = await this.#setup.storage.receiveSnapshot(snapshot, position, bytes, last)
      this.#call({ type: 'snapshotChunkWritten', snapshot, ...written })
    } catch (error) {
      if (!isDiskFull(error)) throw error
      await this.#pause(roomCheckMs)
      const receivedBytes = position + bytes.length
      this.#call({ type: 'snapshotChunkWritten', snapshot, receivedBytes, intact: false })
    }
  }

  /** Carries out waiting writes until there are none. Never rejects. */
  async #write(): Promise<void> {
    const { storage } = this.#setup
    try {
      do {
        while (this.#writes.length > 0 && this.#state === 'running') await this.#writeGroup()
        if (this.#state === 'running') await storage.idle()
      } while (this.#writes.length > 0 && this.#state === 'running')
    } catch (error) {
      this.#fail(error)
    }
    this.#writing = null
  }

  async #writeGroup(): Promise<void> {
    const { storage } = this.#setup
    const [first] = this.#writes
    if (first?.type === 'compactLog') {
      this.#writes.shift()
      return storage.compact(first.throughIndex)
    }
    const end = this.#writes.findIndex(({ type }) => type !== 'persist')
    const group = this.#writes.splice(0, end < 0 ? this.#writes.length : end)
    const persists = group.filter((write) => write.type === 'persist')
    try {
      await storage.persist(persists)
    } catch (error) {
      if (!isDiskFull(error)) throw error
      this.#writes.unshift(...group)
      return this.#waitForRoom()
    }
    if (this.#isDiskFull) this.#setup.listener.onDiskFull(false)
    this.#isDiskFull = false
    this.#durable(known(persists.at(-1), 'a persist').token)
  }

  /**
   * The queued persists can be retried later: this voter acknowledges entries and votes only once
   * they are durable. A leader tries to transfer its leadership meanwhile.
   */
  async #waitForRoom(): Promise<void> {
    if (!this.#isDiskFull) {
      this.#isDiskFull = true
      this.#setup.listener.onDiskFull(true)
      if (this.status.role === 'leader') this.#call({ type: 'transferLeadership' })
    }
    await this.#pause(roomCheckMs)
  }

  /** Ends early when the voter stops. */
  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        cancel()
        this.#pauses.delete(end)
        resolve()
      }
      const cancel = this.#setup.clock.after(delayMs, end)
      this.#pauses.add(end)
      if (this.#state !== 'running') end()
    })
  }

  #durable(token: PersistToken): void {
    if (this.#state !== 'running') return
    this.#durableToken = token
    for (const { to, message } of this.#waiting.take(token)) {
      this.#setup.transport.send(to, message)
    }
    this.#call({ type: 'durable', token })
  }

  #deliver(job: () => void | Promise<void>): void {
    this.#jobs.push(job)
    if (!this.#isDelivering) void this.#drainJobs()
  }

  /**
   * Runs jobs in order, without returning to the event loop between synchronous ones. Never
   * rejects.
   */
  async #drainJobs(): Promise<void> {
    this.#isDelivering = true
    try {
      for (let job = this.#jobs.shift(); job !== undefined; job = this.#jobs.shift()) {
        if (this.#state !== 'running') break
        const waits = job()
        if (waits !== undefined) await waits
      }
    } catch (error) {
      this.#fail(error)
    }
    this.#isDelivering = false
  }

  #tell(effect: Effect): void | Promise<void> {
    const { listener, storage } = this.#setup
    switch (effect.type) {
      case 'apply':
        listener.onApply(effect.entries)
        break
      case 'configurationApplied':
        listener.onConfiguration(effect.index, effect.configuration)
        break
      case 'leaderChanged':
        listener.onLeaderChange(effect.term, effect.leader)
        break
      case 'leaderReady':
        listener.onLeaderReady(effect.term)
        break
      case 'misjudged':
        listener.onFalseSuspicion?.(effect)
        break
      case 'restoreSnapshot':
        this.#requests.onEffect(effect)
        return listener.onSnapshot(effect.snapshot, storage.snapshotChunks(effect.snapshot))
      default:
    }
    this.#requests.onEffect(effect)
    return undefined
  }

  #fail(cause: unknown): void {
    if (this.#state === 'stopped') return
    this.#stop()
    this.#setup.listener.onFault(cause instanceof Error ? cause : new Error(String(cause)))
  }

  #stop(): void {
    this.#state = 'stopped'
    this.#timer?.cancel()
    this.#inbox = []
    this.#waiting = new WaitingSends()
    this.#jobs = []
    for (const end of this.#pauses) end()
    this.#requests.close()
  }

  /** Stops at once but finishes the write in progress. Transfer leadership before calling this. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    const { transport, storage } = this.#setup
    const wasFaulty = this.#state === 'stopped'
    this.#stop()
    await this.#writing
    await transport.close()
    // After a fault of any kind the storage is not used again: the disk may have caused it.
    if (!wasFaulty) await storage.close()
  }
}
