// Lists, adopts and removes stray logs: those that a broker keeps but does not serve
// (docs/operating/stray-logs.md). Only Samsa reports them.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { Cluster } from '../cluster.ts'
import { IncompatibleError, KafkaError, throwIfError } from '../errors.ts'
import type { StrayLog } from './log-dirs.ts'

export interface Adoption {
  readonly name: string
  /** The id that the logs have; the topic gets it again if it is free. */
  readonly topicId: string
  /** The logs of each partition, the one that reaches furthest first; none for an empty one. */
  readonly partitions: readonly (readonly StrayLog[])[]
  readonly configs: readonly (readonly [name: string, value: string])[]
}

/** The copies that `logs` has of each partition of one topic: at most one a broker. */
export function copiesByPartition(logs: readonly StrayLog[]): StrayLog[][] {
  const brokers = [...new Set(logs.map(({ broker }) => broker))].sort((a, b) => a - b)
  // Equal copies take turns, so that one broker does not lead all partitions.
  const turnOf = ({ broker, partition }: StrayLog) =>
    (brokers.indexOf(broker) + partition) % brokers.length
  const furthestFirst = logs.toSorted(
    (a, b) =>
      b.latestEpoch - a.latestEpoch ||
      b.logEndOffset - a.logEndOffset ||
      b.sizeBytes - a.sizeBytes ||
      turnOf(a) - turnOf(b),
  )
  const byPartition = Map.groupBy(furthestFirst, ({ partition }) => partition)
  const count = logs.reduce((most, { partition }) => Math.max(most, partition + 1), 0)
  if (count > partitionsMax) {
    throw new KafkaError(errorCodes.INVALID_PARTITIONS, `partition ${count - 1}`, 'too high')
  }
  return Array.from({ length: count }, (_, partition) => {
    const copies: StrayLog[] = []
    for (const log of byPartition.get(partition) ?? []) {
      // As a follower, a log that has diverged would lose what it was kept for, and so may one
      // whose end is not known.
      const isUsable = copies.length === 0 || (log.reason !== 'diverged' && log.logEndOffset >= 0)
      if (isUsable && !copies.some(({ broker }) => broker === log.broker)) copies.push(log)
    }
    return copies
  })
}

/** As many as one request may create. A copied folder such as `orders-20270101` has more. */
const partitionsMax = 10_000

/** Creates the topic with these logs. With `validateOnly` it changes nothing. */
export async function adoptLogs(
  cluster: Cluster,
  { name, topicId: formerId, partitions, configs }: Adoption,
  { validateOnly }: { readonly validateOnly: boolean },
): Promise<void> {
  const byBroker = Map.groupBy(partitions.flat(), ({ broker }) => broker)
  const [first = -1] = byBroker.keys()
  const topic = {
    name,
    replicas: partitions.map((logs) => (logs.length > 0 ? logs.map((log) => log.broker) : [first])),
    configs: configs.map(([key, value]) => ({ name: key, value })),
  }
  const about = `topic ${name}`
  const check = { ...topic, leaderEpoch: 0, validateOnly: true }
  const { topicId } = await alter(cluster, first, about, { topicId: formerId, adopt: check })
  if (validateOnly) return
  // The logs must wait before the topic exists, or the brokers create empty ones.
  let leaderEpoch = 0
  for (const [broker, logs] of byBroker) {
    const offer = logs.map(({ path }) => path)
    const { latestEpoch } = await alter(cluster, broker, `broker ${broker}`, { topicId, offer })
    leaderEpoch = Math.max(leaderEpoch, latestEpoch + 1)
  }
  const adopt = { ...topic, leaderEpoch, validateOnly: false }
  await alter(cluster, first, about, { topicId, adopt })
}

export async function removeLog(cluster: Cluster, { broker, path }: StrayLog): Promise<void> {
  await alter(cluster, broker, `broker ${broker}`, { remove: [path] })
}

interface Change {
  readonly remove?: string[]
  readonly offer?: string[]
  readonly topicId?: string
  readonly adopt?: {
    readonly name: string
    readonly leaderEpoch: number
    readonly replicas: number[][]
    readonly configs: { name: string; value: string }[]
    readonly validateOnly: boolean
  }
}

async function alter(cluster: Cluster, broker: number, about: string, change: Change) {
  const samsaStrays = { remove: [], offer: [], topicId: zeroUuid, adopt: null, ...change }
  const request = { dirs: [], samsaStrays }
  const response = (await cluster.toBroker(broker, 'alterReplicaLogDirs', request)).response
    .samsaStrays
  if (response === null) throw new IncompatibleError(`broker ${broker} does not know stray logs`)
  throwIfError(response.errorCode, about, response.errorMessage)
  return response
}
