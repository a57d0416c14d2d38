// Says why a measurement may not mean what it seems to. Pure.

import { counted, formatCount } from '@samsa/kafka-client/counted'
import type { BenchSettings, BenchWarning, Measurement } from './types.ts'

/** A run below this fraction of its desired rate has not reached it. */
const reachedFraction = 0.95
/** The tool is the bottleneck if its thread is busy for a larger fraction of the time. */
const busyFractionMax = 0.85
/** The tool's own delays distort the result if their p99 is above this. */
const timerDelayMsMax = 10

export function warningsOf(
  { rate }: Pick<BenchSettings, 'rate'>,
  { produced, consumed, unsentRecords, retriedBatches, tool, isInterrupted }: Measurement,
): BenchWarning[] {
  const warnings: BenchWarning[] = []
  const add = (id: BenchWarning['id'], text: string) => warnings.push({ id, text })
  const isSlow = produced.recordsPerSecond < (rate ?? 0) * reachedFraction
  // Of an interrupted run, the records of its last moment are always unsent.
  if (rate !== null && (isSlow || (unsentRecords > 0 && !isInterrupted))) {
    const unsent =
      unsentRecords === 0
        ? ''
        : ` The latencies lack ${counted(unsentRecords, 'record')} that could not be sent in ` +
          'time, so the true ones are higher.'
    add(
      'rate-not-reached',
      `The rate was not reached: ${formatCount(Math.round(produced.recordsPerSecond))} of ` +
        `${formatCount(rate)} records a second. Latencies include the wait to be sent.${unsent}`,
    )
  }
  if (tool.busyFraction > busyFractionMax) {
    add(
      'tool-busy',
      `samsa bench itself was the bottleneck: its thread was busy ${Math.round(tool.busyFraction * 100)} % of the time. ` +
        'The cluster may be faster. Run several benchmarks at once, or use --produce-only.',
    )
  } else if (tool.timerDelayP99Ms > timerDelayMsMax) {
    add(
      'tool-delayed',
      `The timers of samsa bench were ${tool.timerDelayP99Ms} ms late (p99), which adds to the ` +
        'latencies. Run it on a machine with an idle core.',
    )
  }
  if (consumed !== null && consumed.records < produced.records) {
    const missing = counted(produced.records - consumed.records, 'record')
    add('records-missing', `The consumer did not receive ${missing} of those that were produced.`)
  } else if (
    consumed !== null &&
    consumed.recordsPerSecond < produced.recordsPerSecond * reachedFraction
  ) {
    add(
      'consumer-behind',
      'The consumer was slower than the producer, so end-to-end latencies grow with the duration.',
    )
  }
  if (retriedBatches > 0) {
    add(
      'retries',
      `Batches failed and were sent again, ${counted(retriedBatches, 'time')} in all. Without ` +
        'acks=all, that can write records twice.',
    )
  }
  return warnings
}
