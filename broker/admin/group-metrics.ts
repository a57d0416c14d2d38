// Metrics of the groups that this broker coordinates, by kind and state (Kafka's group-count,
// consumer-group-count, share-group-count and streams-group-count), and of their memory.
// Stateless; read when they are scraped.

import type { CoordinatorMemory } from '../coordinator/group/coordinator-memory.ts'
import type { CountedGroup } from '../coordinator/group/group-coordinator.ts'
import { Counter, Gauge, type MetricsRegistry } from './prometheus.ts'

export function registerGroupMetrics(
  registry: MetricsRegistry,
  groups: { counted(): Iterable<CountedGroup>; readonly memory: CoordinatorMemory },
): void {
  const count: InstanceType<typeof Gauge> = new Gauge({
    name: 'samsa_groups',
    help: 'Groups that this broker coordinates, by type and state.',
    labelNames: ['type', 'state'],
    registers: [registry],
    collect() {
      count.reset()
      for (const { type, state } of groups.counted()) count.inc({ type, state })
    },
  })
  registerMemory(registry, groups.memory)
}

function registerMemory(registry: MetricsRegistry, memory: CoordinatorMemory): void {
  const kinds = ['members', 'offsets'] as const
  const common = { labelNames: ['kind'], registers: [registry] }
  const used: InstanceType<typeof Gauge> = new Gauge({
    ...common,
    name: 'samsa_group_memory_bytes',
    help: 'Estimated memory of the members of groups, and of groups with their offsets.',
    collect() {
      for (const kind of kinds) used.set({ kind }, memory[kind].count())
    },
  })
  const limit = new Gauge({
    ...common,
    name: 'samsa_group_memory_limit_bytes',
    help: 'Memory of groups above which growth is refused.',
  })
  for (const kind of kinds) limit.set({ kind }, memory[kind].bytesMax)
  const refusals: InstanceType<typeof Counter> = new Counter({
    ...common,
    name: 'samsa_group_memory_refusals_total',
    help: 'Members, assignments, groups and offsets that were refused for lack of memory.',
    collect() {
      refusals.reset()
      for (const kind of kinds) refusals.inc({ kind }, memory[kind].refusedCount)
    },
  })
}
