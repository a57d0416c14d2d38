// Finds the replication factor that the cluster uses for new topics.

import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { KafkaError, StoppedError } from '../errors.ts'
import { describeConfigs } from './configs.ts'

/**
 * `default.replication.factor` from the first broker that answers; null when none does, or it
 * answers with an error, as when the user may not read it.
 */
export async function defaultReplication(
  cluster: Cluster,
  brokers: readonly number[],
): Promise<number | null> {
  for (const broker of brokers) {
    const resource = { type: 'broker', name: String(broker) } as const
    try {
      const configs = await describeConfigs(cluster, resource, ['default.replication.factor'])
      const value = Number(configs[0]?.value ?? Number.NaN)
      return Number.isInteger(value) && value > 0 ? value : null
    } catch (error) {
      if (error instanceof KafkaError) return null
      // This broker is not available; ask the next one.
      if (!(error instanceof ClientError) || error instanceof StoppedError) throw error
    }
  }
  return null
}
