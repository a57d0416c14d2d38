// The throttle of replicas that move by themselves, as changes of Kafka's configs. Pure. Only the
// receiving side is throttled, while commands and the operator always throttle both. By that any
// broker recognizes such a throttle, and removes it even if the broker that set it is gone.

import {
  type ConfigOverrides,
  configKey,
  configOverrides,
  type MetadataImage,
} from '@samsa/controller/image'
import type { IncrementalAlterConfigs } from '@samsa/controller/requests'
import type { BalanceConfig } from './config.ts'

type Change = IncrementalAlterConfigs['resources'][number]

const rate = 'follower.replication.throttled.rate'
const replicas = 'follower.replication.throttled.replicas'
const leaderRate = 'leader.replication.throttled.rate'
const leaderReplicas = 'leader.replication.throttled.replicas'

/** Whether a broker or a topic has a throttle, which a move must not overwrite. */
export function isThrottled(configs: ConfigOverrides): boolean {
  return [rate, replicas, leaderRate, leaderReplicas].some((name) => configs.get(name))
}

export function throttlesFor(
  brokerId: number,
  partitions: readonly { readonly topic: string; readonly index: number }[],
  bytesPerSecond: number,
): Change[] {
  const topics = Array.from(
    Map.groupBy(partitions, ({ topic }) => topic),
    ([topic, ofTopic]) => {
      const list = ofTopic.map(({ index }) => `${index}:${brokerId}`).join()
      return change({ type: 'topic', name: topic }, replicas, list)
    },
  )
  return [change({ type: 'broker', name: String(brokerId) }, rate, `${bytesPerSecond}`), ...topics]
}

/**
 * The changes that remove all that `throttlesFor` has set. An administrator may throttle only the
 * receiving side, too: where replicas do not move by themselves, the rate must be ours as well.
 */
export function ownThrottles(
  image: MetadataImage,
  { mode, throttleBytesPerSecond }: Pick<BalanceConfig, 'mode' | 'throttleBytesPerSecond'>,
): Change[] {
  return [...image.brokers.keys()].flatMap((id) => {
    const broker = { type: 'broker', name: String(id) } as const
    const configs = configOverrides(image, 'broker', broker.name)
    if (!configs.has(rate) || configs.has(leaderRate)) return []
    const isOwnRate = configs.get(rate) === `${throttleBytesPerSecond}`
    if (mode !== 'replicas' && !isOwnRate) return []
    const prefix = configKey('topic', '')
    const throttled = [...image.configs].filter(([, ofTopic]) => ofTopic.get(replicas))
    const own = throttled.filter(([, ofTopic]) => {
      const entries = ofTopic.get(replicas)?.split(',') ?? []
      return !ofTopic.has(leaderReplicas) && entries.every((one) => one.endsWith(`:${id}`))
    })
    // The topics were deleted during the move.
    const isLeftOver = throttled.length === 0 && isOwnRate
    if (own.length === 0 && !isLeftOver) return []
    const topics = own.map(([key]) => ({ type: 'topic', name: key.slice(prefix.length) }) as const)
    return [change(broker, rate, null), ...topics.map((topic) => change(topic, replicas, null))]
  })
}

function change(resource: Omit<Change, 'changes'>, name: string, value: string | null): Change {
  return { ...resource, changes: [{ name, operation: value === null ? 'delete' : 'set', value }] }
}
