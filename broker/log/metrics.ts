// Metrics of all logs of a node together, read when they are scraped.

import { gaugesIn, type MetricsRegistry } from '../runtime/prometheus.ts'
import { registerCleanerMetrics } from './cleaner/metrics.ts'
import type { LogManager } from './log-manager.ts'

export function registerLogMetrics(registry: MetricsRegistry, logs: LogManager): void {
  const gauge = gaugesIn(registry)
  gauge('samsa_log_pending_bytes', 'Appended bytes not yet written.', () => logs.pendingBytes)
  gauge('samsa_log_directory_full', '1 while appends are refused for lack of disk space.', () =>
    logs.full ? 1 : 0,
  )
  gauge('samsa_stray_logs', 'Logs that are kept but not served.', () => logs.strays.count)
  if (logs.cleaner !== null) registerCleanerMetrics(registry, logs.cleaner)
}
