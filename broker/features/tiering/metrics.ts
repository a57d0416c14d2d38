// Metrics of the bucket. They have no series on a broker without one.

import type { BucketPartition } from '@samsa/proto/kafka/bucket'
import { countersIn, gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import type { TieringContext } from './context.ts'
import type { LedPartition } from './led-partition.ts'
import type { RemoteStore } from './log/remote-store.ts'

export interface Measured extends Pick<TieringContext, 'store' | 'image'> {
  readonly isUsed: boolean
  readonly partitions: () => readonly LedPartition[]
  readonly problem: () => string | null
}

type Series = readonly (readonly [label: string, value: number])[]
type Define = (
  name: string,
  help: string,
  label: string,
  read: () => Series | Promise<Series>,
) => void

export function registerTieringMetrics(registry: MetricsRegistry, measured: Measured): void {
  const define: Define = (name, help, label, read) => {
    const inRegistry = name.endsWith('_total') ? countersIn : gaugesIn
    inRegistry(registry)(name, help, [label], () => (measured.isUsed ? read() : []))
  }
  defineForStore(define, measured.store)
  defineForPartitions(define, measured)
}

function defineForStore(define: Define, { counters, reads, cache, config }: RemoteStore): void {
  const of = (field: 'requests' | 'errors' | 'bytes') => () =>
    Object.entries(counters).map(([operation, counts]) => [operation, counts[field]] as const)
  define('samsa_remote_requests_total', 'Requests to the bucket.', 'operation', of('requests'))
  define('samsa_remote_errors_total', 'Requests that failed.', 'operation', of('errors'))
  define('samsa_remote_bytes_total', 'Bytes copied and fetched.', 'operation', of('bytes'))
  define('samsa_remote_reads_total', 'Reads below the local start.', 'result', () => [
    ['served', reads.hits],
    ['missed', reads.misses],
  ])
  define('samsa_remote_cache_bytes', 'Memory for downloaded objects.', 'kind', () => [
    ['used', cache.bytes],
    ['limit', config().cacheBytes],
  ])
}

function defineForPartitions(
  define: Define,
  { store, image, partitions, problem }: Measured,
): void {
  type Row = BucketPartition & { readonly partition: LedPartition }
  // All metrics of one scrape share it.
  let looking: Promise<Row[]> | null = null
  const rows = () => {
    looking ??= mapInTimeSlices(
      partitions().filter(({ mode }) => mode !== null),
      async (partition) => ({ ...(await partition.report()), partition }),
    ).finally(() => {
      looking = null
    })
    return looking
  }
  const sum = (name: string, help: string, value: (row: Row) => number) =>
    define(name, help, 'topic', async () =>
      (await rows()).map((row) => [row.partition.led.log.topic, value(row)]),
    )
  sum('samsa_remote_log_size_bytes', 'Bytes in the bucket.', (row) => row.remoteBytes)
  sum('samsa_remote_log_objects', 'Data objects in the bucket.', ({ partition }) => {
    return partition.uploader.state?.objectCount ?? 0
  })
  sum('samsa_remote_copy_lag_bytes', 'Committed bytes left to upload.', (row) => row.pendingBytes)
  sum('samsa_remote_copy_lag_segments', 'Closed segments left to upload.', (row) => {
    const { log } = row.partition.led
    return log.segmentCount - 1 - log.segmentAt(row.uploadedEndOffset).index
  })
  sum('samsa_remote_delete_lag_bytes', 'Dropped bytes left to delete.', ({ partition }) => {
    return partition.sweeper.lag.bytes
  })
  sum('samsa_remote_delete_lag_objects', 'Dropped objects left to delete.', ({ partition }) => {
    return partition.sweeper.lag.objects
  })
  const lagOf = (atMs: number) =>
    atMs <= 0 ? Number.POSITIVE_INFINITY : Math.max(0, store.clock.nowMs() - atMs) / 1000
  define('samsa_backup_lag_seconds', 'How far the bucket is behind.', 'part', async () => {
    const copied = (await rows()).filter(
      (row) => row.partition.led.log.config.tiering?.copies ?? true,
    )
    return [
      ['records', copied.reduce((most, row) => Math.max(most, lagOf(row.completeAtMs)), 0)],
      ['metadata', lagOf(image().backup.atMs)],
      ['limit', store.config().backupLagMs / 1000],
    ]
  })
  define(
    'samsa_remote_problems',
    'What samsa backup status reports as failing.',
    'of',
    async () => [
      ['bucket', Number(problem() !== null)],
      ['partitions', (await rows()).filter((row) => row.problem !== null).length],
    ],
  )
}
