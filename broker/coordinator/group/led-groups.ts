// Runs the GroupShard of one partition of `__consumer_offsets` that this node leads, and carries
// out its effects. Owns the groups' timers, and keeps the topics that are deleted while the shard
// is loading.

import type { MatchPattern } from '../../runtime/pattern-thread/patterns.ts'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import { LedShard, type LedShardOptions } from '../led-shard.ts'
import type { Persister } from '../share/persister.ts'
import type { CoordinatorMemory } from './coordinator-memory.ts'
import type { Effect } from './effect.ts'
import type { DeletedTopic, RequestEvent, Requester, ShardEvent } from './events.ts'
import type { Group } from './group.ts'
import type { GroupConfig } from './group-config.ts'
import { GroupShard } from './group-shard.ts'
import type { ListedGroup } from './messages.ts'
import type { CommittedOffset } from './offsets/offset-store.ts'
import type { ShardState } from './shard-state.ts'
import { changeState } from './share/change-state.ts'
import type { StateJob } from './share/state-job.ts'
import type { TopicsView } from './topics-view.ts'

/** A timer that fires at least this late means that this process was blocked. */
const lateMsMin = 1_000
const graceMsMax = 5_000

export interface LedGroupsOptions extends LedShardOptions<GroupConfig> {
  /** The current topics of the cluster. */
  readonly topics: () => TopicsView
  readonly mayDescribe: (requester: Requester, topic: string) => boolean
  readonly matchPattern: MatchPattern
  readonly persister: Persister
  readonly memory: CoordinatorMemory
  readonly onLoaded?: (led: LedGroups) => void
}

export interface CommittedTopic {
  readonly groupId: string
  readonly topic: string
  readonly partitions: ReadonlyMap<number, CommittedOffset>
}

export class LedGroups extends LedShard<RequestEvent, ShardEvent, Effect, GroupConfig, GroupShard> {
  readonly #timers = new Map<string, { cancel(): void }>()
  /** Topics deleted while loading; their offsets are removed afterwards. */
  #deletedTopics: DeletedTopic[] = []
  readonly #topics: () => TopicsView
  readonly #mayDescribe: LedGroupsOptions['mayDescribe']
  readonly #matchPattern: MatchPattern
  readonly #persister: Persister
  readonly #memory: CoordinatorMemory
  readonly #onLoaded: LedGroupsOptions['onLoaded']

  constructor({
    topics,
    mayDescribe,
    matchPattern,
    persister,
    memory,
    onLoaded,
    ...options
  }: LedGroupsOptions) {
    super(options)
    this.#topics = topics
    this.#mayDescribe = mayDescribe
    this.#matchPattern = matchPattern
    this.#persister = persister
    this.#memory = memory
    this.#onLoaded = onLoaded
  }

  protected override newCore(): GroupShard {
    return new GroupShard()
  }

  protected override enterService(shard: GroupShard): void {
    super.enterService(shard)
    const topics = this.#deletedTopics
    this.#deletedTopics = []
    if (topics.length > 0) this.feed({ type: 'topicsDeleted', topics })
    this.#onLoaded?.(this)
  }

  removeTopics(topics: readonly DeletedTopic[]): void {
    if (this.core === undefined) this.#deletedTopics.push(...topics)
    else this.feed({ type: 'topicsDeleted', topics })
  }

  /** Undefined while loading. */
  get state(): ShardState | undefined {
    return this.core?.state
  }

  groups(): Iterable<Group> {
    return this.core?.state.groups.values() ?? []
  }

  *committed(): Generator<CommittedTopic> {
    for (const [groupId, offsets] of this.core?.state.offsets ?? []) {
      for (const [topic, partitions] of offsets.topics()) yield { groupId, topic, partitions }
    }
  }

  list(): ListedGroup[] {
    return this.core?.list() ?? []
  }

  protected override step(shard: GroupShard, event: ShardEvent): Effect[] {
    const { config } = this.options
    return shard.step(event, {
      now: this.now(),
      config: config(),
      topics: this.#topics(),
      memory: this.#memory.members,
      offsetMemory: this.#memory.offsets,
    })
  }

  protected override subjectOf({ groupId }: RequestEvent): string | null {
    // The end of a transaction has no group id.
    return groupId === '' ? null : groupId
  }

  protected override abandoned({ groupId }: RequestEvent, token: number): ShardEvent {
    return { type: 'abandoned', groupId, token }
  }

  protected override execute(effect: Effect): void {
    switch (effect.type) {
      case 'schedule':
        this.#schedule(effect.groupId, effect.atMs)
        return
      case 'cancel':
        this.#timers.get(effect.groupId)?.cancel()
        this.#timers.delete(effect.groupId)
        return
      case 'retract':
        this.queue.retract(effect.writeIds, effect.error)
        return
      case 'changeState':
        void this.#changeState(effect.job)
        return
      case 'resolveRegexes':
        void this.#resolveRegexes(effect)
        return
    }
  }

  async #changeState(job: StateJob): Promise<void> {
    const failures = await changeState(this.#persister, job, (error) => {
      if (!this.isClosed) this.options.onFault(this.options.partition, error)
    })
    // After a reload the waiting request is gone, and the records show which changes to retry.
    this.feed({ type: 'stateChanged', job, failures })
  }

  /** Runs separately from requests, some topics at a time. */
  async #resolveRegexes(effect: Effect & { type: 'resolveRegexes' }): Promise<void> {
    const { groupId, regexes, requester } = effect
    const view = this.#topics()
    let matches: ReadonlyMap<string, ReadonlySet<string>> = new Map()
    try {
      matches = await matchRegexes(regexes, view, {
        match: this.#matchPattern,
        maySee: (topic) => this.#mayDescribe(requester, topic),
        isGivenUp: () => this.isClosed,
      })
    } catch (error) {
      // Errors of a closed partition are ignored: its requests were already answered.
      if (!this.isClosed) this.options.onFault(this.options.partition, error)
    }
    this.feed({ type: 'regexesResolved', groupId, matches, version: view.version })
  }

  #schedule(groupId: string, atMs: number): void {
    this.#timers.get(groupId)?.cancel()
    const { clock, timers } = this.options
    const delayMs = Math.max(0, Math.ceil(atMs - clock.monotonicMs()))
    const dueMs = clock.monotonicMs() + delayMs
    const timer = timers.schedule(delayMs, () => {
      this.#timers.delete(groupId)
      // This process was blocked, so heartbeats may be waiting in the sockets, which are read after
      // the timers: give the members more time.
      const lateMs = clock.monotonicMs() - dueMs
      if (lateMs < lateMsMin) this.feed({ type: 'timeout', groupId })
      else this.#schedule(groupId, clock.monotonicMs() + Math.min(lateMs, graceMsMax))
    })
    this.#timers.set(groupId, timer)
  }

  protected override onDropped(): void {
    for (const timer of this.#timers.values()) timer.cancel()
    this.#timers.clear()
  }
}

/**
 * Matches each pattern of a group's members (KIP-848) against all topics that `maySee` allows; an
 * invalid pattern matches nothing.
 */
async function matchRegexes(
  regexes: readonly string[],
  topics: TopicsView,
  whose: {
    readonly match: MatchPattern
    readonly maySee: (topic: string) => boolean
    readonly isGivenUp: () => boolean
  },
): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const names = [...topics.names()]
  const matches = new Map<string, ReadonlySet<string>>()
  for (const regex of regexes) {
    if (whose.isGivenUp()) break
    const seen = new Set<string>()
    const { texts } = await whose.match(regex, names)
    await mapInTimeSlices(texts, (topic) => whose.maySee(topic) && seen.add(topic))
    matches.set(regex, seen)
  }
  return matches
}
