// A group of Kafka Streams (KIP-1071): the contents of its records, and which processes have which
// tasks. Only apply.ts changes these. Fields that are not stored (deadlines, existing topics, the
// endpoint epoch, a requested shutdown) are set by the code that handles requests and timeouts, and
// start afresh at a new coordinator.

import { noDeadline } from '../classic/classic-member.ts'
import type { MemberDeadlines } from '../member-deadlines.ts'
import type { ConfiguredTopology } from './configured-topology.ts'
import { isReconciled, type StreamsMember } from './streams-member.ts'
import type { OwnedTasks, TargetTasks } from './tasks.ts'
import { noTasks, taskRoles } from './tasks.ts'
import { readersOf, type Subtopology, type Topology } from './topology.ts'

export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable'

type Role = (typeof taskRoles)[number]

export class StreamsGroup {
  readonly type = 'streams'
  readonly groupId: string
  /** 1 before the first record, as in Kafka: the epoch of members that wait for an assignment. */
  groupEpoch = 1
  metadataHash = 0n
  validatedTopologyEpoch = -1
  /** The settings for the assignment of the current group epoch, which may not exist yet. */
  assignmentConfigs: ReadonlyMap<string, string> = new Map()
  assignmentEpoch = 1
  assignmentTimestampMs = 0
  topology: Topology | null = null
  readonly members = new Map<string, StreamsMember>()
  readonly targets = new Map<string, TargetTasks>()
  readonly deadlines = new Map<string, MemberDeadlines>()
  /** The topology combined with the existing topics; null before the first comparison. */
  configured: ConfiguredTopology | null = null
  /** The member that requested a shutdown of the whole application. */
  shutdownRequestedBy: string | null = null
  /** Increases when a member with an endpoint joins or gets other tasks. */
  endpointEpoch = 0
  /** Until this time a group that was new or empty waits for more members. */
  initialDelayUntilMs = noDeadline
  /** The write that deletes the group, while it is in progress; most requests wait for it. */
  deletionWriteId: number | null = null
  /** When the group's timer fires. */
  timerAtMs = noDeadline
  /** The TopicsView.version for which metadataHash was last checked. */
  topicsVersion = -1
  /** By role, subtopology and partition: number of members of each process with the task. */
  readonly #owners: Record<Role, Map<string, Map<number, Map<string, number>>>> = {
    active: new Map(),
    standby: new Map(),
    warmup: new Map(),
  }
  /** Built on first use, because a request may ask for a great many topics. */
  #readers: { topology: Topology; byTopic: ReadonlyMap<string, Subtopology> } | null = null
  readonly #topologyBytes = new WeakMap<Topology, number>()

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get state(): StreamsGroupState {
    if (this.members.size === 0) return 'Empty'
    if (this.topology === null || this.topology.epoch !== this.validatedTopologyEpoch) {
      return 'NotReady'
    }
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning'
    for (const member of this.members.values()) {
      if (!isReconciled(member, this.assignmentEpoch)) return 'Reconciling'
    }
    return 'Stable'
  }

  isSubscribedTo(topic: string): boolean {
    return this.members.size > 0 && this.readerOf(topic) !== undefined
  }

  /** The subtopology with this input, as a source or repartition topic. */
  readerOf(topic: string): Subtopology | undefined {
    const { topology } = this
    if (topology === null) return undefined
    if (this.#readers?.topology !== topology) {
      this.#readers = { topology, byTopic: readersOf(topology) }
    }
    return this.#readers.byTopic.get(topic)
  }

  /** The rough size of a topology in memory; measured once, because it may be large. */
  bytesOf(topology: Topology | null): number {
    if (topology === null) return 0
    const bytes = this.#topologyBytes.get(topology) ?? JSON.stringify(topology).length
    this.#topologyBytes.set(topology, bytes)
    return bytes
  }

  target(memberId: string): TargetTasks {
    return this.targets.get(memberId) ?? noTasks
  }

  /** Whether any process has the task as an active one, also while it is giving it up. */
  hasActive(subtopologyId: string, partition: number): boolean {
    return (this.#owners.active.get(subtopologyId)?.get(partition)?.size ?? 0) > 0
  }

  hasTask(
    role: Role,
    { subtopologyId, partition }: { subtopologyId: string; partition: number },
    processId: string,
  ): boolean {
    return this.#owners[role].get(subtopologyId)?.get(partition)?.has(processId) === true
  }

  setMember(member: StreamsMember): void {
    this.removeMember(member.memberId)
    this.members.set(member.memberId, member)
    this.#count(member, 1)
  }

  removeMember(memberId: string): void {
    const member = this.members.get(memberId)
    if (member === undefined) return
    this.members.delete(memberId)
    this.#count(member, -1)
  }

  #count({ assigned, pendingRevocation, processId }: StreamsMember, change: 1 | -1): void {
    for (const role of taskRoles) {
      for (const tasks of [assigned, pendingRevocation]) {
        this.#countRole(role, tasks, processId, change)
      }
    }
  }

  #countRole(role: Role, tasks: OwnedTasks, processId: string, change: 1 | -1): void {
    const owners = this.#owners[role]
    for (const [subtopologyId, partitions] of tasks[role]) {
      const bySubtopology = owners.get(subtopologyId) ?? new Map<number, Map<string, number>>()
      owners.set(subtopologyId, bySubtopology)
      for (const partition of partitions.keys()) {
        const counts = bySubtopology.get(partition) ?? new Map<string, number>()
        const count = (counts.get(processId) ?? 0) + change
        if (count > 0) counts.set(processId, count)
        else counts.delete(processId)
        if (counts.size > 0) bySubtopology.set(partition, counts)
        else bySubtopology.delete(partition)
      }
      if (bySubtopology.size === 0) owners.delete(subtopologyId)
    }
  }
}
