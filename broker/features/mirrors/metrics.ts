// Metrics of the mirrors on this broker. They have no series until there is a mirror.

import type { MirrorReport } from '@samsa/proto/kafka/mirrors'
import { Counter, gaugesIn, type MetricsRegistry, type Sample } from '../../runtime/prometheus.ts'

/** Returns the function that counts fetched bytes. */
export function registerMirrorMetrics(registry: MetricsRegistry, reports: () => MirrorReport[]) {
  const gauge = gaugesIn(registry)
  gauge(
    'samsa_mirror_lag_records',
    'Offsets that the source was last known to be ahead, in the partitions led here.',
    ['mirror', 'topic'],
    () => reports().flatMap(lagsOf),
  )
  gauge(
    'samsa_mirror_problems',
    'Partitions and other parts of a mirror that do not follow the source.',
    ['mirror'],
    () => reports().map((report) => [report.name, problemCount(report)]),
  )
  const bytes = new Counter({
    name: 'samsa_mirror_bytes_total',
    help: 'Bytes of records fetched from the source.',
    labelNames: ['mirror'],
    registers: [registry],
  })
  return (mirror: string, count: number) => bytes.inc({ mirror }, count)
}

function lagsOf({ name: mirror, topics }: MirrorReport): Sample[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ sourceEndOffset }) => sourceEndOffset >= 0)
      .map((one): Sample => [mirror, name, Math.max(0, one.sourceEndOffset - one.endOffset)]),
  )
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
