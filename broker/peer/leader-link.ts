// The follower's side of the replication stream to one leader's broker: opens and reopens it, and
// passes received data to the partitions. Owns the slots: the numbers by which both sides name a
// subscription, new for each follow request.

import type { Socket } from 'node:net'
import { backoffMs } from '@samsa/base/backoff'
import type { Logger } from '@samsa/base/logger'
import { type BrokerId, grpcListenerName, type MetadataImage } from '@samsa/controller/image'
import { type Address, addressText } from '@samsa/proto/address'
import type {
  FollowerEventInit,
  FollowerMessageInit,
  LeaderEvent,
  LeaderMessage,
} from '@samsa/proto/grpc/gen/replication'
import { connectionSetupMs } from '@samsa/proto/grpc/options'
import { errorByCode } from '@samsa/proto/kafka/errors'
import type { FollowStart, LinkSubscriber, PeerLink } from '../partition/replica/peer-link.ts'
import { assertNever } from '../runtime/assert.ts'
import type { Clock, Timers } from '../runtime/clock.ts'
import { atIterationEnd } from '../runtime/iteration-end.ts'
import type { YoungMemory } from '../runtime/young-memory.ts'
import { OutgoingCall } from './direct-grpc/outgoing-call.ts'
import type { Failovers } from './failovers.ts'
import { PeerWarnings } from './peer-warnings.ts'
import { isThrottledReplica } from './throttle.ts'

export interface LeaderLinkOptions {
  readonly nodeId: BrokerId
  readonly leaderId: BrokerId
  readonly image: () => MetadataImage
  /** Epoch of this process's registration; -1 before it. */
  readonly brokerEpoch: () => number
  /** follower.replication.throttled.rate for this stream; Number.MAX_SAFE_INTEGER for none. */
  readonly throttledRate: () => number
  /** follower.replication.throttled.replicas of a topic. */
  readonly throttledReplicas: (topic: string) => readonly string[]
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  readonly memory: Pick<YoungMemory, 'shortLived'>
  readonly failovers?: Pick<Failovers, 'begin' | 'end'>
  /** Makes the TLS handshake with a broker; null for plaintext. */
  readonly secure: ((socket: Socket, brokerId: BrokerId) => Promise<Socket>) | null
  /** Replaces the call of direct-grpc/. */
  readonly openStream?: ((address: Address, leaderId: BrokerId) => LeaderStream) | undefined
}

/** The used methods of a stream to a leader. */
export interface LeaderStream {
  on(event: 'data', listener: (message: LeaderMessage) => void): unknown
  on(event: 'error', listener: (error: Error) => void): unknown
  write(message: FollowerMessageInit): void
  cancel(): void
}

/** Short at first, since the leader may be back at once; longer while it stays away. */
const reconnectMsMin = 20
const reconnectMsMax = 500

interface Subscription {
  readonly subscriber: LinkSubscriber
  slot: number
  follow: number
  /** The leader's number for the partition, which its data carries; 0 until accepted. */
  channel: number
  /** The log end that is still to be sent to the leader. */
  progress: number | null
  /** As sent to the leader. */
  isThrottled: boolean
}

export class LeaderLink implements PeerLink {
  readonly #options: LeaderLinkOptions
  readonly #subscriptions = new Map<LinkSubscriber, Subscription>()
  readonly #bySlot = new Map<number, Subscription>()
  readonly #byChannel = new Map<number, Subscription>()
  readonly #warnings: PeerWarnings
  #address = ''
  #nextSlot = 1
  #stream: LeaderStream | null = null
  #brokerEpoch = -1
  /** As sent to the leader; 0 for none. */
  #throttledRate = 0
  #reconnect: { cancel(): void } | null = null
  /** From the first request on a stream until the first response. */
  #responseDue: { cancel(): void } | null = null
  #hasResponse = false
  #retries = 0
  #events: FollowerEventInit[] = []
  #progressed: Subscription[] = []
  #isFlushDue = false
  #isClosed = false

  constructor(options: LeaderLinkOptions) {
    this.#options = options
    this.#warnings = new PeerWarnings({
      ...options,
      failing: 'replication from a leader fails',
      working: 'replication from a leader works again',
    })
  }

  add(subscriber: LinkSubscriber): void {
    const none = { slot: 0, follow: -1, channel: 0, progress: null, isThrottled: false }
    this.#subscriptions.set(subscriber, { subscriber, ...none })
    if (this.#stream !== null) subscriber.onConnected()
    else if (this.#reconnect === null) this.#connect()
  }

  remove(subscriber: LinkSubscriber): void {
    const subscription = this.#subscriptions.get(subscriber)
    if (subscription === undefined) return
    this.#subscriptions.delete(subscriber)
    this.#endSlot(subscription)
    if (this.#subscriptions.size === 0) this.#options.failovers?.end(this.#options.leaderId)
  }

  follow(subscriber: LinkSubscriber, follow: number, start: FollowStart): void {
    const subscription = this.#subscriptions.get(subscriber)
    if (subscription === undefined || this.#stream === null) return
    this.#endSlot(subscription)
    const slot = this.#nextSlot++
    subscription.slot = slot
    subscription.follow = follow
    this.#bySlot.set(slot, subscription)
    const { topicId, index: partition } = subscriber
    const { leaderEpoch, logEndOffset, lastEpoch, logStartOffset } = start
    const throttled = this.#isThrottled(subscriber)
    subscription.isThrottled = throttled
    const position = { leaderEpoch, logEndOffset, lastEpoch, logStartOffset, throttled }
    this.#sendEvent({ follow: { slot, topicId, partition, ...position, reportsLogStart: true } })
    this.#expectResponse(this.#stream)
  }

  #isThrottled({ topic, index }: LinkSubscriber): boolean {
    const { nodeId, throttledReplicas } = this.#options
    return isThrottledReplica(throttledReplicas(topic), index, nodeId)
  }

  /** The throttled rate of this stream; 0 for none. */
  #rate(): number {
    const rate = this.#options.throttledRate()
    return rate === Number.MAX_SAFE_INTEGER ? 0 : rate
  }

  #expectResponse(stream: LeaderStream): void {
    if (this.#hasResponse || this.#responseDue !== null) return
    this.#responseDue = this.#options.timers.schedule(connectionSetupMs, () => {
      this.#onBreak(stream, new Error(`no answer in ${connectionSetupMs} ms`))
    })
  }

  unfollow(subscriber: LinkSubscriber, follow: number): void {
    const subscription = this.#subscriptions.get(subscriber)
    if (subscription?.follow === follow) this.#endSlot(subscription)
  }

  /** Ends the slot: messages for it that are still on the way are ignored. */
  #endSlot(subscription: Subscription): void {
    if (subscription.slot === 0) return
    this.#forget(subscription)
    this.#sendEvent({ unfollow: subscription.slot })
    subscription.slot = 0
  }

  #forget(subscription: Subscription): void {
    this.#bySlot.delete(subscription.slot)
    this.#byChannel.delete(subscription.channel)
    subscription.channel = 0
    subscription.progress = null
  }

  progress(subscriber: LinkSubscriber, follow: number, logEndOffset: number): void {
    const subscription = this.#subscriptions.get(subscriber)
    if (subscription === undefined || subscription.follow !== follow) return
    if (subscription.slot === 0) return
    if (subscription.progress === null) this.#progressed.push(subscription)
    subscription.progress = logEndOffset
    this.#flushLater()
  }

  logStart(subscriber: LinkSubscriber, follow: number, offset: number): void {
    const subscription = this.#subscriptions.get(subscriber)
    if (subscription === undefined || subscription.follow !== follow) return
    if (subscription.slot !== 0) this.#sendEvent({ logStart: { slot: subscription.slot, offset } })
  }

  leave(subscriber: LinkSubscriber, follow: number): void {
    const subscription = this.#subscriptions.get(subscriber)
    if (subscription === undefined || subscription.follow !== follow) return
    if (subscription.slot !== 0) this.#sendEvent({ leave: subscription.slot })
  }

  #sendEvent(event: FollowerEventInit): void {
    if (this.#stream === null) return
    this.#events.push(event)
    this.#flushLater()
  }

  #flushLater(): void {
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    atIterationEnd(this.#flush)
  }

  readonly #flush = (): void => {
    this.#isFlushDue = false
    const events = this.#events
    this.#events = []
    for (const subscription of this.#progressed) {
      const { slot, progress: logEndOffset } = subscription
      subscription.progress = null
      if (logEndOffset !== null) events.push({ progress: { slot, logEndOffset } })
    }
    this.#progressed = []
    if (events.length > 0) this.#stream?.write({ events })
  }

  #connect(): void {
    this.#reconnect = null
    if (this.#isClosed || this.#stream !== null || this.#subscriptions.size === 0) return
    const { image, leaderId, nodeId } = this.#options
    const { brokers, clusterId } = image()
    const endpoint = brokers.get(leaderId)?.endpoints.find((e) => e.listener === grpcListenerName)
    // Before this process is registered, the metadata has the epoch of its predecessor (KIP-903).
    const brokerEpoch = this.#options.brokerEpoch()
    if (endpoint === undefined)
      this.#warnings.failed(leaderId, { reason: 'it has no samsa.grpc.listener' })
    if (endpoint === undefined || brokerEpoch < 0) return this.#connectLater()
    this.#address = addressText(endpoint)
    const stream = this.#open(endpoint)
    this.#stream = stream
    this.#hasResponse = false
    this.#brokerEpoch = brokerEpoch
    stream.on('data', (message: LeaderMessage) => this.#onMessage(stream, message))
    stream.on('error', (error: Error) => this.#onBreak(stream, error))
    const throttledRate = this.#rate()
    this.#throttledRate = throttledRate
    const hello = { clusterId, leaderId, brokerId: nodeId, brokerEpoch, throttledRate }
    stream.write({ events: [{ hello }] })
    for (const subscriber of this.#subscriptions.keys()) subscriber.onConnected()
  }

  #open(address: Address): LeaderStream {
    const { openStream, secure, leaderId, timers } = this.#options
    if (openStream !== undefined) return openStream(address, leaderId)
    return new OutgoingCall(address, {
      timers,
      secure: secure === null ? null : (socket) => secure(socket, leaderId),
    })
  }

  #connectLater(): void {
    if (this.#isClosed || this.#reconnect !== null || this.#subscriptions.size === 0) return
    const delayMs = backoffMs(this.#retries++, [reconnectMsMin, reconnectMsMax])
    this.#reconnect = this.#options.timers.schedule(delayMs, () => this.#connect())
  }

  #onBreak(stream: LeaderStream, error: Error | null): void {
    if (this.#stream !== stream) return
    this.#stream = null
    this.#responseDue?.cancel()
    this.#responseDue = null
    this.#events = []
    this.#progressed = []
    stream.cancel()
    if (error !== null) this.#onFailed(error)
    for (const subscription of this.#bySlot.values()) {
      subscription.slot = 0
      subscription.channel = 0
      subscription.progress = null
    }
    this.#bySlot.clear()
    this.#byChannel.clear()
    for (const subscriber of this.#subscriptions.keys()) subscriber.onDisconnected()
    this.#connectLater()
  }

  #onFailed({ message: reason }: Error): void {
    const { leaderId, failovers } = this.#options
    this.#warnings.failed(leaderId, { address: this.#address, reason })
    if (this.#hasResponse && this.#subscriptions.size > 0) failovers?.begin(leaderId)
  }

  /** Call after config changes of these topics: throttled replicas or rates may have changed. */
  onConfigs(topics: ReadonlySet<string>): void {
    const stream = this.#stream
    if (stream === null) return
    if (this.#rate() !== this.#throttledRate) return this.#onBreak(stream, null)
    for (const one of this.#bySlot.values()) {
      const { subscriber, isThrottled } = one
      if (!topics.has(subscriber.topic) || this.#isThrottled(subscriber) === isThrottled) continue
      this.#endSlot(one)
      subscriber.onDisconnected()
      subscriber.onConnected()
    }
  }

  /**
   * Call after a metadata change. Reopens the stream if this broker has registered anew, and
   * reconnects at once to a leader that is unfenced.
   */
  refresh(): void {
    const { image, leaderId } = this.#options
    const { brokers } = image()
    const epoch = this.#options.brokerEpoch()
    const stream = this.#stream
    if (stream !== null && epoch !== this.#brokerEpoch && epoch >= 0) this.#onBreak(stream, null)
    const isAlive = brokers.get(leaderId)?.fenced === false
    if (this.#reconnect === null || !isAlive) return
    this.#reconnect.cancel()
    this.#retries = 0
    this.#connect()
  }

  #onMessage(stream: LeaderStream, message: LeaderMessage): void {
    if (this.#stream !== stream) return
    this.#retries = 0
    if (!this.#hasResponse) {
      this.#warnings.worked(this.#options.leaderId)
      this.#options.failovers?.end(this.#options.leaderId)
    }
    this.#hasResponse = true
    this.#responseDue?.cancel()
    this.#responseDue = null
    for (const event of message.events) this.#onEvent(event)
  }

  #onEvent(event: LeaderEvent): void {
    switch (event.event) {
      case 'data': {
        this.#options.memory.shortLived(event.data.records.length)
        const subscription = this.#byChannel.get(event.data.channel)
        subscription?.subscriber.onData(subscription.follow, event.data)
        break
      }
      case 'accepted': {
        const subscription = this.#bySlot.get(event.accepted.slot)
        if (subscription === undefined) break
        subscription.channel = event.accepted.channel
        this.#byChannel.set(subscription.channel, subscription)
        break
      }
      case 'refused': {
        const { slot, error, logStartOffset, logEndOffset } = event.refused
        const producers =
          event.refused.producers.length > 0 ? Buffer.from(event.refused.producers) : undefined
        const refusal = { error: errorByCode(error).name, logStartOffset, logEndOffset, producers }
        this.#onSlotEnd(slot, ({ subscriber, follow }) => subscriber.onRefused(follow, refusal))
        break
      }
      case 'diverging': {
        const { slot, epoch, endOffset } = event.diverging
        this.#onSlotEnd(slot, ({ subscriber, follow }) => {
          subscriber.onDiverging(follow, epoch, endOffset)
        })
        break
      }
      case undefined:
        // Sent by a newer leader; older followers need not understand it.
        break
      default:
        assertNever(event)
    }
  }

  #onSlotEnd(slot: number, notify: (subscription: Subscription) => void): void {
    const subscription = this.#bySlot.get(slot)
    if (subscription === undefined) return
    this.#forget(subscription)
    subscription.slot = 0
    notify(subscription)
  }

  close(): void {
    this.#isClosed = true
    this.#reconnect?.cancel()
    this.#reconnect = null
    const stream = this.#stream
    if (stream !== null) this.#onBreak(stream, null)
  }
}
