// This broker's copy of the metadata: follows the stream of one controller, replays committed
// records and notifies listeners. Owns the image. Switches to another controller when the stream
// breaks, or when the controller is silent or cut off from the quorum.

import { backoffMs } from '@samsa/base/backoff'
import type { Logger } from '@samsa/base/logger'
import type { MetadataListener } from '@samsa/controller/controller'
import { MetadataRecordError } from '@samsa/controller/errors'
import type { MetadataDelta, MetadataImage } from '@samsa/controller/image'
import { diffImages } from '@samsa/controller/image/delta'
import { emptyImage, MetadataDraft } from '@samsa/controller/image/draft'
import { decodeRecord } from '@samsa/controller/records/record'
import { quorumReplaced } from '@samsa/controller/recovery/quorum-id'
import { replay } from '@samsa/controller/replay'
import { type Address, addressText } from '@samsa/proto/address'
import type {
  MetadataBatch,
  MetadataUpdate,
  QuorumLeader,
  SnapshotPart,
} from '@samsa/proto/grpc/gen/controller'
import type { Clock, Timers } from '../runtime/clock.ts'
import type { ControllerAddresses } from './controller-addresses.ts'
import type { MetadataStream } from './controller-caller.ts'
import { PeerWarnings } from './peer-warnings.ts'

export interface KnownLeader {
  /** -1 if none is known. */
  readonly nodeId: number
  readonly epoch: number
  readonly address: Address | null
}

export interface MetadataFollowerOptions {
  readonly nodeId: number
  readonly addresses: ControllerAddresses
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  /** The metadata cannot be decoded or has a gap, so the node must stop. */
  readonly onFault: (error: Error) => void
  /** The node's stored copy of the metadata. */
  readonly stored?: Pick<MetadataImage, 'offset' | 'recoveredAtMs' | 'foundedAtMs'>
}

const backoffMinMs = 20
const backoffMaxMs = 500
/**
 * Switch to another controller if the followed one has no leader, or stays behind the committed
 * offset, for this long.
 */
const cutOffMs = 1_000
/**
 * Controllers send an update four times a second; after this long without one, the controller has
 * stalled. The limit is shorter for all but the first address (this node's own controller, if it
 * has one), so that this broker switches before the next active controller could consider it lost.
 */
const silenceMaxMs = 1_250
const silenceOfOtherMaxMs = 700
/** Delay before a check that could decide nothing is repeated. */
const recheckMs = 100
/**
 * After this long with another address, the first (this node's own controller, if it has one) is
 * tried again. At a start many controllers are briefly unavailable, and following one that stalls
 * delays news of the next leader.
 */
const returnMs = 2_000

export class MetadataFollower {
  readonly #options: MetadataFollowerOptions
  readonly #listeners = new Set<MetadataListener>()
  readonly #leaderListeners = new Set<() => void>()
  readonly #warnings: PeerWarnings
  #image: MetadataImage = emptyImage
  /** `address` is the one that a controller reported. */
  #leader: KnownLeader = { nodeId: -1, epoch: -1, address: null }
  #stream: MetadataStream | null = null
  #following: Address | null = null
  /**
   * A snapshot that is partly received. Each part is replayed while the next is on its way. Only
   * silence interrupts it, because the next controller would send it from the beginning.
   */
  #snapshot: MetadataDraft | null = null
  #committedOffset = Number.POSITIVE_INFINITY
  /** Index of the controller address in use; 0 is this node's own controller, if it has one. */
  #addressIndex = 0
  #failures = 0
  #retry: { cancel(): void } | null = null
  #cutOffTimer: { cancel(): void } | null = null
  #check: { cancel(): void } | null = null
  #followedSinceMs = 0
  #lastUpdateMs = 0
  #closed = false
  /** Of the latest quorum that this node knows; controllers of earlier ones are not followed. */
  #recoveredAtMs: number

  constructor(options: MetadataFollowerOptions) {
    this.#options = options
    this.#recoveredAtMs = options.stored?.recoveredAtMs ?? 0
    this.#warnings = new PeerWarnings({
      ...options,
      failing: 'the metadata cannot be fetched',
      working: 'the metadata is fetched again',
    })
  }

  image(): MetadataImage {
    return this.#image
  }

  leader(): KnownLeader {
    const { nodeId, epoch, address } = this.#leader
    return { nodeId, epoch, address: this.#options.addresses.of(nodeId, this.#image) ?? address }
  }

  subscribe(listener: MetadataListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Called when the known leader changes. */
  onLeader(listener: () => void): () => void {
    this.#leaderListeners.add(listener)
    return () => this.#leaderListeners.delete(listener)
  }

  /** Why this broker may lack committed metadata; null if it is up to date. */
  notCaughtUp(): string | null {
    const hasResponse = Number.isFinite(this.#committedOffset)
    if (this.#stream === null || !hasResponse) return 'no controller can be reached'
    if (this.#image.clusterId === '') return 'the controller quorum has not formed'
    if (this.#leader.nodeId === -1) return 'the controller quorum has no leader'
    const { offset, recoveredAtMs } = this.#image
    const isBehind = offset < this.#committedOffset || recoveredAtMs < this.#recoveredAtMs
    return isBehind ? 'the metadata is being loaded' : null
  }

  start(): void {
    this.#connect()
  }

  /** Schedules the next check: when the controller would be silent for too long. */
  #scheduleCheck(): void {
    const { timers, clock } = this.#options
    const nowMs = clock.monotonicMs()
    const followsOther = this.#addressIndex > 0
    const silentAtMs = this.#lastUpdateMs + (followsOther ? silenceOfOtherMaxMs : silenceMaxMs)
    const returnAtMs = followsOther ? this.#followedSinceMs + returnMs : Number.POSITIVE_INFINITY
    const leftMs = Math.min(silentAtMs, returnAtMs) - nowMs
    const delayMs = leftMs > 0 ? leftMs : recheckMs
    this.#check?.cancel()
    this.#check = timers.schedule(delayMs, () => {
      // After a stall of this broker, timers run before it reads the updates that have arrived.
      const hasStalled = clock.monotonicMs() - nowMs > delayMs + recheckMs
      if (hasStalled) this.#check = timers.schedule(recheckMs, () => this.#checkFollowed())
      else this.#checkFollowed()
    })
  }

  #checkFollowed(): void {
    const nowMs = this.#options.clock.monotonicMs()
    const followsOther = this.#addressIndex > 0
    if (nowMs - this.#lastUpdateMs >= (followsOther ? silenceOfOtherMaxMs : silenceMaxMs)) {
      if (this.#following !== null) this.#options.addresses.renew(this.#following)
      this.#leave('it is silent')
    } else if (followsOther && nowMs - this.#followedSinceMs >= returnMs) {
      if (this.#snapshot === null) this.#return()
    }
    this.#scheduleCheck()
  }

  close(): void {
    this.#closed = true
    this.#retry?.cancel()
    this.#cutOffTimer?.cancel()
    this.#check?.cancel()
    this.#stream?.cancel()
    this.#stream = null
  }

  /** Updates the leader from a controller's refusal of a request. */
  hint(leader: QuorumLeader): void {
    // A new leader that is not ready yet reports none.
    if (leader.leaderId !== -1) this.#learnLeader(leader)
  }

  /** The active controller committed up to `offset`: leaves a controller that stays behind it. */
  committed(offset: number): void {
    if (offset <= this.#image.offset) return this.#notCutOff()
    this.#maybeCutOff(() => this.#image.offset < offset)
  }

  #connect(): void {
    // A reconnect may be scheduled already.
    this.#retry?.cancel()
    if (this.#closed) return
    const { addresses, nodeId, stored = emptyImage } = this.#options
    const all = addresses.all(this.#image)
    // Each failure moves on to the next address; applied metadata resets the count to 0.
    this.#addressIndex = this.#failures % Math.max(1, all.length)
    const address = all[this.#addressIndex]
    if (address === undefined) return this.#reconnect('no controller is known')
    this.#following = address
    this.#followedSinceMs = this.#options.clock.monotonicMs()
    this.#lastUpdateMs = this.#followedSinceMs
    this.#scheduleCheck()
    const { clusterId, offset } = this.#image
    const known = offset >= 0 ? this.#image : stored
    const foundedAtMs = known.offset >= 0 ? known.foundedAtMs : null
    const request = { clusterId, nodeId, nextOffset: offset + 1, foundedAtMs }
    const stream = addresses.caller(address).follow(request)
    this.#stream = stream
    this.#snapshot = null
    stream.on('data', (update: MetadataUpdate) => {
      if (stream === this.#stream) this.#take(update)
    })
    const ended = (reason: string) => {
      if (stream !== this.#stream) return
      this.#stream = null
      this.#failures++
      this.#reconnect(reason)
    }
    stream.on('error', (error) => ended(error.message))
    stream.on('end', () => ended('the stream ended'))
  }

  #reconnect(reason: string): void {
    if (this.#closed) return
    const rounds = Math.floor(this.#failures / Math.max(1, this.#addressCount()))
    const delayMs = backoffMs(rounds, [backoffMinMs, backoffMaxMs])
    const address = this.#following === null ? '' : addressText(this.#following)
    this.#warnings.failed('controllers', { address, reason })
    this.#retry = this.#options.timers.schedule(delayMs, () => this.#connect())
  }

  #addressCount(): number {
    return this.#options.addresses.all(this.#image).length
  }

  #take(update: MetadataUpdate): void {
    if (update.update === 'leader' && update.leader.recoveredAtMs < this.#recoveredAtMs) {
      return this.#disconnect('it is not in the quorum that was recovered')
    }
    if (update.update === 'leader' && this.#hasOvertaken(update.leader)) {
      this.close()
      const replaced = new Error('another recovery has replaced the quorum of this broker')
      this.#options.logger.warn({}, `${replaced.message}: the node starts again to join it`)
      return this.#options.onFault(Object.assign(replaced, { code: quorumReplaced }))
    }
    this.#warnings.worked('controllers')
    this.#lastUpdateMs = this.#options.clock.monotonicMs()
    try {
      switch (update.update) {
        case 'leader':
          this.#committedOffset = update.leader.committedOffset
          return this.#learnLeader(update.leader)
        case 'snapshot':
          return this.#takePart(update.snapshot)
        case 'batch':
          return this.#takeBatch(update.batch)
        default:
          // An update type of a newer controller that this version does not need.
          return undefined
      }
    } catch (error) {
      if (!(error instanceof MetadataRecordError)) throw error
      this.close()
      this.#options.onFault(error)
    }
  }

  /**
   * The offsets of a recovered quorum begin at its time. An earlier one that went on unseen may
   * have passed that, and the later one's records would then be replayed onto its metadata.
   */
  #hasOvertaken({ recoveredAtMs }: QuorumLeader): boolean {
    return this.#image.recoveredAtMs < recoveredAtMs && this.#image.offset >= recoveredAtMs
  }

  #learnLeader({ leaderId, epoch, host, port, recoveredAtMs }: QuorumLeader): void {
    if (recoveredAtMs < this.#recoveredAtMs) return
    if (recoveredAtMs > this.#recoveredAtMs) this.#recoveredAtMs = recoveredAtMs
    else if (epoch < this.#leader.epoch) return
    const address = host === '' ? null : { host, port }
    if (leaderId === -1) this.#maybeCutOff(() => this.#leader.nodeId === -1)
    else this.#notCutOff()
    const known = this.#leader
    this.#leader = { nodeId: leaderId, epoch, address }
    if (known.nodeId === leaderId && known.epoch === epoch) return
    if (this.#image.controllerId !== leaderId) {
      const { image, delta } = new MetadataDraft(this.#image).finish(this.#image.offset, leaderId)
      this.#publish(image, () => delta)
    }
    for (const listener of this.#leaderListeners) listener()
  }

  /** Follows another controller if the condition still holds after `cutOffMs`. */
  #maybeCutOff(isCutOff: () => boolean): void {
    if (this.#cutOffTimer !== null || this.#closed) return
    this.#cutOffTimer = this.#options.timers.schedule(cutOffMs, () => {
      this.#cutOffTimer = null
      if (this.#snapshot === null && isCutOff()) this.#leave('it is cut off from the quorum')
    })
  }

  /** Follows another controller, if there is one. */
  #leave(reason: string): void {
    if (this.#stream === null || this.#addressCount() < 2) return
    this.#failures = this.#addressIndex
    this.#disconnect(reason)
  }

  #disconnect(reason: string): void {
    const stream = this.#stream
    this.#stream = null
    stream?.cancel()
    this.#failures++
    this.#reconnect(reason)
  }

  #return(): void {
    const stream = this.#stream
    this.#stream = null
    stream?.cancel()
    this.#failures = 0
    this.#connect()
  }

  #notCutOff(): void {
    this.#cutOffTimer?.cancel()
    this.#cutOffTimer = null
  }

  #takePart({ offset, records, isFirst, isLast }: SnapshotPart): void {
    if (isFirst || this.#snapshot === null) this.#snapshot = new MetadataDraft(emptyImage)
    for (const record of records) replay(this.#snapshot, decodeRecord(record))
    if (!isLast) return
    const { image } = this.#snapshot.finish(offset, this.#leader.nodeId)
    this.#snapshot = null
    const before = this.#image
    this.#publish(image, () => diffImages(before, image))
  }

  #takeBatch({ baseOffset, records }: MetadataBatch): void {
    const { offset } = this.#image
    if (baseOffset > offset + 1) {
      throw new MetadataRecordError(`metadata goes on at ${baseOffset}, and is known to ${offset}`)
    }
    const news = records.slice(offset + 1 - baseOffset)
    if (news.length === 0) return
    const draft = new MetadataDraft(this.#image)
    for (const record of news) replay(draft, decodeRecord(record))
    const { image, delta } = draft.finish(offset + news.length, this.#leader.nodeId)
    this.#publish(image, () => delta)
  }

  #publish(image: MetadataImage, deltaOf: () => MetadataDelta): void {
    this.#failures = 0
    this.#image = image
    if (this.#listeners.size === 0) return
    const delta = deltaOf()
    for (const listener of this.#listeners) listener(image, delta)
  }
}
