// A mirror's work on this broker for one set of its settings: fetching, and the rounds in which all
// else follows. Each broker does the groups that it coordinates; the one with the lowest id also
// does topics, definitions, configs and rights.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { MirrorImage } from '@samsa/controller/image'
import { copiedUsersMax } from '@samsa/controller/limits'
import type { SourceTopic } from '@samsa/controller/requests'
import { mqttRetainedTopic } from '@samsa/controller/topic-names'
import { latestTimestamp, listOffsets } from '@samsa/kafka-client/records/offsets'
import { pauseQuietly } from '@samsa/kafka-client/retry'
import type { MirrorReport } from '@samsa/proto/kafka/mirrors'
import type { MirrorContext } from './context.ts'
import { Fetcher } from './fetcher.ts'
import { FollowedDefinitions } from './followed-definitions.ts'
import { followUsers } from './followed-users.ts'
import { GroupOffsets, type OffsetsRound } from './group-offsets.ts'
import { roundMs } from './limits.ts'
import type { MirroredPartition } from './mirrored-partition.ts'
import { reasonOf, Source } from './source.ts'
import { readGroupConfigs } from './source-configs.ts'
import { type Extras, type ExtrasRead, SourceExtras } from './source-extras.ts'
import { isUpToDate, readTopics, whyHeld } from './source-metadata.ts'
import { readRights, readUpstream } from './source-rights.ts'
import {
  copiedUsers,
  PasswordMarks,
  type SourceUsers,
  usersLeftOut,
  withoutPassword,
} from './source-users.ts'

export type Round = OffsetsRound &
  Pick<MirrorReport, 'usersWithoutPassword' | 'rightsFrom' | 'onlyHere' | 'tails'>

export function emptyRound(): Round {
  return {
    problems: [],
    leftOut: [],
    usersWithoutPassword: [],
    groupPartitions: [],
    unsettled: [],
    rightsFrom: [],
    onlyHere: [],
    tails: [],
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
  readonly #extras: SourceExtras
  readonly #definitions: FollowedDefinitions
  readonly #marks = new PasswordMarks()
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
    this.#extras = new SourceExtras(this.#source, context)
    this.#definitions = new FollowedDefinitions(mirror.name, context)
    const fetcher = new Fetcher({
      source: this.#source,
      bytesPerSecond: mirror.bytesPerSecond,
      partitions,
      topicOf: (topic) => context.metadata().mirrorTopics.get(topic),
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
        let marks: readonly string[] | null = null
        await attempt('topics', async () => {
          // First, so that the topic of each queue is among those that follow.
          const read = await this.#extras.read()
          round.leftOut.push(...read.leftOut)
          marks = read.extras?.passwordMarks ?? null
          holding = await this.#followTopics(round, read)
          await attempt('definitions', () => this.#followDefinitions(round, read.extras))
          await attempt('configs', () => this.#followConfigs(round, read.extras))
        })
        await attempt('rights', async () => {
          const names = this.#mirror.followsRights ? await this.#followRights(round, marks) : null
          const here = await this.#marks.of(this.#context.metadata())
          round.leftOut.unshift(...usersLeftOut({ names, marks }, here))
        })
      }
      await attempt('groups', async () => {
        const { problems, leftOut, ...rest } = await this.#offsets.round({ requireStable: isExact })
        Object.assign(round, rest, { problems: round.problems.concat(problems) })
        round.leftOut.unshift(...leftOut)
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
      this.#context.logger.warn({ mirror: this.#mirror.name, problem }, 'a mirror has a problem')
    }
    this.#last = round
    return round
  }

  #isFirstBroker(): boolean {
    const live = [...this.#context.metadata().brokers.values()].filter(({ fenced }) => !fenced)
    return live.every(({ id }) => id >= this.#context.nodeId)
  }

  /** Returns the topics whose held records this cluster would not deliver. */
  async #followTopics(round: Round, read: ExtrasRead): Promise<string[]> {
    const settings = { ...this.#mirror, ...read }
    const found = await readTopics(this.#source, settings, this.#context)
    const outdated = (topics: readonly SourceTopic[]) =>
      topics.filter((topic) => !isUpToDate(topic, this.#context.metadata()))
    let refused: string[] = []
    // Again while that helps: a topic is refused until the topic that it delivers to exists.
    for (let left = outdated(found.topics), before = Infinity; left.length < before;) {
      before = left.length
      refused = await this.#send(left)
      left = refused.length === 0 ? [] : outdated(left)
    }
    round.leftOut = round.leftOut.concat(found.leftOut)
    round.problems = round.problems.concat(found.problems, refused)
    return found.holding
  }

  async #send(all: readonly SourceTopic[]): Promise<string[]> {
    const refused: string[] = []
    for (let from = 0; from < all.length; from += topicsPerRequest) {
      const request = {
        mirror: this.#mirror.name,
        topics: all.slice(from, from + topicsPerRequest),
      }
      refused.push(...(await this.#context.controller.followTopics(request)))
    }
    return refused
  }

  async #followDefinitions(round: Round, extras: Extras | null): Promise<void> {
    if (extras === null) return
    const { leftOut, problems } = await this.#definitions.follow(extras)
    round.leftOut = round.leftOut.concat(leftOut)
    round.problems = round.problems.concat(problems)
  }

  async #followConfigs(round: Round, extras: Extras | null): Promise<void> {
    const { controller } = this.#context
    const mirror = this.#mirror.name
    const skipped = extras?.followedGroups ?? []
    const { groups, leftOut } = await readGroupConfigs(
      this.#source,
      skipped,
      this.#context.config(),
    )
    const retained = this.#context.metadata().mirrorTopics.get(mqttRetainedTopic)
    const hasMqtt = retained?.mirror === mirror && retained.state !== 'promoted'
    const mqttRules = hasMqtt ? (extras?.mqttRules ?? null) : null
    const refused = groups ? await controller.followConfigs({ mirror, groups, mqttRules }) : []
    round.leftOut = round.leftOut.concat(leftOut, refused)
  }

  async #findHeld(topics: readonly string[], round: Round): Promise<void> {
    for (const topic of topics) {
      const reason = await whyHeld(this.#source, topic)
      if (reason !== null) round.unsettled.push({ reason, topics: [topic] })
    }
  }

  /** Returns the names of the source's users. */
  async #followRights(round: Round, marks: SourceUsers['marks']): Promise<SourceUsers['names']> {
    const image = this.#context.metadata()
    const { clusterIds, circle } = await readUpstream(this.#source, image)
    round.rightsFrom = clusterIds
    if (circle !== null) throw new Error(circle)
    const { users, leftOut, ...rights } = await readRights(this.#source, this.#context, {
      mirror: this.#mirror,
    })
    round.usersWithoutPassword = withoutPassword(users ?? [], image)
    const mirror = this.#mirror.name
    const [here, known] = [await this.#marks.of(image), image.mirrors.get(mirror)?.userMarks ?? []]
    const { newMarks, ...copies } = copiedUsers({ names: users, marks }, { here, known, image })
    const userMarks = newMarks.slice(0, copiedUsersMax - known.length)
    const refused = await this.#context.controller.followRights({ mirror, ...rights, userMarks })
    round.leftOut = [...leftOut, ...round.leftOut, ...refused]
    round.problems.push(...(await followUsers(copies, mirror, this.#context)))
    return users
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
    const { controller, logger } = this.#context
    const mirror = this.#mirror.name
    const reason = `partition ${leading.index}: ${why}`
    logger.error({ mirror, topic, reason }, 'a topic is not mirrored any more')
    controller
      .setMirrorState({ mirror, topicIds: [leading.topicId], state: 'stopped', reason })
      // The next fetch finds the same.
      .catch((error: unknown) => logger.warn({ mirror, topic, error }, 'the stop was not recorded'))
  }
}
