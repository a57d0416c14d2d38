// StreamsGroupHeartbeat (KIP-1071): members join, stay in and leave a group of Kafka Streams with
// this request. The response has the member's epoch, changed tasks, problems with topics, and which
// member answers queries for which partitions.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import { attempt } from '../attempt.ts'
import type { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { metadataHash } from '../consumer/metadata-hash.ts'
import { extendSession } from '../deadlines.ts'
import type { StreamsHeartbeatEvent } from '../events.ts'
import { joinEpoch, leaveEpoch, staticLeaveEpoch } from '../member-epochs.ts'
import type { StreamsHeartbeatRequest, StreamsHeartbeatResponse } from '../messages.ts'
import type { Step } from '../step.ts'
import { armTimer } from '../timer.ts'
import type { TopicsView } from '../topics-view.ts'
import { changeStreams } from './apply.ts'
import {
  type ConfiguredSubtopology,
  checkTasks,
  configureTopology,
  isReady,
} from './configured-topology.ts'
import { startRevocationDeadline } from './deadlines.ts'
import type { StreamsHeartbeatResult } from './heartbeat-result.ts'
import { groupForHeartbeat, memberForHeartbeat } from './identify.ts'
import { leaveStreamsGroup } from './leave.ts'
import { heartbeatGrowth } from './memory.ts'
import { reconcileTasks } from './reconcile.ts'
import { streamsHeartbeatError } from './request-check.ts'
import { type Status, statusCodes } from './status.ts'
import type { StreamsGroup } from './streams-group.ts'
import { isReconciled, type StreamsMember, sameMetadata } from './streams-member.ts'
import { assignmentConfigs, delayOf, refreshTarget } from './target.ts'
import { noTasks, sameTasks, type TargetTasks, toTaskIds, toTasks } from './tasks.ts'
import { requiredTopics, sameTopology, topologyFrom } from './topology.ts'

export function streamsHeartbeat(step: Step, event: StreamsHeartbeatEvent): void {
  const { request } = event
  const isLeaving = request.memberEpoch === leaveEpoch || request.memberEpoch === staticLeaveEpoch
  attempt(step, event, streamsHeartbeatError, (changes) =>
    isLeaving ? leaveStreamsGroup(step, changes, request) : beat(step, changes, event),
  )
}

function beat(step: Step, changes: Changes, event: StreamsHeartbeatEvent): StreamsHeartbeatResult {
  const { request } = event
  const { memberId } = request
  const group = groupForHeartbeat(step, changes, request)
  const wasEmpty = group.members.size === 0
  const before = memberForHeartbeat(group, request)
  const updated = withRequest(before, event)
  const added = group.topology === null ? request.topology : null
  step.memory.require(heartbeatGrowth(group, updated, added), step.now)
  const status: Status[] = []
  const mustBump = storeMember(changes, group, { before, after: updated })
  refreshTopology(changes, group, request)
  status.push(...staleness(group, updated))
  refreshEpoch(step, changes, group, mustBump)
  checkTasks(group.configured, request)
  if (wasEmpty) beginInitialDelay(step, changes, group)
  const delay = delayOf(step, group)
  if (delay === null) refreshTarget(step, changes, group)
  else status.push(delays[delay])
  const member = reconcileMember(step, changes, group, {
    member: group.members.get(memberId) ?? updated,
    isDelayed: delay === 'initial',
    owned: ownedOf(request),
  })
  changes.afterwards(() => {
    extendSession(step, group, { memberId })
    if (request.shutdownApplication) group.shutdownRequestedBy ??= memberId
  })
  return respond(step, group, { request, before, member, status })
}

const delays = {
  initial: {
    statusCode: statusCodes.ASSIGNMENT_DELAYED,
    statusDetail: 'Assignment delayed due to the configured initial rebalance delay.',
  },
  interval: {
    statusCode: statusCodes.ASSIGNMENT_DELAYED,
    statusDetail: 'Assignment delayed due to the configured assignment interval.',
  },
} as const

/** The member with the fields of the request; omitted ones are unchanged. */
function withRequest(
  before: StreamsMember,
  { request, clientId, clientHost }: StreamsHeartbeatEvent,
): StreamsMember {
  const { rebalanceTimeoutMs, clientTags } = request
  return {
    ...before,
    rackId: request.rackId ?? before.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? before.topologyEpoch,
    processId: request.processId ?? before.processId,
    userEndpoint: request.userEndpoint ?? before.userEndpoint,
    clientTags:
      clientTags === null
        ? before.clientTags
        : new Map(clientTags.map(({ key, value }) => [key, value])),
    clientId,
    clientHost,
  }
}

/** Returns whether the group needs a new assignment. */
function storeMember(
  changes: Changes,
  group: StreamsGroup,
  { before, after }: { before: StreamsMember; after: StreamsMember },
): boolean {
  const { groupId } = group
  const { memberId } = after
  if (group.members.has(memberId) && sameMetadata(before, after)) return false
  changeStreams(changes, { type: 'member', groupId, memberId, value: after })
  return true
}

/**
 * The first member defines the group's topology. A different one is refused, unless its epoch is
 * older (see `staleness`).
 */
function refreshTopology(
  changes: Changes,
  group: StreamsGroup,
  { topology }: StreamsHeartbeatRequest,
): void {
  if (topology === null) return
  const requestedTopology = topologyFrom(topology)
  const { groupId } = group
  if (group.topology === null) {
    changeStreams(changes, { type: 'topology', groupId, value: requestedTopology })
  } else if (
    group.topology.epoch <= requestedTopology.epoch &&
    !sameTopology(group.topology, requestedTopology)
  ) {
    throw new BrokerError('INVALID_REQUEST', 'Topology updates are not supported yet.')
  }
}

function staleness({ topology }: StreamsGroup, { topologyEpoch }: StreamsMember): Status[] {
  if (topology === null || topologyEpoch >= topology.epoch) return []
  const statusDetail =
    `The member's topology epoch ${topologyEpoch} is behind the group's topology epoch ` +
    `${topology.epoch}.`
  return [{ statusCode: statusCodes.STALE_TOPOLOGY, statusDetail }]
}

/**
 * Increases the group's epoch if `mustBump` is set, or if the topology's topics, its readiness or
 * the settings for assignments have changed.
 */
function refreshEpoch(step: Step, changes: Changes, group: StreamsGroup, mustBump: boolean): void {
  const { groupId, topology } = group
  if (topology === null) {
    throw new BrokerError('INVALID_REQUEST', 'The group has no topology yet.')
  }
  let hash = group.metadataHash
  if (group.configured === null || group.topicsVersion !== step.topics.version) {
    hash = metadataHash(requiredTopics(topology), step.topics)
    group.configured = configureTopology(topology, step.topics)
    group.topicsVersion = step.topics.version
    // If the write fails, the topics must be checked again.
    changes.add([], () => {
      group.topicsVersion = -1
    })
  }
  const validatedTopologyEpoch = isReady(group.configured) ? topology.epoch : -1
  const configs = assignmentConfigs(step, groupId)
  const isDue =
    mustBump ||
    hash !== group.metadataHash ||
    validatedTopologyEpoch !== group.validatedTopologyEpoch ||
    !sameConfigs(configs, group.assignmentConfigs)
  if (!isDue) return
  const epoch = group.groupEpoch + 1
  const value = { epoch, metadataHash: hash, validatedTopologyEpoch, assignmentConfigs: configs }
  changeStreams(changes, { type: 'metadata', groupId, value })
}

function sameConfigs(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  return a.size === b.size && [...a].every(([name, value]) => b.get(name) === value)
}

function beginInitialDelay(step: Step, changes: Changes, group: StreamsGroup): void {
  const { initialRebalanceDelayMs } = step.config.streams.settings(group.groupId)
  if (initialRebalanceDelayMs <= 0 || group.initialDelayUntilMs !== noDeadline) return
  group.initialDelayUntilMs = step.now.monotonicMs + initialRebalanceDelayMs
  changes.add([], () => {
    group.initialDelayUntilMs = noDeadline
  })
  armTimer(step, group, group.initialDelayUntilMs)
}

function ownedOf({ activeTasks, standbyTasks, warmupTasks }: StreamsHeartbeatRequest) {
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null
  return {
    active: toTasks(activeTasks),
    standby: toTasks(standbyTasks),
    warmup: toTasks(warmupTasks),
  }
}

/** Moves the member as close to its target as currently possible, and stores the result. */
function reconcileMember(
  step: Step,
  changes: Changes,
  group: StreamsGroup,
  {
    member,
    isDelayed,
    owned,
  }: { member: StreamsMember; isDelayed: boolean; owned: TargetTasks | null },
): StreamsMember {
  const { groupId } = group
  const { memberId, processId } = member
  const targetEpoch = group.assignmentEpoch
  if (isReconciled(member, targetEpoch)) return member
  const next = reconcileTasks(member, {
    targetEpoch,
    target: isDelayed ? noTasks : group.target(memberId),
    isActive: (subtopologyId, partition) => group.hasActive(subtopologyId, partition),
    isInProcess: (role, subtopologyId, partition) =>
      group.hasTask(role, { subtopologyId, partition }, processId),
    owned,
  })
  if (next === member) return member
  changeStreams(changes, { type: 'current', groupId, memberId, value: next })
  startRevocationDeadline(step, group, next)
  return next
}

interface ResponseContext {
  readonly request: StreamsHeartbeatRequest
  readonly before: StreamsMember
  readonly member: StreamsMember
  readonly status: Status[]
}

function respond(
  step: Step,
  group: StreamsGroup,
  { request, before, member, status }: ResponseContext,
): StreamsHeartbeatResult {
  const hasChanged =
    request.memberEpoch === joinEpoch || !sameTasks(before.assigned, member.assigned)
  if (hasChanged && member.userEndpoint !== null) group.endpointEpoch++
  // A member that reports other tasks than its assigned ones may have missed a response.
  const owned = ownedOf(request)
  const mustReport = hasChanged || (owned !== null && !sameTasks(owned, member.assigned))
  const { problem, missingTopics } = group.configured ?? { problem: null, missingTopics: [] }
  if (problem !== null) status.push(problem)
  const requester =
    group.shutdownRequestedBy ?? (request.shutdownApplication ? request.memberId : null)
  if (requester !== null) {
    const statusDetail =
      `Streams group member ${requester} encountered a fatal error and requested a shutdown for the ` +
      'entire application.'
    status.push({ statusCode: statusCodes.SHUTDOWN_APPLICATION, statusDetail })
  }
  const { assigned } = member
  const response: StreamsHeartbeatResponse = {
    errorCode: errorCodes.NONE,
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs: step.config.streams.settings(group.groupId).heartbeatIntervalMs,
    acceptableRecoveryLag: 0,
    taskOffsetIntervalMs: 0,
    status,
    activeTasks: mustReport ? toTaskIds(assigned.active) : null,
    standbyTasks: mustReport ? toTaskIds(assigned.standby) : null,
    warmupTasks: mustReport ? toTaskIds(assigned.warmup) : null,
    endpointInformationEpoch: group.endpointEpoch,
    partitionsByUserEndpoint:
      group.endpointEpoch === request.endpointInformationEpoch
        ? null
        : endpointsOf(group, step.topics),
  }
  return { response, missingTopics }
}

type Endpoints = NonNullable<StreamsHeartbeatResponse['partitionsByUserEndpoint']>

/**
 * Lists which process of a streams group answers queries for which partitions: for each member with
 * an endpoint, the input partitions of its active tasks and standbys.
 */
function endpointsOf(group: StreamsGroup, topics: TopicsView): Endpoints {
  const subtopologies = new Map(
    group.configured?.subtopologies?.map((one) => [one.subtopologyId, one] as const),
  )
  const partitionsOf = (tasks: AnyTasks) => partitionsOfTasks(tasks, subtopologies, topics)
  return Array.from(group.members.values()).flatMap(({ userEndpoint, assigned }) =>
    userEndpoint === null
      ? []
      : [
          {
            userEndpoint,
            activePartitions: partitionsOf(assigned.active),
            standbyPartitions: partitionsOf(assigned.standby),
          },
        ],
  )
}

type AnyTasks = ReadonlyMap<string, { keys(): IterableIterator<number> }>

/**
 * The input partitions of these tasks. A topic may have fewer partitions than its subtopology has
 * tasks; the last tasks then read no partition of it.
 */
function partitionsOfTasks(
  tasks: AnyTasks,
  subtopologies: ReadonlyMap<string, ConfiguredSubtopology>,
  topics: TopicsView,
) {
  return Array.from(tasks).flatMap(([subtopologyId, indexes]) =>
    Array.from(subtopologies.get(subtopologyId)?.sources ?? [], (topic) => {
      const count = topics.byName(topic)?.partitionCount ?? 0
      const partitions = [...indexes.keys()].filter((index) => index < count)
      return { topic, partitions: partitions.sort((a, b) => a - b) }
    }),
  )
}
