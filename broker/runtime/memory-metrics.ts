// Metrics of the state that a broker keeps for its clients, and of its limits. Stateless; read when
// they are scraped.

import type { MemoryBudget } from './memory-budget.ts'
import { Counter, Gauge, type MetricsRegistry } from './prometheus.ts'

/** `budgets`: by the label `kind`; null ones are left out. */
export function registerMemoryMetrics(
  registry: MetricsRegistry,
  budgets: Readonly<Record<string, MemoryBudget | null>>,
): void {
  const kinds = Object.entries(budgets).flatMap(([kind, budget]) => {
    return budget === null ? [] : [{ kind, budget }]
  })
  const common = { labelNames: ['kind'], registers: [registry] }
  const used: InstanceType<typeof Gauge> = new Gauge({
    ...common,
    name: 'samsa_state_memory_bytes',
    help: 'Estimated memory of members, groups with their offsets, transactional ids and producers.',
    collect() {
      for (const { kind, budget } of kinds) used.set({ kind }, budget.count())
    },
  })
  const limit = new Gauge({
    ...common,
    name: 'samsa_state_memory_limit_bytes',
    help: 'Memory above which growth is refused.',
  })
  for (const { kind, budget } of kinds) limit.set({ kind }, budget.bytesMax)
  const refusals: InstanceType<typeof Counter> = new Counter({
    ...common,
    name: 'samsa_state_memory_refusals_total',
    help: 'Requests that were refused for lack of that memory.',
    collect() {
      refusals.reset()
      for (const { kind, budget } of kinds) refusals.inc({ kind }, budget.refusedCount)
    },
  })
}
