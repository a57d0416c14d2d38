// Turns expired messages into dead letters though no worker fetches. The coordinator of a group
// knows its partitions, and asks their leaders. A timer runs only while a group wants such letters.

import type { Logger } from '@samsa/base/logger'
import { shareVersion } from '@samsa/controller/features'
import { configKey, type MetadataImage } from '@samsa/controller/image'
import type { TopicConfig } from '../../config/topic-configs.ts'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import type { ControllerClient } from '../../peer/controller-client.ts'
import type { Timers } from '../../runtime/clock.ts'
import { expiryCheckEveryMs } from '../share-partition/limits.ts'
import type { SharePartitions } from '../share-partition/share-partitions.ts'
import { brokerCaller } from './queue-groups.ts'
import type { SettleShares } from './settle.ts'

interface Services {
  metadata(): MetadataImage
  topicConfig(topic: string): TopicConfig
  readonly groups: Pick<GroupCoordinator, 'shareState'>
  readonly sharePartitions: Pick<SharePartitions, 'settingsOf'>
  readonly settleShares: SettleShares
  readonly timers: Timers
}

export interface ExpiryOptions {
  readonly client: Pick<ControllerClient, 'subscribe'>
  readonly logger: Logger
}

const groupPrefix = configKey('group', '')

/** Returns a function that stops it. */
export function expireInBackground(services: Services, { client, logger }: ExpiryOptions) {
  const stop = new AbortController()
  const { signal } = stop
  const groups = new Set<string>()
  /** Set from the start of a pause to the end of the check that follows it. */
  let timer: { cancel(): void } | null = null
  const check = async () => {
    for (const groupId of groups) {
      if (signal.aborted || (services.metadata().features.get(shareVersion.name) ?? 0) < 1) break
      await expire(groupId, services, signal).catch((error: unknown) => {
        logger.warn({ groupId, error }, 'the expired messages of a share group were not checked')
      })
    }
    timer = null
    plan()
  }
  const plan = () => {
    if (timer !== null || groups.size === 0 || signal.aborted) return
    timer = services.timers.schedule(expiryCheckEveryMs, () => void check())
  }
  const update = ({ configs }: MetadataImage, keys: Iterable<string>) => {
    for (const key of keys) {
      if (!key.startsWith(groupPrefix)) continue
      const groupId = key.slice(groupPrefix.length)
      if (configs.get(key)?.has('errors.deadletterqueue.expired.enable')) groups.add(groupId)
      else groups.delete(groupId)
    }
    plan()
  }
  const unsubscribe = client.subscribe((image, { changedConfigs }) => update(image, changedConfigs))
  update(services.metadata(), services.metadata().configs.keys())
  return async () => {
    stop.abort()
    unsubscribe()
    timer?.cancel()
  }
}

async function expire(groupId: string, services: Services, signal: AbortSignal): Promise<void> {
  if (services.sharePartitions.settingsOf(groupId).deadLetters?.takesExpired !== true) return
  const state = await services.groups.shareState(groupId, brokerCaller(signal))
  // Another broker coordinates the group, or it does not exist.
  if (typeof state === 'string') return
  for (const [topicId, { partitions }] of state) {
    const topic = services.metadata().topicsById.get(topicId)
    if (signal.aborted || topic === undefined) continue
    if (!services.topicConfig(topic.name).queue.isEnabled) continue
    await services.settleShares(groupId, topic, [...partitions])
  }
}
