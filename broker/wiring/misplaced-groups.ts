// Connects the handover of misplaced groups to this broker's coordinator and to other brokers.

import { isPlacedAsKafka } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { offsetsTopic } from '@samsa/controller/topic-names'
import type { Logger } from '@samsa/proto/logger'
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts'
import { Handover } from '../coordinator/group/misplaced/handover.ts'
import type { BrokerCalls } from '../peer/broker-calls.ts'
import { systemTimers } from '../runtime/system-time.ts'

export interface MisplacedGroupsOptions {
  readonly image: () => MetadataImage
  readonly calls: BrokerCalls
  readonly logger: Logger
}

export function makeHandover(options: MisplacedGroupsOptions, { led }: GroupCoordinator): Handover {
  const { image, calls, logger } = options
  const handover = new Handover({
    partitionCount: () => image().topicsByName.get(offsetsTopic)?.partitions.length ?? 0,
    isPlacedAsKafka: () => isPlacedAsKafka(image()),
    ledAt: (partition) => led.at(partition),
    send: (partition, groups) =>
      calls.call(calls.leaderOf(offsetsTopic, partition), 'takeMisplacedGroups', {
        partition,
        groups,
      }),
    timers: systemTimers,
    onMoved: (moved) =>
      logger.info({ topic: offsetsTopic, ...moved }, 'imported groups have their offsets back'),
    onStuck(partition, error) {
      const hint = 'upgrade all brokers, and bring back those that are down (samsa cluster status)'
      const facts = { topic: offsetsTopic, partition, error, hint }
      logger.warn(facts, 'imported groups wait for their offsets')
    },
  })
  calls.serve('takeMisplacedGroups', ({ partition, groups }) => handover.take(partition, groups))
  return handover
}
