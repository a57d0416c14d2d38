// Decides whether a topic that holds records may get more partitions. Clients would send the
// replacement, cancel or decision for a waiting record to another partition then, where it would be
// acknowledged and do nothing.

import type { TopicImage } from '@samsa/controller/image'
import type { Outcome } from '@samsa/controller/requests'
import type { Timers } from '../../runtime/clock.ts'

export interface GrowthOptions {
  /** The records that wait under a name in all partitions. Rejects if a leader does not answer. */
  readonly countNamed: (topic: TopicImage) => Promise<number>
  readonly timers: Timers
}

/** Enough for the leaders of a new topic to start, or for an election. */
const attemptsMax = 6
const retryMs = 500

/** Null if the topic may grow. `current` gives the topic as it is now. */
export async function growthRefusal(
  current: () => TopicImage | undefined,
  { countNamed, timers }: GrowthOptions,
): Promise<Outcome | null> {
  for (let attempt = 1; ; attempt++) {
    const topic = current()
    if (topic === undefined) return null
    try {
      const named = await countNamed(topic)
      return named === 0 ? null : { error: 'POLICY_VIOLATION', message: waitingText(topic, named) }
    } catch (error) {
      if (attempt === attemptsMax) {
        const message =
          `${topic.name} can't get more partitions until all its leaders, with this release, ` +
          `tell whether named records wait in it: ${String(error)}`
        return { error: 'LEADER_NOT_AVAILABLE', message }
      }
    }
    await new Promise<void>((resolve) => {
      timers.schedule(retryMs, resolve)
    })
  }
}

function waitingText({ name }: TopicImage, named: number): string {
  return (
    `${name} can't get more partitions while records with x-delay-id or x-half-id wait in it ` +
    `(${named}): their cancels and decisions would go to other partitions. Wait until ` +
    `\`samsa topic held ${name}\` shows none, or send new ones to a larger topic with delivery.target`
  )
}
