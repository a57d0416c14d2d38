// Asks brokers which machine they run on.

import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { KafkaError, StoppedError } from '../errors.ts'
import { describeConfigs } from '../topics/configs.ts'

/**
 * `samsa.machine` by broker. Leaves out those that have none, do not answer, or answer with an
 * error, as when the user may not read it.
 */
export async function machinesOf(
  cluster: Cluster,
  brokers: readonly number[],
): Promise<Map<number, string>> {
  const responses = brokers.map(async (id): Promise<[number, string][]> => {
    const resource = { type: 'broker', name: String(id) } as const
    try {
      const [config] = await describeConfigs(cluster, resource, ['samsa.machine'])
      const machine = config?.value ?? ''
      return machine === '' ? [] : [[id, machine]]
    } catch (error) {
      const isUnavailable = error instanceof ClientError && !(error instanceof StoppedError)
      if (error instanceof KafkaError || isUnavailable) return []
      throw error
    }
  })
  return new Map((await Promise.all(responses)).flat())
}
