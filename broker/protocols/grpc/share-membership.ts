// A JoinShareGroup call: keeps the caller in a share group while the call is open. Sends heartbeats
// for it, streams its assignments, and leaves the group when the caller disconnects.

import { configOverrides } from '@samsa/controller/image'
import { offsetsTopic } from '@samsa/controller/topic-names'
import type { JoinShareGroupRequest, ShareAssignmentInit } from '@samsa/proto/grpc/gen/storage'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { ShareHeartbeatResponse } from '../../coordinator/group/messages.ts'
import { servesShareGroups } from '../shared/group-features.ts'
import { tryOwnTopic } from '../shared/rules/topics.ts'
import type { Call } from './calls/call.ts'
import { StorageError } from './failure.ts'
import { groupError } from './partitions.ts'
import type { Services } from './services.ts'

export interface ShareMembershipOptions {
  readonly services: Services
  readonly request: JoinShareGroupRequest
  readonly call: Call<JoinShareGroupRequest, ShareAssignmentInit>
}

const [joinEpoch, leaveEpoch] = [0, -1]
const apiVersion = 1
const forGood = new AbortController().signal
/** Errors that require rejoining: the coordinator moved, or fenced a silent member. */
const rejoin: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.FENCED_MEMBER_EPOCH,
])
const rejoinAfterMs = 500

export class ShareMembership {
  readonly #options: ShareMembershipOptions
  #epoch = joinEpoch
  /** Sent with the first assignment. */
  #topicsFromEnd: string[] = []

  constructor(options: ShareMembershipOptions) {
    this.#options = options
    const { groupId } = options.request
    if (!servesShareGroups(options.services)) {
      throw new StorageError('UNSUPPORTED_VERSION', 'the cluster has no share groups')
    }
    if (groupId === '') throw new StorageError('INVALID_GROUP_ID', 'no group is named')
  }

  /** Resolves when the caller disconnects; rejects if the group refuses the member or has moved. */
  async run(): Promise<void> {
    const { call, services } = this.#options
    await tryOwnTopic(services, offsetsTopic)
    this.#topicsFromEnd = await this.#findTopicsFromEnd()
    try {
      while (!call.signal.aborted) await call.wait(await this.#heartbeat())
    } finally {
      if (this.#epoch !== joinEpoch) await this.#call(leaveEpoch)
    }
  }

  /** Must run before the member joins, which gives the group a state for each of its topics. */
  async #findTopicsFromEnd(): Promise<string[]> {
    const { services, request } = this.#options
    const { groupId, topics } = request
    const overrides = configOverrides(services.metadata(), 'group', groupId)
    if (overrides.has('share.auto.offset.reset')) return []
    const state = await services.groups.shareState(groupId, this.#caller())
    // The heartbeat reports any other error.
    if (typeof state === 'string' && state !== 'GROUP_ID_NOT_FOUND') return []
    return topics.filter((name) => {
      const topic = services.metadata().topicsByName.get(name)
      if (topic === undefined || (typeof state !== 'string' && state.has(topic.id))) return false
      return services.topicConfig(name).backlog?.groups.includes(groupId) !== true
    })
  }

  /** Returns the delay until the next heartbeat, in milliseconds. */
  async #heartbeat(): Promise<number> {
    const response = await this.#call(this.#epoch)
    const { errorCode, assignment } = response
    if (this.#epoch !== joinEpoch && rejoin.has(errorCode)) {
      this.#epoch = joinEpoch
      return rejoinAfterMs
    }
    if (errorCode !== errorCodes.NONE) {
      const { services, request, call } = this.#options
      const { listener } = call.caller.identity
      throw groupError(services, { groupId: request.groupId, listener }, response)
    }
    this.#epoch = response.memberEpoch
    if (assignment !== null && assignment !== undefined) await this.#report(assignment)
    return response.heartbeatIntervalMs
  }

  #call(memberEpoch: number): Promise<ShareHeartbeatResponse> {
    const { services, request } = this.#options
    const { groupId, memberId, topics } = request
    const subscribedTopicNames = memberEpoch === joinEpoch ? topics : null
    return services.groups.shareHeartbeat(
      { groupId, memberId, memberEpoch, rackId: null, subscribedTopicNames },
      this.#caller(),
    )
  }

  #caller() {
    // Never aborted: the leave request is sent after the caller has disconnected.
    return this.#options.call.caller.forGroups(apiVersion, forGood)
  }

  #report({ topicPartitions }: NonNullable<ShareHeartbeatResponse['assignment']>): Promise<void> {
    const { topicsById } = this.#options.services.metadata()
    const partitions = topicPartitions.flatMap(({ topicId, partitions: indexes }) => {
      const topic = topicsById.get(topicId)?.name ?? ''
      return indexes.map((partition) => ({ topic, topicId, partition }))
    })
    return this.#options.call.send({ partitions, topicsFromEnd: this.#topicsFromEnd.splice(0) })
  }
}
