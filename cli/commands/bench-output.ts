// Formats a benchmark's progress and result for people. Pure.

import { counted, formatCount } from '@samsa/kafka-client/counted'
import type { Progress } from '../bench/run.ts'
import type { BenchResult, BenchSettings, Flow, LatencyMs } from '../bench/types.ts'
import type { Paint } from '../format/colour.ts'
import { formatTable } from '../format/table.ts'
import { formatDuration, formatSize } from '../units.ts'

export function formatProgress(
  { elapsedMs, producedRecords, consumedRecords }: Progress,
  { durationMs }: BenchSettings,
): string {
  if (elapsedMs < 0 || (producedRecords === 0 && elapsedMs < 1_000)) return 'warming up'
  const time =
    elapsedMs > durationMs
      ? 'finishing'
      : `${formatDuration(elapsedMs)} of ${formatDuration(durationMs)}`
  const rate = formatCount(Math.round((producedRecords * 1000) / elapsedMs))
  const consumed = consumedRecords === null ? '' : `, ${formatCount(consumedRecords)} consumed`
  return `${time}: ${formatCount(producedRecords)} produced (${rate}/s)${consumed}`
}

export function formatResult(result: BenchResult, paint: Paint): string {
  const { topic, settings, produced, consumed, warnings, measuredMs, isInterrupted } = result
  const { rate, recordBytes, acks, compression } = settings
  const pace = rate === null ? 'as fast as possible' : `${counted(rate, 'record')} a second`
  const flows: (readonly [string, Flow])[] = [[acks === '0' ? 'sent' : 'produced', produced]]
  if (consumed !== null) flows.push(['consumed', consumed])
  const latencies: (readonly [string, LatencyMs])[] = []
  if (produced.latencyMs) latencies.push(['acknowledged', produced.latencyMs])
  if (consumed?.latencyMs) latencies.push(['end to end', consumed.latencyMs])
  const blocks = [
    `${formatDuration(measuredMs)}${isInterrupted ? ' (stopped early)' : ''}, ${pace}, ` +
      `records of ${formatSize(recordBytes)}, acks=${acks}, compression ${compression}\n` +
      `${counted(topic.partitions, 'partition')} with ${counted(topic.replicas, 'replica')} each\n`,
    formatTable<(typeof flows)[number]>(
      [
        { title: 'RATE', value: ([name]) => name },
        { title: 'RECORDS', value: ([, flow]) => flow.records },
        { title: 'RECORDS/S', value: ([, flow]) => Math.round(flow.recordsPerSecond) },
        { title: 'MB/S', value: ([, flow]) => rounded(flow.bytesPerSecond / 1e6) },
      ],
      flows,
      paint,
    ),
    ...(latencies.length === 0 ? [] : [formatLatencies(latencies, paint) + noteOn(settings)]),
    ...warnings.map(({ text }) => `${paint('warn', 'warning:')} ${text}\n`),
  ]
  return blocks.join('\n')
}

const titles = { mean: 'MEAN', p50: 'P50', p90: 'P90', p99: 'P99', p999: 'P99.9', max: 'MAX' }

function formatLatencies(rows: readonly (readonly [string, LatencyMs])[], paint: Paint): string {
  const columns = (Object.keys(titles) as (keyof LatencyMs)[]).map((key) => ({
    title: titles[key],
    value: ([, latency]: (typeof rows)[number]) => rounded(latency[key]),
  }))
  return formatTable([{ title: 'LATENCY (MS)', value: ([name]) => name }, ...columns], rows, paint)
}

function noteOn({ rate }: BenchSettings): string {
  return rate === null
    ? 'These latencies are mostly the wait in full queues: measure latency at a fixed --rate.\n'
    : 'Latencies count from the time at which each record was due.\n'
}

/** To three digits, which is the histograms' precision. */
function rounded(value: number): number {
  return Number(value.toPrecision(3))
}
