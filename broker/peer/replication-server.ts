// The Replication service: followers open streams to it, and the partitions led by this node send
// their records on them. Owns the channels, one per partition with followers. Channels woken during
// one event-loop iteration are processed together at its end.

import type { Logger } from '@samsa/base/logger'
import type { BrokerId, MetadataImage } from '@samsa/controller/image'
import {
  type FollowerMessage,
  type FollowStart,
  type Hello,
  Replication,
} from '@samsa/proto/grpc/gen/replication'
import { status } from '@samsa/proto/grpc/status-codes'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { unlimited } from '../config/memory-budgets.ts'
import type { Leading } from '../partition/replica/leading.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { Clock, Timers } from '../runtime/clock.ts'
import type { YoungMemory } from '../runtime/young-memory.ts'
import { IncomingCall, recognizeCall } from './direct-grpc/incoming-call.ts'
import { type FollowerCall, FollowerStream, type StreamHost } from './follower-stream.ts'
import type { GrpcServer } from './grpc-server.ts'
import { serializeJoined } from './outbox.ts'
import { type Feed, PartitionChannel } from './partition-channel.ts'
import { PeerWarnings } from './peer-warnings.ts'
import { isThrottledReplica, Throttle } from './throttle.ts'

export interface ReplicationServerOptions {
  readonly nodeId: BrokerId
  readonly replicas: ReplicaManager
  readonly image: () => MetadataImage
  /** leader.replication.throttled.rate, in bytes per second. */
  readonly throttledRate: () => number
  /** leader.replication.throttled.replicas of a topic. */
  readonly throttledReplicas: (topic: string) => readonly string[]
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  readonly memory: Pick<YoungMemory, 'shortLived'>
  /** For each follower. Default: that of a node without a memory limit. */
  readonly unacknowledgedBytesMax?: number
  /** Whether consumers are sent to followers, and wait for their high watermarks. Default: yes. */
  readonly hasFollowerReads?: boolean
  /** Whether the caller may act as that broker. */
  readonly isNode: (call: FollowerCall, brokerId: BrokerId) => boolean
}

/**
 * Without consumers, a follower needs the high watermark only when it becomes the leader. With the
 * longer wait, that goes with the records under a light load, too.
 */
const highWatermarkWaitMaxMs = { withReads: 10, withoutReads: 50 }

export class ReplicationServer implements StreamHost {
  readonly highWatermarkWaitMaxMs: number
  readonly unacknowledgedBytesMax: number
  readonly throttle: Throttle
  readonly clock: Clock
  readonly timers: Timers
  readonly #options: ReplicationServerOptions
  readonly #refusals: PeerWarnings
  readonly #channels = new Map<Leading, PartitionChannel>()
  readonly #streams = new Map<FollowerStream, FollowerCall>()
  #nextChannel = 1
  #wokenChannels = new Set<PartitionChannel>()

  constructor(options: ReplicationServerOptions) {
    this.#options = options
    this.unacknowledgedBytesMax = options.unacknowledgedBytesMax ?? unlimited.followerBytes
    this.highWatermarkWaitMaxMs =
      highWatermarkWaitMaxMs[options.hasFollowerReads === false ? 'withoutReads' : 'withReads']
    this.#refusals = new PeerWarnings({
      ...options,
      failing: 'a follower is refused',
      working: 'a follower is accepted again',
    })
    this.clock = options.clock
    this.timers = options.timers
    this.throttle = new Throttle(options.throttledRate, options.clock, options.timers)
  }

  /** grpc-js serves the calls that a proxy has passed on. */
  addTo(server: Pick<GrpcServer, 'add' | 'addDirect'>): void {
    // Messages to followers are encoded already.
    const follow = { ...Replication.follow, responseSerialize: serializeJoined }
    server.add({ follow }, { follow: (call: FollowerCall) => this.serve(call) })
    server.addDirect((socket, giveBack) => {
      recognizeCall(socket, this.timers, (isFollower) => {
        if (!isFollower) return giveBack()
        const call = new IncomingCall(socket, this.timers)
        this.serve(call)
        call.startReading()
      })
    })
  }

  serve(call: FollowerCall): void {
    let stream: FollowerStream | null = null
    const close = () => {
      if (stream === null) return
      stream.close()
      this.#streams.delete(stream)
      stream = null
    }
    call.on('data', ({ events }: FollowerMessage) => {
      for (const event of events) {
        if (event.event === 'hello' && stream === null) stream = this.#welcome(call, event.hello)
        else stream?.onEvent(event)
      }
    })
    call.on('error', close)
    call.on('close', close)
    call.on('cancelled', close)
    call.on('end', () => {
      close()
      call.end()
    })
  }

  #welcome(call: FollowerCall, hello: Hello): FollowerStream | null {
    const refusal = this.#refusalOf(call, hello)
    if (refusal !== null) {
      this.#refusals.failed(hello.brokerId, { reason: refusal })
      call.emit('error', { code: status.FAILED_PRECONDITION, details: refusal })
      return null
    }
    this.#refusals.worked(hello.brokerId)
    const { clock, timers } = this.#options
    const rate = hello.throttledRate > 0 ? hello.throttledRate : Number.MAX_SAFE_INTEGER
    const stream = new FollowerStream(call, hello, this, new Throttle(() => rate, clock, timers))
    this.#streams.set(stream, call)
    return stream
  }

  /** Why the broker may not follow here; null if it may. */
  #refusalOf(call: FollowerCall, hello: Hello): string | null {
    const { nodeId, image, isNode } = this.#options
    if (hello.clusterId !== image().clusterId) return `this is cluster ${image().clusterId}`
    if (!isNode(call, hello.brokerId)) return `your certificate is not broker ${hello.brokerId}'s`
    return hello.leaderId === nodeId ? null : `this is broker ${nodeId}`
  }

  channelOf(start: FollowStart): PartitionChannel | KafkaErrorName | Promise<void> {
    const { replicas, image } = this.#options
    const partition = replicas.find(start.topicId, start.partition)
    if (partition === undefined) {
      return image().topicsById.has(start.topicId) ? 'NOT_LEADER_OR_FOLLOWER' : 'UNKNOWN_TOPIC_ID'
    }
    if (partition.epochError(start.leaderEpoch) === 'UNKNOWN_LEADER_EPOCH') {
      return 'UNKNOWN_LEADER_EPOCH'
    }
    if (!partition.isLeader) return 'NOT_LEADER_OR_FOLLOWER'
    const { leading } = partition
    if (leading !== null) return this.#channelOf(leading)
    return partition.isBeginning ? partition.ready : 'KAFKA_STORAGE_ERROR'
  }

  #channelOf(leading: Leading): PartitionChannel {
    let channel = this.#channels.get(leading)
    if (channel === undefined) {
      channel = new PartitionChannel(this.#nextChannel++, leading, {
        metrics: this.#options.replicas.metrics,
        logger: this.#options.logger,
        memory: this.#options.memory,
        wake: (woken) => this.#wake(woken),
        onDamage: ({ leading: { topicId, index } }, error) => {
          const { replicas } = this.#options
          const partition = replicas.find(topicId, index)
          if (partition?.leading === leading)
            replicas.onDamage(partition, error, { blocksFollowers: true })
        },
      })
      this.#channels.set(leading, channel)
    }
    return channel
  }

  add(feed: Feed): void {
    this.#channels.set(feed.channel.leading, feed.channel)
    feed.channel.add(feed)
  }

  dropIfUnused(channel: PartitionChannel): void {
    if (channel.isUnused) this.#channels.delete(channel.leading)
  }

  isThrottled({ leading }: PartitionChannel): boolean {
    const { image, nodeId, throttledReplicas } = this.#options
    const topic = image().topicsById.get(leading.topicId)
    if (topic === undefined) return false
    return isThrottledReplica(throttledReplicas(topic.name), leading.index, nodeId)
  }

  isInSync({ leading }: PartitionChannel, brokerId: BrokerId): boolean {
    return leading.isr.includes(brokerId)
  }

  #wake(channel: PartitionChannel): void {
    this.#wokenChannels.add(channel)
    if (this.#wokenChannels.size === 1) setImmediate(() => this.#pumpWoken())
  }

  #pumpWoken(): void {
    const woken = this.#wokenChannels
    this.#wokenChannels = new Set()
    for (const channel of woken) channel.pump()
  }

  close(): void {
    this.throttle.close()
    for (const [stream, call] of this.#streams) {
      stream.close()
      call.end()
    }
    this.#streams.clear()
  }
}
