// The workloads, one per row, the nodes that they run on, and Samsa's targets relative to Kafka.

import { isDeepStrictEqual } from 'node:util'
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

const steadyRowNames = [
  'cluster-steady-200-tls',
  'cluster-steady-1000-tls',
  'cluster-steady-5000-tls',
  'cluster-steady-1000',
  'cluster-steady-5000',
  'cluster-steady-many',
  'steady-1000-tls',
  'steady-5000-tls',
  'steady-1000',
  'steady-5000',
] as const

/** The rows that `npm run bench` measures by default, in the order of the page. */
export const mainRowNames = [
  'cluster-steady-1000-tls',
  'cluster-steady-5000-tls',
  'cluster-steady-5000',
  'cluster-steady-many',
  'steady-1000',
  'cluster-produce-1k-tls',
  'cluster-produce-1k',
  'cluster-durable',
  'produce-1k',
  'consume-1k',
  'idle',
] as const
export const otherRowNames = [
  'cluster-steady-200-tls',
  'cluster-steady-1000',
  'steady-1000-tls',
  'steady-5000-tls',
  'steady-5000',
  'produce-1k-lz4',
  'produce-1k-zstd',
  'produce-100b',
  'small-light',
  'small-kafka',
  'share',
  'end-to-end',
  'cluster-produce-100b',
  'cluster-consume-1k',
  'cluster-end-to-end',
  'cluster-kill',
] as const
export const rowNames = [...mainRowNames, ...otherRowNames] as const
export type RowName = (typeof rowNames)[number]
export type SteadyRowName = (typeof steadyRowNames)[number]
export type LoadRowName = Exclude<RowName, SteadyRowName | 'idle' | 'cluster-kill'>

export function isSteady(name: string): name is SteadyRowName {
  return name in steadyRows
}

export interface Setup {
  /** Also the replicas of each topic. */
  nodes: number
  /** For clients and between nodes. */
  hasTls: boolean
}

/** Rows that share their nodes. */
export interface Group {
  setup: Setup
  names: readonly RowName[]
}

function setupOf(name: RowName): Setup {
  return { nodes: name.startsWith('cluster-') ? 3 : 1, hasTls: name.endsWith('-tls') }
}

/** The groups and their rows in the order in which they are measured. */
export function groupsOf(names: readonly RowName[]): Group[] {
  const ordered = [...new Set(names)].toSorted((a, b) => turnOf(a) - turnOf(b))
  return [1, 3]
    .flatMap((nodes) => [false, true].map((hasTls) => ({ nodes, hasTls })))
    .map((setup) => ({
      setup,
      names: ordered.filter((name) => isDeepStrictEqual(setupOf(name), setup)),
    }))
    .filter((group) => group.names.length > 0)
}

/**
 * Idle comes before any load. Steady loads follow those at full speed and go from heavy to light,
 * so that the JIT compilers have done the most where they would weigh the most. Then come the rows
 * that leave something behind: a thousand partitions to delete, and a dead node.
 */
function turnOf(name: RowName): number {
  if (name === 'idle') return 0
  if (name === 'cluster-steady-many') return 3
  if (name === 'cluster-kill') return 4
  return isSteady(name) ? 2 + 1 / steadyRows[name].recordsPerSecond : 1
}

/** The naive relay has neither TLS nor fetch sessions, and serves only steady loads. */
export function isRunBy(name: RowName, system: string): boolean {
  if (system !== 'relay') return true
  return isSteady(name) && !setupOf(name).hasTls && steadyRows[name].producers === 1
}

export function titleOf(name: RowName): string {
  if (name === 'idle') return 'an idle node'
  if (name === 'cluster-kill') return 'three nodes: the active controller is killed'
  const { nodes, hasTls } = setupOf(name)
  const { title } = isSteady(name) ? steadyRows[name] : rows[name]
  return `${nodes === 1 ? 'one node' : 'three nodes'}${hasTls ? ', TLS' : ''}: ${title}`
}

/** Limits as fractions of Kafka's figures: the maximum CPU time and p99, and the minimum rate. */
export interface Share {
  cost?: number
  rate?: number
  p99?: number
}

/** Producers with acks=all at a fixed rate, and one consumer at the end of the log. */
export interface SteadyRow {
  title: string
  recordsPerSecond: number
  producers: number
  partitions: number
  required?: Share
  goal?: Share
}

export const steadyRecordBytes = 1024

function steady(recordsPerSecond: number): SteadyRow {
  const title = `${recordsPerSecond.toLocaleString('en')} records/s`
  return { title, recordsPerSecond, producers: 1, partitions: 6 }
}

export const steadyRows: Record<SteadyRowName, SteadyRow> = {
  'cluster-steady-200-tls': steady(200),
  'cluster-steady-1000-tls': steady(1_000),
  'cluster-steady-5000-tls': steady(5_000),
  'cluster-steady-1000': { ...steady(1_000), goal: { p99: 0.5 } },
  'cluster-steady-5000': { ...steady(5_000), goal: { p99: 0.5 } },
  'cluster-steady-many': {
    title: '1,000 records/s from 100 producers to 1,000 partitions',
    recordsPerSecond: 1_000,
    producers: 100,
    partitions: 1_000,
  },
  'steady-1000-tls': steady(1_000),
  'steady-5000-tls': steady(5_000),
  'steady-1000': steady(1_000),
  'steady-5000': steady(5_000),
}

/** A fixed number of records, as fast as the clients can. */
export interface Row {
  title: string
  records: number
  recordBytes: number
  partitions: number
  /** Of the topic. */
  configs?: Readonly<Record<string, string>>
  /** The unit of work that CPU time is divided by. */
  per: 'gigabyte' | 'record'
  /** Whether the run reads what the warm-up has stored. */
  reads?: boolean
  required?: Share
  goal?: Share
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
  goal: { cost: 0.6 },
}

export const rows: Record<LoadRowName, Row> = {
  'produce-1k': {
    title: 'produce 1 KiB, acks=all',
    records: gigabyteOf1k,
    recordBytes: 1024,
    required: { cost: 0.75, rate: 1.1 },
    goal: { cost: 0.6, rate: 1.2 },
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
    goal: { cost: 0.6 },
    ...producing(),
  },
  'small-light': {
    title: 'one record of 200 B a request, light load',
    records: smallRequests,
    recordBytes: smallRecordBytes,
    partitions: 6,
    per: 'record',
    required: { cost: 0.35 },
    goal: { cost: 0.2 },
    warmUp: lightLoad,
    measure: lightLoad,
  },
  'small-kafka': {
    title: "one record of 200 B a batch, Kafka's producer",
    records: smallRequests * 2,
    recordBytes: smallRecordBytes,
    required: { cost: 0.8 },
    goal: { cost: 0.5 },
    ...producing({ batchBytes: 1 }),
    per: 'record',
  },
  'consume-1k': {
    title: 'consume 1 KiB',
    records: gigabyteOf1k,
    recordBytes: 1024,
    required: { cost: 0.7 },
    goal: { cost: 0.5 },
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
    title: 'produce 1 KiB, acks=all',
    records: gigabyteOf1k / 2,
    recordBytes: 1024,
    required: { cost: 0.38, rate: 1.6 },
    goal: { cost: 0.3, rate: 2.2 },
    ...producing(),
  },
  'cluster-produce-1k-tls': {
    title: 'produce 1 KiB, acks=all',
    records: gigabyteOf1k * 0.4,
    recordBytes: 1024,
    goal: { cost: 0.35, rate: 2 },
    ...producing(),
  },
  'cluster-durable': {
    title: 'produce 1 KiB, acks=all, flush.messages=1',
    records: gigabyteOf1k / 10,
    recordBytes: 1024,
    configs: { 'flush.messages': '1' },
    goal: { cost: 0.5, rate: 2 },
    ...producing(),
  },
  'cluster-produce-100b': {
    title: 'produce 100 B, acks=all',
    records: gigabyteOf100b / 4,
    recordBytes: 100,
    ...producing(),
  },
  'cluster-consume-1k': {
    title: 'consume 1 KiB',
    records: gigabyteOf1k / 2,
    recordBytes: 1024,
    ...reading(consume),
  },
  'cluster-end-to-end': {
    title: 'end to end, 100 B, one at a time',
    records: roundTrips / 4,
    recordBytes: 100,
    ...oneByOne,
  },
}

/** Limits for an idle built node: absolute, not relative to Kafka. */
export const idleLimits = {
  required: { residentMb: 90, cpuMsPerSecond: 10 },
  goal: { residentMb: 80, cpuMsPerSecond: 5 },
}
