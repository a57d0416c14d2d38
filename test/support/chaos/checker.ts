// Checks the history of a run, like Jepsen's Kafka workload: finds lost, duplicate, reordered and
// phantom records, reads out of order, and offsets that went backwards.

import type { Anomaly } from './anomaly.ts'
import { checkAmqp } from './check-amqp.ts'
import { checkCalm } from './check-calm.ts'
import { checkGroups } from './check-groups.ts'
import { checkLog } from './check-log.ts'
import { checkMqtt } from './check-mqtt.ts'
import { checkOrder } from './check-order.ts'
import { checkProgress } from './check-progress.ts'
import { checkQueues } from './check-queues.ts'
import { checkReads } from './check-reads.ts'
import { checkTransactions } from './check-transactions.ts'
import { checkWork } from './check-work.ts'
import type { HistoryEvent } from './history.ts'

export function checkHistory(
  events: readonly HistoryEvent[],
  partitions: readonly number[],
): Anomaly[] {
  return [
    ...checkLog(events),
    ...checkReads(events),
    ...checkTransactions(events),
    ...checkGroups(events),
    ...checkQueues(events),
    ...checkOrder(events),
    ...checkAmqp(events),
    ...checkMqtt(events),
    ...checkWork(events),
    ...checkCalm(events),
    ...checkProgress(events, partitions),
  ]
}
