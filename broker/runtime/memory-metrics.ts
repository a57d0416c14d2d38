// Metrics of the state that a broker keeps for its clients, and of its limits. Stateless; read when
// they are scraped.

import type { MemoryBudget } from './memory-budget.ts'
import { countersIn, gaugesIn, type MetricsRegistry, type Sample } from './prometheus.ts'

/** `budgets`: by the label `kind`; null ones are left out. */
export function registerMemoryMetrics(
  registry: MetricsRegistry,
  budgets: Readonly<Record<string, MemoryBudget | null>>,
): void {
  const byKind = (read: (budget: MemoryBudget) => number) => () =>
    Object.entries(budgets).flatMap(([kind, one]): Sample[] => (one ? [[kind, read(one)]] : []))
  const gauge = gaugesIn(registry)
  gauge(
    'samsa_state_memory_bytes',
    'Estimated memory of members, groups with their offsets, transactional ids and producers.',
    ['kind'],
    byKind((budget) => budget.count()),
  )
  gauge(
    'samsa_state_memory_limit_bytes',
    'Memory above which growth is refused.',
    ['kind'],
    byKind((budget) => budget.bytesMax),
  )
  countersIn(registry)(
    'samsa_state_memory_refusals_total',
    'Requests that were refused for lack of that memory.',
    ['kind'],
    byKind((budget) => budget.refusedCount),
  )
}
