// The mirrors on this broker. Owns their links and the partitions that they write, and keeps both
// equal to the metadata. Loaded only once the cluster has a mirror.

import { isFollowing, type MirrorImage, type MirrorTopic } from '@samsa/controller/image'
import { topicsOfMirror } from '@samsa/controller/mirrors/changes'
import type { MirrorReport } from '@samsa/proto/kafka/mirrors'
import type { Leading } from '../../partition/replica/leading.ts'
import type { MirrorContext } from './context.ts'
import { remarksMax } from './limits.ts'
import { emptyRound, Link, type Round } from './link.ts'
import { MirroredPartition } from './mirrored-partition.ts'

export class Mirrors {
  readonly #context: MirrorContext
  readonly #links = new Map<string, Link>()
  readonly #partitions = new WeakMap<Leading, MirroredPartition>()
  #isClosed = false

  constructor(context: MirrorContext) {
    this.#context = context
  }

  /** Call after changes of the metadata. */
  update(): void {
    const { mirrors } = this.#context.metadata()
    for (const [name, link] of this.#links) {
      const mirror = mirrors.get(name)
      if (!this.#isClosed && isFollowing(mirror) && link.hasSettingsOf(mirror)) continue
      link.close()
      this.#links.delete(name)
    }
    for (const mirror of mirrors.values()) {
      if (this.#isClosed || !isFollowing(mirror) || this.#links.has(mirror.name)) continue
      const partitions = () => this.#ledIn(mirror.name, ['mirroring', 'paused'])
      this.#links.set(mirror.name, new Link(mirror, this.#context, partitions))
    }
  }

  close(): void {
    this.#isClosed = true
    this.update()
  }

  reports(): MirrorReport[] {
    return [...this.#context.metadata().mirrors.values()].map((mirror) =>
      this.#report(mirror, this.#links.get(mirror.name)?.lastRound),
    )
  }

  async sync(mirror: MirrorImage): Promise<MirrorReport> {
    return this.#report(mirror, await this.#links.get(mirror.name)?.sync())
  }

  /** Ends the open transactions of the topics in the state `aborting`. Does not need the source. */
  async abort(mirror: MirrorImage): Promise<MirrorReport> {
    await Promise.all(this.#ledIn(mirror.name, ['aborting']).map((one) => one.abortOpen()))
    return this.#report(mirror)
  }

  #ledIn(mirror: string, states: readonly MirrorTopic['state'][]): MirroredPartition[] {
    const topics = topicsOfMirror(this.#context.metadata(), mirror)
    return topics
      .filter(({ state }) => states.includes(state))
      .flatMap(({ name }) => this.#led(name))
  }

  #led(name: string): MirroredPartition[] {
    const { replicas, clock } = this.#context
    const topic = this.#context.metadata().topicsByName.get(name)
    return (topic?.partitions ?? []).flatMap(({ index }) => {
      const replica = replicas.find(topic?.id ?? '', index)
      const leading = replica?.leading
      if (!leading) return []
      const current = () =>
        replica.leading === leading ? this.#context.metadata().mirrorTopics.get(name) : undefined
      const partition =
        this.#partitions.get(leading) ??
        new MirroredPartition({ leading, topic: current, nowMs: clock.nowMs })
      this.#partitions.set(leading, partition)
      return [partition]
    })
  }

  #report(mirror: MirrorImage, round: Round = emptyRound()): MirrorReport {
    const image = this.#context.metadata()
    const topics = topicsOfMirror(image, mirror.name).map(({ name, state, reason }) => ({
      name,
      state,
      reason,
      partitionCount: image.topicsByName.get(name)?.partitions.length ?? 0,
      partitions: state === 'promoted' ? [] : this.#led(name).map((one) => one.report()),
    }))
    const rightsFrom = [...new Set([mirror.sourceClusterId, ...round.rightsFrom])]
    return reportOf(mirror, { ...round, rightsFrom }, topics)
  }
}

/** Field by field, so that the credentials are not among them. */
export function reportOf(
  mirror: Omit<MirrorReport, keyof Round | 'topics'>,
  round: Round,
  topics: MirrorReport['topics'],
): MirrorReport {
  const { name, source, pattern, bytesPerSecond, followsRights, isFinished } = mirror
  const remarks = {
    problems: some(round.problems),
    leftOut: some(round.leftOut),
    onlyHere: some(round.onlyHere),
  }
  return {
    name,
    source,
    pattern,
    bytesPerSecond,
    followsRights,
    isFinished,
    ...round,
    ...remarks,
    topics,
  }
}

function some(lines: string[]): string[] {
  const more = lines.length - remarksMax
  return more > 0 ? [...lines.slice(0, remarksMax), `and ${more} more`] : lines
}
