// The settings and the result of a benchmark; `samsa bench --json` prints the result.

import type { CompressionType } from '@samsa/proto/record/compression/codecs'

export interface BenchSettings {
  /** Records a second; null for as many as possible. */
  readonly rate: number | null
  readonly durationMs: number
  /** Records of this time before the run are sent and read, but not measured. */
  readonly warmUpMs: number
  readonly recordBytes: number
  readonly batchBytes: number
  readonly acks: 'all' | '1' | '0'
  readonly compression: CompressionType
  readonly consumes: boolean
}

export interface LatencyMs {
  readonly mean: number
  readonly p50: number
  readonly p90: number
  readonly p99: number
  readonly p999: number
  readonly max: number
}

export interface Flow {
  readonly records: number
  readonly recordsPerSecond: number
  /** Of the values, before compression. */
  readonly bytesPerSecond: number
  /** Null without records, and for a producer with acks=0. */
  readonly latencyMs: LatencyMs | null
}

export interface Measurement {
  /** The duration, or less if the user has stopped the run. */
  readonly measuredMs: number
  readonly isInterrupted: boolean
  readonly produced: Flow
  readonly consumed: Flow | null
  /** Due at the desired rate, but not sent or not acknowledged in time. */
  readonly unsentRecords: number
  readonly retriedBatches: number
  readonly tool: {
    readonly busyFraction: number
    /** How late the tool's timers have fired. */
    readonly timerDelayP99Ms: number
  }
}

export interface BenchWarning {
  readonly id:
    | 'rate-not-reached'
    | 'tool-busy'
    | 'tool-delayed'
    | 'records-missing'
    | 'consumer-behind'
    | 'retries'
  readonly text: string
}

export interface BenchResult extends Measurement {
  readonly topic: { readonly name: string; readonly partitions: number; readonly replicas: number }
  readonly settings: BenchSettings
  readonly warnings: readonly BenchWarning[]
}
