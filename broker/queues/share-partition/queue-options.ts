// Lays the rules of a queue over the configs of its group and its topic.

import { recordLocksHardMax, type ShareGroupSettings } from '../../config/share-groups.ts'
import { QueueLetters } from './dead-letters/queue-letters.ts'
import type { QueueRules, QueueUser } from './dispatch-types.ts'
import type { SharePartitionOptions } from './share-partition.ts'

const routed = { topic: '', copiesRecords: true, takesExpired: true, archivesOnFailure: false }

export function withQueueRules(
  options: SharePartitionOptions,
  user: QueueUser,
): SharePartitionOptions {
  /** Cached, because each read asks several times. */
  const overlay = <T>(base: () => T, change: (base: T, rules: QueueRules) => T) => {
    let last: { given: T; rules: QueueRules; result: T } | null = null
    return () => {
      const [provided, rules] = [base(), user.settings()]
      if (last === null || last.given !== provided || last.rules !== rules) {
        last = { given: provided, rules, result: change(provided, rules) }
      }
      return last.result
    }
  }
  return {
    ...options,
    isQueue: () => true,
    letterWriter: (provided, deliveries) => new QueueLetters(provided, deliveries, user),
    settings: overlay(options.settings, groupSettings),
    queue: overlay(options.queue, (queue, { ttlMs, earlierTtl }) => {
      const topicTtlMs = queue.isEnabled ? queue.ttlMs : Infinity
      return {
        ...queue,
        isEnabled: true,
        ttlMs: Math.min(ttlMs, topicTtlMs),
        earlierTtl: earlierTtl && { ...earlierTtl, ttlMs: Math.min(earlierTtl.ttlMs, topicTtlMs) },
      }
    }),
  }
}

function groupSettings(settings: ShareGroupSettings, rules: QueueRules): ShareGroupSettings {
  return {
    ...settings,
    deliveryCountLimit: rules.deliveryLimit,
    recordLocksMax: recordLocksHardMax,
    isReadCommitted: true,
    deadLetters: rules.hasDeadLetters ? routed : null,
    hasPriorities: (rules.highPriorityFrom ?? rules.priorityMax) > 0 && !settings.isOrdered,
    highPriorityFrom: rules.highPriorityFrom,
    strictPriorityMax: rules.priorityMax,
    marksDeliveries: true,
    hasLargeWindow: true,
  }
}
