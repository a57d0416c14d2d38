// CPU time per GB of records for checking a producer's compressed batches: by header and checksum
// only, and decompressed, record by record.
// Run: npx node bench/compressed-batches.ts [MB]

import { encodeBatch, type RecordInput } from '@samsa/proto/record/batch-builder'
import { checkCrc } from '@samsa/proto/record/batches'
import { validateProduced } from '@samsa/proto/record/validate'
import { printMachine } from './micro.ts'
import { order } from './payloads.ts'

const megabytes = Number(process.argv[2] ?? 200)
const recordBytes = 300
const rounds = 3
const startMs = 1_700_000_000_000

printMachine()
for (const batchBytes of [16_384, 131_072, 1_000_000]) {
  const records = Array.from({ length: Math.ceil(batchBytes / recordBytes) }, (_, index) =>
    event(index),
  )
  const decompressed = encodeBatch(records).length
  for (const compression of ['none', 'lz4', 'snappy', 'zstd', 'gzip'] as const) {
    const batch = encodeBatch(records, { compression })
    const count = Math.ceil((megabytes * 1e6) / decompressed / rounds)
    const byHeader = secondsPerGb(() => checkCrc(batch, 0), count, decompressed)
    const whole = secondsPerGb(() => validateProduced(batch), count, decompressed)
    console.log(
      `${compression.padEnd(7)} ${decompressed} B, ${batch.length} B packed: ` +
        `checksum ${byHeader.toFixed(2)}, all ${whole.toFixed(2)} CPU-s per GB of records`,
    )
  }
}

function event(index: number): RecordInput {
  const key = Buffer.from(String(index))
  return { key, value: Buffer.from(order(index)), timestampMs: startMs + index }
}

/** The best of a few rounds. */
function secondsPerGb(work: () => void, count: number, bytes: number): number {
  for (let index = 0; index < 200; index++) work()
  let least = Number.POSITIVE_INFINITY
  for (let round = 0; round < rounds; round++) {
    const before = process.cpuUsage()
    for (let index = 0; index < count; index++) work()
    const { user, system } = process.cpuUsage(before)
    least = Math.min(least, user + system)
  }
  return (least / 1e6 / (count * bytes)) * 1e9
}
