// Decides whether a topic in which records wait may change. With more partitions, clients would
// send the replacement, cancel or decision for a waiting record to another partition, where it
// would be acknowledged and do nothing. Without its config, nothing would deliver the records.

import type { ConfigOverrides, TopicImage } from '@samsa/controller/image'
import type { Outcome } from '@samsa/controller/requests'
import type { Timers } from '../../runtime/clock.ts'

/** All records that wait, or those whose name a later record must find by its key (names.ts). */
export type Counted = 'all' | 'named'

export interface TopicChangeOptions {
  /** In all partitions. Rejects if a leader does not answer. */
  readonly countWaiting: (topic: TopicImage, which: Counted) => Promise<number>
  readonly timers: Timers
}

export interface TopicChange {
  readonly hinderedBy: Counted
  /** Follows the topic's name. */
  readonly refused: string
  why(topic: string, count: number): string
}

export const growth: TopicChange = {
  hinderedBy: 'named',
  refused: "can't get more partitions",
  why: (name, count) =>
    `while records with x-delay-id or x-half-id wait in it (${count}): their cancels and ` +
    `decisions would go to other partitions. Wait until \`samsa topic held ${name}\` shows none, ` +
    'or send new ones to a larger topic with delivery.target',
}

export const endOfHolding: TopicChange = {
  hinderedBy: 'all',
  refused: "can't lose queue.enable, or get or lose delivery.target,",
  why: (name, count) =>
    `while delayed or undecided records wait in it (${count}): they would never be delivered. ` +
    `Stop new ones, as queue.enable=false does, and wait until \`samsa topic held ${name}\` ` +
    'shows none. `samsa topic trim` deletes them',
}

/** Where a topic with these configs delivers its waiting records; null if none can wait. */
export function holdingOf(overrides: ConfigOverrides): 'to itself' | 'to its target' | null {
  if ((overrides.get('delivery.target') ?? '') !== '') return 'to its target'
  // It counts even if set to false: records that are already waiting must still be delivered.
  return overrides.has('queue.enable') ? 'to itself' : null
}

/** Enough for the leaders of a new topic to start, or for an election. */
const attemptsMax = 6
const retryMs = 500

/** Null if the topic may change. `current` gives the topic as it is now. */
export async function changeRefusal(
  current: () => TopicImage | undefined,
  change: TopicChange,
  { countWaiting, timers }: TopicChangeOptions,
): Promise<Outcome | null> {
  for (let attempt = 1; ; attempt++) {
    const topic = current()
    if (topic === undefined) return null
    const refused = `${topic.name} ${change.refused}`
    try {
      const count = await countWaiting(topic, change.hinderedBy)
      if (count === 0) return null
      return { error: 'POLICY_VIOLATION', message: `${refused} ${change.why(topic.name, count)}` }
    } catch (error) {
      if (attempt === attemptsMax) {
        const message =
          `${refused} until all its leaders, with this release, tell whether records wait in ` +
          `it: ${String(error)}`
        return { error: 'LEADER_NOT_AVAILABLE', message }
      }
    }
    await new Promise<void>((resolve) => {
      timers.schedule(retryMs, resolve)
    })
  }
}
