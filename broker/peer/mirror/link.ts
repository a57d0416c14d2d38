// A mirror's work on this broker for one set of its settings: fetching, and the rounds in which all
// else follows. Each broker does the groups that it coordinates; the one with the lowest id also
// does topics and rights.

import type { MirrorImage } from '@samsa/controller/image'
import { latestTimestamp, listOffsets } from '@samsa/kafka-client/offsets'
import { pauseQuietly } from '@samsa/kafka-client/retry'
import type { MirrorReport } from '@samsa/proto/kafka/mirrors'
import { SerialTasks } from '@samsa/proto/limited-tasks'
import type { MirrorContext } from './context.ts'
import { Fetcher } from './fetcher.ts'
import { GroupOffsets, type OffsetsRound } from './group-offsets.ts'
import { roundMs } from './limits.ts'
import type { MirroredPartition } from './mirrored-partition.ts'
import { reasonOf, Source } from './source.ts'
import { isUpToDate, readTopics, whyHeld } from './source-metadata.ts'
import { readRights, readUpstream, withoutPassword } from './source-rights.ts'

export type Round = OffsetsRound &
  Pick<MirrorReport, 'leftOut' | 'usersWithoutPassword' | 'rightsFrom'>

export function emptyRound(): Round {
  return {
    problems: [],
    leftOut: [],
    usersWithoutPassword: [],
    groupPartitions: [],
    unsettled: [],
    rightsFrom: [],
  }
}

/** Keeps a request to the controller within its limit of records. */
const topicsPerRequest = 50

export class Link {
  readonly #mirror: MirrorImage
  readonly #context: MirrorContext
  readonly #partitions: () => readonly MirroredPartition[]
  readonly #source: Source
  readonly #offsets: GroupOffsets
  readonly #rounds = new SerialTasks()
  #last: Round = { ...emptyRound(), problems: ['the source has not been asked yet'] }
  /** The round that has been asked for, and has not begun. */
  #next: Promise<Round> | null = null

  /** `partitions` are those that this broker leads, and that are not stopped or promoted. */
  constructor(
    mirror: MirrorImage,
    context: MirrorContext,
    partitions: () => readonly MirroredPartition[],
  ) {
    this.#mirror = mirror
    this.#context = context
    this.#partitions = partitions
    this.#source = new Source(mirror, mirror.sourceClusterId)
    this.#offsets = new GroupOffsets(mirror.name, this.#source, context)
    const fetcher = new Fetcher({
      source: this.#source,
      bytesPerSecond: mirror.bytesPerSecond,
      partitions,
      sourceTopicId: (topic) => context.metadata().mirrorTopics.get(topic)?.sourceTopicId ?? '',
      onDiverged: (partition, reason) => this.#stop(partition, reason),
      onBytes: (count) => context.onBytes(mirror.name, count),
      clock: context.clock,
    })
    // Neither rejects; both end with `close`.
    void Promise.all([fetcher.run(), this.#repeat()])
  }

  get lastRound(): Round {
    return this.#last
  }

  hasSettingsOf(other: MirrorImage): boolean {
    const fields = [
      'source',
      'sourceClusterId',
      'pattern',
      'bytesPerSecond',
      'followsRights',
    ] as const
    const own = this.#mirror
    return fields.every((field) => own[field] === other[field]) && own.access.equals(other.access)
  }

  /** A round that begins after this call, and also asks where the source's partitions end. */
  sync(): Promise<Round> {
    this.#next ??= this.#rounds.run(() => {
      this.#next = null
      return this.#round({ isExact: true })
    })
    return this.#next
  }

  close(): void {
    this.#source.close()
  }

  async #repeat(): Promise<void> {
    const { signal } = this.#source
    while (!signal.aborted) {
      await this.#rounds.run(() => this.#round({ isExact: false }))
      await pauseQuietly(roundMs, signal)
    }
  }

  async #round({ isExact }: { readonly isExact: boolean }): Promise<Round> {
    const round = emptyRound()
    const attempt = (what: string, work: () => Promise<unknown>) =>
      work().catch((error: unknown) => round.problems.push(`${what}: ${reasonOf(error)}`))
    await attempt('the source', () => this.#source.topics([]))
    if (round.problems.length === 0) {
      let holding: readonly string[] = []
      if (this.#isFirstBroker()) {
        await attempt('topics', async () => {
          holding = await this.#followTopics(round)
        })
        if (this.#mirror.followsRights) await attempt('rights', () => this.#followRights(round))
      }
      await attempt('groups', async () => {
        const { problems, ...rest } = await this.#offsets.round({ requireStable: isExact })
        Object.assign(round, rest, { problems: round.problems.concat(problems) })
      })
      await attempt('delayed records', () => this.#findHeld(holding, round))
      if (isExact) await attempt('the ends of the source', () => this.#findEnds())
    }
    const [problem] = round.problems
    if (
      problem !== undefined &&
      problem !== this.#last.problems[0] &&
      !this.#source.signal.aborted
    ) {
      this.#context.events.warn({ mirror: this.#mirror.name, problem }, 'a mirror has a problem')
    }
    this.#last = round
    return round
  }

  #isFirstBroker(): boolean {
    const live = [...this.#context.metadata().brokers.values()].filter(({ fenced }) => !fenced)
    return live.every(({ id }) => id >= this.#context.nodeId)
  }

  /** Returns the topics that may hold records back. */
  async #followTopics(round: Round): Promise<string[]> {
    const { topics, holding, leftOut, problems } = await readTopics(
      this.#source,
      this.#mirror,
      this.#context,
    )
    round.leftOut = round.leftOut.concat(leftOut)
    round.problems = round.problems.concat(problems)
    const changed = topics.filter((topic) => !isUpToDate(topic, this.#context.metadata()))
    for (let from = 0; from < changed.length; from += topicsPerRequest) {
      const request = {
        mirror: this.#mirror.name,
        topics: changed.slice(from, from + topicsPerRequest),
      }
      round.problems.push(...(await this.#context.controller.followTopics(request)))
    }
    return holding
  }

  async #findHeld(topics: readonly string[], round: Round): Promise<void> {
    for (const topic of topics) {
      const reason = await whyHeld(this.#source, topic)
      if (reason !== null) round.unsettled.push({ reason, topics: [topic] })
    }
  }

  async #followRights(round: Round): Promise<void> {
    const image = this.#context.metadata()
    const { clusterIds, circle } = await readUpstream(this.#source, image)
    round.rightsFrom = clusterIds
    if (circle !== null) throw new Error(circle)
    const { users, leftOut, ...rights } = await readRights(this.#source)
    round.usersWithoutPassword = withoutPassword(users, image)
    const refused = await this.#context.controller.followRights({
      mirror: this.#mirror.name,
      ...rights,
    })
    round.leftOut = [...leftOut, ...round.leftOut, ...refused]
  }

  async #findEnds(): Promise<void> {
    const all = this.#partitions()
    const topics = await this.#source.topics([...new Set(all.map(({ topic }) => topic))])
    const names = new Set(topics.map(({ name }) => name))
    // A topic that the source has deleted must not keep the others from being promoted.
    const present = all.filter(({ topic }) => names.has(topic))
    const queries = present.map(({ topic, leading }) => ({
      topic,
      partition: leading.index,
      timestamp: latestTimestamp,
    }))
    const found = await listOffsets(this.#source.cluster, queries)
    for (const partition of all) partition.sourceEndsAt(-1)
    for (const [index, { offset }] of found.entries()) present[index]?.sourceEndsAt(offset)
  }

  #stop({ topic, leading }: MirroredPartition, why: string): void {
    const { controller, events } = this.#context
    const mirror = this.#mirror.name
    const reason = `partition ${leading.index}: ${why}`
    events.error({ mirror, topic, reason }, 'a topic is not mirrored any more')
    controller
      .setMirrorState({ mirror, topicIds: [leading.topicId], state: 'stopped', reason })
      // The next fetch finds the same.
      .catch((error: unknown) => events.warn({ mirror, topic, error }, 'the stop was not recorded'))
  }
}
