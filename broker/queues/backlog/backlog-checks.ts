// Checks the backlogs of the led partitions regularly: what retention may delete, and limits on
// length that no append has applied yet.

import type { Logger } from '@samsa/base/logger'
import type { BrokerConfig } from '../../config/broker-config.ts'
import type { Persister } from '../../coordinator/share/persister.ts'
import { Background } from '../../log/maintenance/background.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { Timers } from '../../runtime/clock.ts'
import { deleteFinished, type NeededFrom, type TieredRetention } from './finished.ts'
import type { Lengths } from './lengths.ts'

/** Time between two checks of all led partitions, unless retention runs more often. */
const checkEveryMs = 30_000
/** Partitions whose groups' positions are asked for at the same time. */
const checkedTogether = 100

export interface BacklogServices {
  readonly config: () => Pick<BrokerConfig, 'logRetentionCheckIntervalMs'>
  readonly replicas: Pick<ReplicaManager, 'all'>
  readonly lengths: Pick<Lengths, 'update'>
  readonly sharePersister: Pick<Persister, 'readSummary'>
  readonly tiering: TieredRetention | undefined
  readonly neededFrom: NeededFrom
  readonly timers: Timers
}

/** Returns a function that stops it. */
export function watchBacklogs(services: BacklogServices, logger: Logger): () => Promise<void> {
  const { replicas, lengths, sharePersister, tiering, neededFrom, timers } = services
  const background = new Background(timers, (what, error) =>
    logger.warn({ error }, `${what} failed`),
  )
  const intervalMs = () => Math.min(checkEveryMs, services.config().logRetentionCheckIntervalMs)
  let isStopped = false
  background.repeat('the check of backlogs', intervalMs, async () => {
    for (const { leading } of replicas.all()) if (leading !== null) lengths.update(leading.log)
    const waiting = [...replicas.all()].filter(
      ({ leading }) => leading?.log.config.backlog || leading?.log.config.isKept,
    )
    while (waiting.length > 0) {
      if (isStopped) return
      const some = waiting.splice(0, checkedTogether)
      // A log reports its own errors.
      await Promise.allSettled(
        some.map((partition) => deleteFinished(partition, sharePersister, tiering, neededFrom)),
      )
    }
  })
  return async () => {
    isStopped = true
    // A check may wait for a coordinator until the persister closes, which comes later.
    void background.stop()
  }
}
