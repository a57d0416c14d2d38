// Finds and words the partitions that have several replicas on one machine. Pure.

import type { PlanPartition } from './model.ts'

export interface SharedMachines {
  /** Names the first few partitions, each with its machine. */
  readonly text: string
  /** Whether a rebalance would spread any of them over more machines. */
  readonly isAvoidable: boolean
}

/** Further partitions are only counted. */
const namedMax = 5

/** `machines`: by broker, where it is known. Null if no replicas are known to share one. */
export function sharedMachines(
  partitions: readonly Pick<PlanPartition, 'topic' | 'index' | 'replicas'>[],
  machines: ReadonlyMap<number, string>,
): SharedMachines | null {
  const machineCount = new Set(machines.values()).size
  const found = partitions.flatMap(({ topic, index, replicas }) => {
    const used = replicas.flatMap((id) => machines.get(id) ?? [])
    const shared = used.find((machine, at) => used.indexOf(machine) < at)
    if (shared === undefined) return []
    const copies = used.filter((machine) => machine === shared).length
    const name = `${topic}-${index} (${copies} of ${replicas.length} on ${shared})`
    return [{ name, isAvoidable: new Set(used).size < machineCount }]
  })
  if (found.length === 0) return null
  const named = found.slice(0, namedMax).map(({ name }) => name)
  const more = found.length > namedMax ? `, and ${found.length - namedMax} more` : ''
  return {
    text: `replicas share a machine: ${named.join(', ')}${more}`,
    isAvoidable: found.some(({ isAvoidable }) => isAvoidable),
  }
}
