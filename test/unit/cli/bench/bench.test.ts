// The logic of the benchmark, with times that the test chooses.

import { PartitionBatches } from '@samsa/cli/bench/batches'
import { Meter } from '@samsa/cli/bench/meter'
import { Payload } from '@samsa/cli/bench/payload'
import { Schedule } from '@samsa/cli/bench/schedule'
import type { BenchSettings, Measurement } from '@samsa/cli/bench/types'
import { warningsOf } from '@samsa/cli/bench/warnings'
import { batchRecords } from '@samsa/proto/record/records'
import { describe, expect, it } from 'vitest'

const settings = {
  rate: 100,
  durationMs: 2_000,
  warmUpMs: 0,
  recordBytes: 100,
  batchBytes: 100_000,
  acks: 'all',
  compression: 'none',
  consumes: true,
} as const satisfies BenchSettings
const span = { measuredMs: 2_000, recordBytes: 100 }

function present<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('there is no batch')
  return value
}

function partitionOf(changes: Partial<BenchSettings> = {}) {
  const payload = new Payload(settings.recordBytes)
  const schedule = changes.rate === null ? null : new Schedule(settings, 1)
  const context = { settings: { ...settings, ...changes }, schedule, payload }
  return {
    payload,
    batches: new PartitionBatches(0, { ...context, producerId: 1, producerEpoch: 0 }),
  }
}

describe('a schedule', () => {
  it.each([1, 3, 7, 500])('gives each record to one of %i partitions', (count) => {
    const schedule = new Schedule({ ...settings, warmUpMs: 500 }, count)
    const times = Array.from({ length: count }, (_, partition) =>
      Array.from({ length: schedule.dueIn(partition, Infinity) }, (__, position) =>
        schedule.plannedMs(partition, position),
      ),
    )
    const expected = Array.from({ length: 250 }, (_, at) => at * 10 - 500)
    expect(times.flat().toSorted((a, b) => a - b)).toEqual(expected)
    expect(schedule.measuredDue(Infinity)).toBe(200)
  })

  it('has no record due before its time, and none after the last', () => {
    const schedule = new Schedule(settings, 1)
    expect([-1, 0, 9.9, 10].map((nowMs) => schedule.dueIn(0, nowMs))).toEqual([0, 1, 1, 2])
    expect([15, 1_989, 1_990].map((nowMs) => schedule.nextMs(nowMs))).toEqual([20, 1_990, null])
  })
})

describe("a partition's batches", () => {
  it('count a stall for every record that was due during it', () => {
    const { batches, payload } = partitionOf()
    const meter = new Meter()
    const first = present(batches.take(0, true))
    expect(batches.take(500, true)).toBeUndefined()
    batches.acknowledged(first, 1_000, meter)
    const late = present(batches.take(1_000, true))
    batches.acknowledged(late, 1_000, meter)
    const { records, latencyMs } = meter.flow(span)
    expect(records).toBe(101)
    // Counted from the sending, all but one would be 0.
    expect(latencyMs?.p50).toBeCloseTo(500, -1)
    expect(latencyMs?.p90).toBeCloseTo(900, -1)
    const stamps = [...batchRecords(late.records, 0, 1e6)].map(({ value }) =>
      payload.stampOf(value),
    )
    expect(stamps).toEqual(Array.from({ length: 100 }, (_, at) => 10 * (at + 1)))
  })

  it('stay within the batch size, and five at a time', () => {
    const { batches } = partitionOf({ rate: null, batchBytes: 1_000 })
    batches.acknowledged(present(batches.take(0, true)), 0, new Meter())
    const taken = Array.from({ length: 9 }, () => batches.take(0, true) ?? []).flat()
    expect(taken).toHaveLength(5)
    for (const { records } of taken) expect(records.length).toBeLessThanOrEqual(1_000)
  })

  it('are sent again in order, one at a time, after a failure', () => {
    const { batches } = partitionOf({ rate: null })
    const meter = new Meter()
    batches.acknowledged(present(batches.take(0, true)), 0, meter)
    const [first, second] = [present(batches.take(0, true)), present(batches.take(0, true))]
    batches.failed(first)
    expect(batches.take(0, true)).toBeUndefined()
    batches.isPaused = false
    expect(batches.take(0, true)).toBeUndefined()
    expect([first, second].map((one) => batches.followsFailure(one))).toEqual([false, true])
    batches.failed(second)
    batches.isPaused = false
    expect(batches.take(0, true)).toBe(first)
    expect(batches.take(0, true)).toBeUndefined()
    batches.acknowledged(first, 0, meter)
    expect(batches.take(0, false)).toBe(second)
  })
})

it('leaves out the warm-up, and counts a rate up to the last record', () => {
  const meter = new Meter()
  meter.record(-1, 5)
  expect(meter.flow(span)).toMatchObject({ records: 0, recordsPerSecond: 0, latencyMs: null })
  meter.record(0, 1)
  meter.record(0, 4_000)
  expect(meter.flow(span)).toMatchObject({ records: 2, recordsPerSecond: 0.5, bytesPerSecond: 50 })
})

it('knows only the records of its own run', () => {
  const [own, other] = [new Payload(16), new Payload(16)]
  const values = [own.next(1.5), other.next(1.5), Buffer.from('short'), null]
  expect(values.map((value) => own.stampOf(value))).toEqual([1.5, null, null, null])
})

describe('warnings', () => {
  const flow = { records: 200, recordsPerSecond: 100, bytesPerSecond: 1, latencyMs: null }
  const slow = { ...flow, recordsPerSecond: 90 }
  const good: Measurement = {
    measuredMs: 2_000,
    isInterrupted: false,
    produced: flow,
    consumed: flow,
    unsentRecords: 0,
    retriedBatches: 0,
    tool: { busyFraction: 0.2, timerDelayP99Ms: 1 },
  }

  it.each<[Partial<Measurement>, string[]]>([
    [{}, []],
    [{ produced: slow, consumed: slow }, ['rate-not-reached']],
    [{ unsentRecords: 1 }, ['rate-not-reached']],
    [{ unsentRecords: 1, isInterrupted: true }, []],
    [{ tool: { busyFraction: 0.9, timerDelayP99Ms: 50 } }, ['tool-busy']],
    [{ tool: { busyFraction: 0.2, timerDelayP99Ms: 50 } }, ['tool-delayed']],
    [{ consumed: { ...flow, records: 199 } }, ['records-missing']],
    [{ consumed: slow }, ['consumer-behind']],
    [{ consumed: null, retriedBatches: 1 }, ['retries']],
  ])('of %j are %j', (changes, expected) => {
    expect(warningsOf(settings, { ...good, ...changes }).map(({ id }) => id)).toEqual(expected)
  })
})
