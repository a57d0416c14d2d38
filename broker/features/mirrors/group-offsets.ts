// Brings the source's positions of the groups that this broker coordinates: offsets, and the whole
// states of share groups. A position never passes the mirror's end. It goes back only while the
// group lives at the source: one that has moved here first keeps its progress.

import type { MetadataImage } from '@samsa/controller/image'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { ClientError } from '@samsa/kafka-client/client-error'
import { type GroupOffset, offsetsOfGroups } from '@samsa/kafka-client/groups/group-offsets'
import { type ListedGroup, listGroups, whyGroupsMayLack } from '@samsa/kafka-client/groups/groups'
import type { MirrorReport } from '@samsa/proto/kafka/mirrors'
import type { MirrorContext } from './context.ts'
import { LocalGroup } from './local-group.ts'
import { digestOf, loweredTo, nextPosition, type Position, positionOf } from './position.ts'
import { ifServed, reasonOf, type Source } from './source.ts'

export type OffsetsRound = Pick<
  MirrorReport,
  'groupPartitions' | 'unsettled' | 'problems' | 'leftOut'
>

type Ends = (topic: string) => Promise<ReadonlyMap<number, number | string>>

export const groupsUnlisted = 'the offsets of groups, which the source has no API to list'

const statesUntold =
  'what share groups have finished behind an unfinished record, which only a current Samsa tells'

const isShare = ({ type }: ListedGroup) => type.toLowerCase() === 'share'
const keyOf = ({ topic, partition }: GroupOffset) => `${topic} ${partition}`

export class GroupOffsets {
  readonly #mirror: string
  readonly #source: Source
  readonly #context: MirrorContext
  /** Digests of the source's positions when each group was last brought. */
  #seen = new Map<string, ReadonlyMap<string, string>>()

  constructor(mirror: string, source: Source, context: MirrorContext) {
    this.#mirror = mirror
    this.#source = source
    this.#context = context
  }

  /** With `requireStable`, a group that has offsets in an open transaction is unsettled. */
  async round({ requireStable }: { readonly requireStable: boolean }): Promise<OffsetsRound> {
    const { cluster } = this.#source
    await this.#context.createOffsetsTopic()
    const image = this.#context.metadata()
    const partitions = image.topicsByName.get(offsetsTopic)?.partitions ?? []
    const led = partitions.filter(({ leader }) => leader === this.#context.nodeId)
    const groupPartitions = led.map(({ index }) => index)
    const round: OffsetsRound = { groupPartitions, unsettled: [], problems: [], leftOut: [] }
    if (led.length === 0) return round

    const lack = await whyGroupsMayLack(cluster)
    if (lack !== null) throw new ClientError(lack)
    const groups = (await this.#listed(round.leftOut)).filter(({ groupId }) =>
      groupPartitions.includes(this.#context.groups.led.partitionFor(groupId)),
    )
    const found = await offsetsOfGroups(cluster, groups, { requireStable, withStates: true })
    const ends = this.#endsIn(image)
    for (const group of groups) {
      const offsets = found.get(group.groupId)?.filter(({ topic }) => this.#follows(topic))
      if (offsets?.length === 0) continue
      const isUntold = offsets?.some(({ offset, state }) => offset !== null && state === undefined)
      if (isUntold && isShare(group) && !round.leftOut.includes(statesUntold))
        round.leftOut.push(statesUntold)
      try {
        if (offsets === undefined) throw new ClientError('the source does not tell its offsets')
        const why = await this.#bring(group, offsets, ends)
        const topics = [...new Set(offsets.map(({ topic }) => topic))]
        if (why !== null) round.unsettled.push({ reason: `group ${group.groupId} ${why}`, topics })
      } catch (error) {
        round.problems.push(`group ${group.groupId}: ${reasonOf(error)}`)
      }
    }
    this.#seen = new Map([...this.#seen].filter(([groupId]) => found.has(groupId)))
    return round
  }

  /** The groups whose offsets the source can tell. */
  async #listed(leftOut: string[]): Promise<ListedGroup[]> {
    const { cluster } = this.#source
    const all = await ifServed(cluster, 'listGroups', () => listGroups(cluster))
    if (all === null) leftOut.push(groupsUnlisted)
    const others = (all ?? []).filter((group) => !isShare(group))
    if (all === null || (await cluster.serves('describeShareGroupOffsets'))) return all ?? []
    if (others.length < all.length)
      leftOut.push('the offsets of share groups, for which the source has no API')
    return others
  }

  #follows(topic: string): boolean {
    const { mirror, state } = this.#context.metadata().mirrorTopics.get(topic) ?? {}
    return mirror === this.#mirror && (state === 'mirroring' || state === 'paused')
  }

  /** Asks the leaders once for each topic. */
  #endsIn(image: MetadataImage): Ends {
    const requested = new Map<string, ReturnType<Ends>>()
    return async (name) => {
      const topic = image.topicsByName.get(name)
      if (topic === undefined) return new Map()
      const ends =
        requested.get(name) ?? this.#context.endOffsets(topic, [...topic.partitions.keys()])
      requested.set(name, ends)
      return ends
    }
  }

  /** Returns why these are not the group's last offsets; null if they are. */
  async #bring(
    group: ListedGroup,
    offsets: readonly GroupOffset[],
    ends: Ends,
  ): Promise<string | null> {
    const local = new LocalGroup(group, this.#context, this.#source.signal)
    const here = new Map((await local.positions()).map((one) => [keyOf(one), one]))
    const now = new Map(offsets.map((one) => [keyOf(one), digestOf(one)]))
    const seen = this.#seen.get(group.groupId)
    // Brokers before Kafka 2.6 tell no state.
    const isActive = !['', 'Empty', 'Dead'].includes(group.state)
    let why = isActive ? 'has members at the source: stop them' : null
    const mayGoBack = (key: string) => isActive || now.get(key) !== (seen?.get(key) ?? now.get(key))
    const ofOtherKind = here.size === 0 ? await local.otherKind().positions() : []
    if (ofOtherKind.length > 0) {
      // RocketMQ's groups change their kind with their consumers, at the source or here.
      const isCopy = ofOtherKind.every(({ topic }) => this.#follows(topic))
      if (!isCopy || !now.keys().some(mayGoBack)) {
        this.#seen.set(group.groupId, now)
        return "is of another kind here: delete it here to get the source's"
      }
      await local.otherKind().delete()
    }
    const moves: Position[] = []
    for (const one of offsets) {
      const end = (await ends(one.topic)).get(one.partition)
      if (one.offset === null || typeof end !== 'number') {
        why ??= `has no settled offset of ${one.topic}:${one.partition} yet`
        continue
      }
      const key = keyOf(one)
      const wanted = loweredTo(positionOf({ ...one, offset: one.offset }), end)
      const next = nextPosition(here.get(key), wanted, { mayGoBack: mayGoBack(key) })
      if (next !== null) moves.push(next)
    }
    const isMoved = await local.move(moves.filter(({ topic }) => this.#follows(topic)))
    if (!isMoved) return 'has members here, and other offsets at the source'
    this.#seen.set(group.groupId, now)
    return why
  }
}
