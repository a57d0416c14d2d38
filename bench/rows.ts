// The workloads, one per row, and Samsa's targets relative to Kafka in each.

import {
  consume,
  endToEnd,
  type Load,
  lightLoad,
  type ProducerSettings,
  produce,
  type ToolResult,
} from './perf-tools.ts'
import { consumeShared } from './share-consumer.ts'

/** The rows that `npm run bench` measures by default. */
export const mainRowNames = [
  'produce-1k',
  'produce-1k-lz4',
  'produce-1k-zstd',
  'produce-100b',
  'small-light',
  'small-kafka',
  'consume-1k',
  'cluster-produce-1k',
  'idle',
] as const
export const otherRowNames = [
  'share',
  'end-to-end',
  'cluster-produce-100b',
  'cluster-consume-1k',
  'cluster-end-to-end',
  'cluster-kill',
] as const
export const rowNames = [...mainRowNames, ...otherRowNames] as const
export type RowName = (typeof rowNames)[number]
export type LoadRowName = Exclude<RowName, 'idle' | 'cluster-kill'>

/** Nodes of the cluster that the cluster rows run on, and replicas of their topics. */
export const clusterNodes = 3

export function isOnCluster(name: RowName): boolean {
  return name.startsWith('cluster-')
}

/** Limits as fractions of Kafka's figures: the maximum CPU time and the minimum rate. */
export interface Share {
  cost: number
  rate?: number
}

export interface Row {
  title: string
  records: number
  recordBytes: number
  partitions: number
  /** The unit of work that CPU time is divided by. */
  per: 'gigabyte' | 'record'
  /** Whether the run reads what the warm-up has stored. */
  reads?: boolean
  required?: Share
  aim?: Share
  /** Prepares the measured run and warms up the same code paths. */
  warmUp(load: Load): Promise<unknown>
  measure(load: Load): Promise<ToolResult>
}

/** Records for one gigabyte at full scale. */
const gigabyteOf1k = 1_000_000
const gigabyteOf100b = 10_000_000
const smallRequests = 200_000
const smallRecordBytes = 200
const roundTrips = 20_000

function producing(settings?: ProducerSettings) {
  const run = (load: Load) => produce(load, settings)
  return { partitions: 6, per: 'gigabyte', warmUp: run, measure: run } as const
}

/** A run has few requests, so the JIT compilers of both systems need several runs to settle. */
const readWarmUps = 5

function reading(run: Row['measure']) {
  const warmUp = async (load: Load) => {
    await produce(load)
    for (let count = 0; count < readWarmUps; count++) await run(load)
  }
  return { reads: true, partitions: 6, per: 'gigabyte', warmUp, measure: run } as const
}

const oneByOne = { partitions: 1, per: 'record', warmUp: endToEnd, measure: endToEnd } as const

const compressed = {
  records: gigabyteOf1k,
  recordBytes: 1024,
  required: { cost: 0.8 },
  aim: { cost: 0.6 },
}

export const rows: Record<LoadRowName, Row> = {
  'produce-1k': {
    title: 'produce 1 KiB, acks=all',
    records: gigabyteOf1k,
    recordBytes: 1024,
    required: { cost: 0.75, rate: 1.1 },
    aim: { cost: 0.5, rate: 1.2 },
    ...producing(),
  },
  'produce-1k-lz4': {
    title: 'produce 1 KiB of JSON, lz4',
    ...compressed,
    ...producing({ compression: 'lz4' }),
  },
  'produce-1k-zstd': {
    title: 'produce 1 KiB of JSON, zstd',
    ...compressed,
    ...producing({ compression: 'zstd' }),
  },
  'produce-100b': {
    title: 'produce 100 B, acks=all',
    records: gigabyteOf100b,
    recordBytes: 100,
    required: { cost: 0.8 },
    aim: { cost: 0.6 },
    ...producing(),
  },
  'small-light': {
    title: 'one record of 200 B a request, light load',
    records: smallRequests,
    recordBytes: smallRecordBytes,
    partitions: 6,
    per: 'record',
    required: { cost: 0.35 },
    aim: { cost: 0.2 },
    warmUp: lightLoad,
    measure: lightLoad,
  },
  'small-kafka': {
    title: "one record of 200 B a batch, Kafka's producer",
    records: smallRequests * 2,
    recordBytes: smallRecordBytes,
    required: { cost: 0.8 },
    aim: { cost: 0.5 },
    ...producing({ batchBytes: 1 }),
    per: 'record',
  },
  'consume-1k': {
    title: 'consume 1 KiB',
    records: gigabyteOf1k,
    recordBytes: 1024,
    required: { cost: 0.7 },
    aim: { cost: 0.5 },
    ...reading(consume),
  },
  share: {
    title: 'share group: consume 1 KiB',
    records: gigabyteOf1k,
    recordBytes: 1024,
    required: { cost: 0.6, rate: 1.5 },
    ...reading(consumeShared),
  },
  'end-to-end': {
    title: 'end to end, 100 B, one at a time',
    records: roundTrips,
    recordBytes: 100,
    ...oneByOne,
  },
  'cluster-produce-1k': {
    title: 'three nodes, three replicas: produce 1 KiB, acks=all',
    records: gigabyteOf1k / 2,
    recordBytes: 1024,
    required: { cost: 0.38, rate: 1.6 },
    aim: { cost: 0.33, rate: 2 },
    ...producing(),
  },
  'cluster-produce-100b': {
    title: 'three nodes: produce 100 B, acks=all',
    records: gigabyteOf100b / 4,
    recordBytes: 100,
    ...producing(),
  },
  'cluster-consume-1k': {
    title: 'three nodes: consume 1 KiB',
    records: gigabyteOf1k / 2,
    recordBytes: 1024,
    ...reading(consume),
  },
  'cluster-end-to-end': {
    title: 'three nodes: end to end, 100 B, one at a time',
    records: roundTrips / 4,
    recordBytes: 100,
    ...oneByOne,
  },
}

/** Limits for an idle built node: absolute, not relative to Kafka. */
export const idleLimits = {
  required: { residentMb: 90, cpuMsPerSecond: 10 },
  aim: { residentMb: 80, cpuMsPerSecond: 5 },
}
