// A JoinConsumerGroup call: keeps the caller in a consumer group (KIP-848) while the call is open.
// Sends heartbeats for it, streams its assignments, and commits its offsets. A partition goes to
// another member only once the caller has adopted an assignment without it, or has left.

import { offsetsTopic } from '@samsa/controller/topic-names'
import type { Commit, ConsumerRequest, ConsumerResponseInit } from '@samsa/proto/grpc/gen/storage'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { Waiters } from '../../runtime/pause.ts'
import { servesConsumerGroups } from '../shared/group-features.ts'
import { commitOffsets } from '../shared/group-offsets.ts'
import { tryOwnTopic } from '../shared/rules/topics.ts'
import type { Call } from './calls/call.ts'
import { fetchHere } from './committed-offsets.ts'
import { failureOf, kafkaErrorOf, StorageError, stopping } from './failure.ts'
import {
  consumerHeartbeatMsMax,
  memberIdCharsMax,
  rebalanceTimeoutMsDefault,
  rejoinMs,
} from './limits.ts'
import { groupError } from './partitions.ts'
import type { Services } from './services.ts'

export type ConsumerCall = Call<ConsumerRequest, ConsumerResponseInit>

/** The members that have joined at this broker. */
export class Consumers {
  /** By group and id. */
  readonly members = new Map<string, ConsumerMembership>()

  /** The members stay in their groups, and join again at the next coordinator. */
  close(): void {
    for (const member of this.members.values()) void member.handOver(stopping())
  }
}

/** Indexes by topic id. */
type Partitions = Map<string, Set<number>>

const [joinEpoch, leaveEpoch] = [0, -1]
const [heartbeatVersion, commitVersion] = [1, 9]
/** Never aborted: the member leaves after the caller has disconnected. */
const forGood = new AbortController().signal

export class ConsumerMembership {
  readonly #services: Services
  readonly #call: ConsumerCall
  readonly #consumers: Consumers
  /** The first request. */
  #joining: ConsumerRequest | null = null
  #epoch = joinEpoch
  /** Heartbeats and commits take turns, so that each has the current epoch. Never rejects. */
  #turns: Promise<void> = Promise.resolve()
  /** The latest assignment that was sent, and its number. */
  #assigned: Partitions = new Map()
  #number = 0
  /** One that waits for the offsets of an open transaction. */
  #unsent: Partitions | null = null
  /** What the caller may be reading: the assignment that it has adopted, and all later ones. */
  #owned: Partitions = new Map()
  /** Another call carries on the membership. */
  #isHandedOver = false
  /** A broken connection should not start a rebalance. */
  readonly #grace: Waiters

  constructor(call: ConsumerCall, services: Services, consumers: Consumers) {
    this.#services = services
    this.#call = call
    this.#consumers = consumers
    this.#grace = new Waiters(services.timers)
    call.on('data', (request) => this.#receive(request))
    // No reason to leave at once: grpc-js also closes its side before it cancels a call.
    call.on('end', () => call.end())
  }

  #receive(request: ConsumerRequest): void {
    if (this.#joining === null) this.#join(request)
    this.#call.pause()
    const { commit, adopted, leaves } = request
    const handled = this.#inTurn(async () => {
      if (commit !== null) await this.#commit(commit)
      if (leaves) return await this.#leave().then(() => this.#call.end())
      if (adopted === 0 || adopted !== this.#number) return
      this.#owned = structuredClone(this.#assigned)
      await this.#heartbeat()
    })
    void handled.then(() => this.#call.resume())
  }

  #join(request: ConsumerRequest): void {
    const { groupId, memberId, topics, rebalanceTimeoutMs } = request
    if (!servesConsumerGroups(this.#services)) {
      throw new StorageError('UNSUPPORTED_VERSION', 'the feature group.version must be 1 or more')
    }
    if (groupId === '') throw new StorageError('INVALID_GROUP_ID', 'no group is named')
    if (topics.length === 0 || memberId.length > memberIdCharsMax || rebalanceTimeoutMs < 0) {
      const text = 'a member needs topics, a UUID as its id, and no rebalance_timeout_ms below 0'
      throw new StorageError('INVALID_REQUEST', text)
    }
    this.#joining = request
    const key = JSON.stringify([groupId, memberId])
    // The member's former call may still seem open here. Its end must not remove the member.
    const { members } = this.#consumers
    const replaced = () => new StorageError('FENCED_MEMBER_EPOCH', 'the member has joined again')
    this.#turns = members.get(key)?.handOver(replaced()) ?? this.#turns
    members.set(key, this)
    void this.#stay().then(() => members.get(key) === this && members.delete(key))
  }

  /** Ends the call without leaving the group. Resolves when it makes no further request. */
  handOver(reason: StorageError): Promise<void> {
    this.#isHandedOver = true
    this.#call.fail(reason)
    this.#grace.wake()
    return this.#turns
  }

  /** Resolves once the call has ended and the member has left. Never rejects. */
  async #stay(): Promise<void> {
    const [services, call] = [this.#services, this.#call]
    let pauseMs = 0
    void this.#inTurn(async () => void (await tryOwnTopic(services, offsetsTopic)))
    while (!call.signal.aborted) {
      await this.#inTurn(async () => void (pauseMs = await this.#heartbeat()))
      await call.wait(Math.min(pauseMs, consumerHeartbeatMsMax))
    }
    if (this.#epoch > joinEpoch && !this.#isHandedOver) await this.#grace.wait(rejoinMs)
    await this.#inTurn(() => this.#leave())
  }

  /** An error ends the call. */
  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#turns = this.#turns.then(work).catch((error: unknown) => this.#call.fail(error))
    return this.#turns
  }

  /** Returns the group's interval of heartbeats. */
  async #heartbeat(): Promise<number> {
    if (this.#call.signal.aborted || this.#epoch === leaveEpoch) return consumerHeartbeatMsMax
    const response = await this.#send(this.#epoch)
    if (response.errorCode !== errorCodes.NONE) throw this.#errorOf(response)
    this.#epoch = response.memberEpoch
    const assigned = response.assignment?.topicPartitions
    if (assigned !== undefined) {
      this.#unsent = new Map(assigned.map((one) => [one.topicId, new Set(one.partitions)]))
    }
    if (this.#unsent !== null) await this.#report(this.#unsent)
    return response.heartbeatIntervalMs
  }

  async #leave(): Promise<void> {
    const isMember = this.#epoch > joinEpoch && !this.#isHandedOver
    this.#epoch = leaveEpoch
    if (isMember) await this.#send(leaveEpoch)
  }

  #send(memberEpoch: number) {
    const { groupId = '', memberId = '', topics = [], rebalanceTimeoutMs } = this.#joining ?? {}
    const isJoin = memberEpoch === joinEpoch
    const owned = Array.from(this.#owned, ([topicId, of]) => ({ topicId, partitions: [...of] }))
    const request = {
      groupId,
      memberId,
      memberEpoch,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: isJoin ? rebalanceTimeoutMs || rebalanceTimeoutMsDefault : -1,
      subscribedTopicNames: isJoin ? topics : null,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: owned,
    }
    const caller = this.#call.caller.forGroups(heartbeatVersion, forGood)
    return this.#services.groups.consumerHeartbeat(request, caller)
  }

  async #report(assigned: Partitions): Promise<void> {
    const { topicsById } = this.#services.metadata()
    const named = [...assigned].flatMap(([topicId, indexes]) => {
      const topic = topicsById.get(topicId)?.name
      return topic === undefined
        ? []
        : [...indexes].map((partition) => ({ topic, topicId, partition }))
    })
    const asked = { groupId: this.#groupId, partitions: named }
    const committed = new Map<string, number>()
    try {
      // An empty list would ask for all offsets of the group.
      const found = named.length === 0 ? [] : await fetchHere(this.#services, asked, this.#call)
      for (const { topic, partition, offset } of found)
        committed.set(`${partition}:${topic}`, offset)
    } catch (error) {
      if (kafkaErrorOf(error) === 'UNSTABLE_OFFSET_COMMIT') return
      throw error
    }
    this.#unsent = null
    this.#assigned = assigned
    for (const [topicId, indexes] of assigned) {
      this.#owned.set(topicId, new Set([...(this.#owned.get(topicId) ?? []), ...indexes]))
    }
    const partitions = named.map((one) => ({
      ...one,
      committedOffset: committed.get(`${one.partition}:${one.topic}`) ?? -1,
    }))
    // A caller that does not read gets no further heartbeats, and its session times out.
    await this.#call.send({ assignment: { number: ++this.#number, partitions } })
  }

  async #commit({ id, offsets }: Commit): Promise<void> {
    const error = await this.#store(offsets)
    await this.#call.send({ result: { id, error: error && failureOf(error) } })
  }

  async #store(offsets: Commit['offsets']): Promise<StorageError | null> {
    const { topicsById } = this.#services.metadata()
    if (offsets.some(({ offset }) => offset < 0)) {
      return new StorageError('INVALID_REQUEST', 'an offset is below 0')
    }
    // The coordinator would take any partition from a member with the current epoch.
    if (!offsets.every(({ topicId, partition }) => this.#owned.get(topicId)?.has(partition))) {
      return new StorageError('REBALANCE_IN_PROGRESS', 'a partition is not assigned to this member')
    }
    // The offsets of a deleted topic are deleted, too.
    const named = offsets.map(({ topicId, partition, offset }) => {
      return { topic: topicsById.get(topicId)?.name ?? '', partition, offset }
    })
    const member = {
      groupId: this.#groupId,
      memberId: this.#joining?.memberId ?? '',
      generationIdOrMemberEpoch: this.#epoch,
    }
    const caller = this.#call.caller.forGroups(commitVersion, forGood)
    const codes = await commitOffsets(this.#services, member, named, caller)
    const errorCode = codes.find((code) => code !== errorCodes.NONE)
    return errorCode === undefined ? null : this.#errorOf({ errorCode })
  }

  get #groupId(): string {
    return this.#joining?.groupId ?? ''
  }

  #errorOf(response: Parameters<typeof groupError>[2]): StorageError {
    const { listener } = this.#call.caller.identity
    return groupError(this.#services, { groupId: this.#groupId, listener }, response)
  }
}
