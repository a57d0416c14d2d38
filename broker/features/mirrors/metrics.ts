// Metrics of the mirrors on this broker. They have no series until there is a mirror.

import type { MirrorReport } from '@samsa/proto/kafka/mirrors'
import { Counter, Gauge, type MetricsRegistry } from '../../runtime/prometheus.ts'

/** Returns the function that counts fetched bytes. */
export function registerMirrorMetrics(registry: MetricsRegistry, reports: () => MirrorReport[]) {
  const registers = [registry]
  const lag: InstanceType<typeof Gauge> = new Gauge({
    name: 'samsa_mirror_lag_records',
    help: 'Offsets that the source was last known to be ahead, in the partitions led here.',
    labelNames: ['mirror', 'topic'],
    registers,
    collect() {
      lag.reset()
      for (const { name: mirror, topics } of reports()) {
        for (const { name: topic, partitions } of topics) {
          for (const { sourceEndOffset, endOffset } of partitions) {
            if (sourceEndOffset >= 0)
              lag.inc({ mirror, topic }, Math.max(0, sourceEndOffset - endOffset))
          }
        }
      }
    },
  })
  const problems: InstanceType<typeof Gauge> = new Gauge({
    name: 'samsa_mirror_problems',
    help: 'Partitions and other parts of a mirror that do not follow the source.',
    labelNames: ['mirror'],
    registers,
    collect() {
      problems.reset()
      for (const report of reports()) problems.set({ mirror: report.name }, problemCount(report))
    },
  })
  const bytes = new Counter({
    name: 'samsa_mirror_bytes_total',
    help: 'Bytes of records fetched from the source.',
    labelNames: ['mirror'],
    registers,
  })
  return (mirror: string, count: number) => bytes.inc({ mirror }, count)
}

function problemCount({ source, problems, topics }: MirrorReport): number {
  const failing = topics.flatMap(({ state, partitions }) =>
    partitions.filter(
      ({ problem, sourceEndOffset }) =>
        source === '' || state !== 'mirroring' || problem !== null || sourceEndOffset < 0,
    ),
  )
  return problems.length + failing.length
}
