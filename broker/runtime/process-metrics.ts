// Metrics of the process, read when they are scraped. Owns the event-loop monitor.

import { nativeState } from '@samsa/proto/record/native'
import { EventLoopDelay } from './event-loop-delay.ts'
import { gaugesIn, type MetricsRegistry } from './prometheus.ts'

export function registerProcessMetrics(registry: MetricsRegistry, limitBytes: number | null): void {
  const gauge = gaugesIn(registry)
  gauge('process_resident_memory_bytes', 'Resident memory.', () => process.memoryUsage.rss())
  gauge('process_heap_bytes', 'Used heap of the main thread.', () => process.memoryUsage().heapUsed)
  gauge('samsa_memory_limit_bytes', 'The limit that heap and buffers follow; 0: none.', () => {
    return limitBytes ?? 0
  })
  gauge('samsa_native_module_in_use', '1 if the C module is built and not turned off.', () => {
    return Number(nativeState() === 'in use')
  })
  gauge('process_cpu_seconds_total', 'User and system CPU time.', () => {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1e6
  })
  gauge('process_start_time_seconds', 'When the process started, since 1970.', () => {
    return Date.now() / 1000 - process.uptime()
  })
  const delay = new EventLoopDelay()
  gauge(
    'samsa_event_loop_delay_seconds',
    'How late the event loop was, since the last scrape.',
    ['quantile'],
    () => {
      const { median, p99, max } = delay.take()
      return [
        ['0.5', median / 1000],
        ['0.99', p99 / 1000],
        ['1', max / 1000],
      ]
    },
  )
}
