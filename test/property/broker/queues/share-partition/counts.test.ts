// The counts of records, of a group's messages and of dead letters are those of a plain list,
// whatever the log holds, however little the index may keep, and with or without members.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import type { Leading } from '@samsa/broker/partition/replica/leading'
import { LogCounts } from '@samsa/broker/queues/share-partition/count/log-counts'
import { RecordCounts } from '@samsa/broker/queues/share-partition/count/record-counts'
import { deadLetterHeaders, redrivenHeaders } from '@samsa/proto/record/dead-letter'
import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import {
  cleanAll,
  compacted,
  endTransaction,
  keyed,
  recordsOf,
} from '../../../../support/disk/compacted-log.ts'
import {
  appendAll,
  FakeTime,
  logConfig,
  openLog,
  openManager,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'
import { queueBatch } from '../../../../support/queue-records.ts'
import {
  loaded,
  openSharePartitions,
  settled,
  takeFrom,
} from '../../../../support/share-partition.ts'

const queue = {
  holdsRecords: true,
  queue: { ...logConfig.queue, isEnabled: true, ttlMs: Infinity },
}
const time = new FakeTime()
const lookUps = { decompressorOf: () => async (batch: Buffer) => batch }
const services = { lookUps, clock: time, timers: time }

type Cell = 'record' | 'open' | 'aborted' | 'none'

/** What each offset of a log has. */
class Model {
  readonly cells: Cell[] = []
  readonly #log: PartitionLog
  #sequence = 0

  constructor(log: PartitionLog) {
    this.#log = log
  }

  /** A record for each flag, which is delayed if the flag is set and the topic can hold it. */
  async write(flags: readonly boolean[], isTransactional = false): Promise<void> {
    const holds = this.#log.config.holdsRecords && !isTransactional
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: this.#sequence }
    const options = isTransactional ? { ...producer, isTransactional } : {}
    const batch = this.#log.config.cleanupPolicy.compact
      ? keyed(
          flags.map((flag, at) => [flag ? 'often' : `${this.cells.length + at}`, 'x'.repeat(100)]),
          options,
        )
      : queueBatch(
          flags.map((flag) => (flag && holds ? { headers: { 'x-delay-ms': '60000' } } : {})),
          options,
        )
    await appendAll(this.#log, [batch])
    if (isTransactional) this.#sequence += flags.length
    const shown = isTransactional ? 'open' : 'record'
    this.cells.push(...flags.map((flag) => (flag && holds ? 'none' : shown)))
  }

  async end(type: 'commit' | 'abort'): Promise<void> {
    if (!this.cells.includes('open')) return
    await endTransaction(this.#log, { type, producerId: 7 })
    for (const [at, cell] of this.cells.entries()) {
      if (cell === 'open') this.cells[at] = type === 'commit' ? 'record' : 'aborted'
    }
    this.cells.push('none')
  }

  /** The offsets that a consumer gets. */
  visible(committed: boolean): number[] {
    const open = this.cells.indexOf('open')
    return this.cells.flatMap((cell, at) => {
      const isSeen = committed ? cell === 'record' && (open < 0 || at < open) : cell !== 'none'
      return isSeen && at >= this.#log.logStartOffset ? [at] : []
    })
  }
}

const writes = ['write', 'write', 'write', 'transact', 'commit', 'abort'] as const

function steps<Kind extends string>(...kinds: Kind[]) {
  const step = fc.record({
    kind: fc.constantFrom<Kind | (typeof writes)[number]>(...writes, ...kinds),
    flags: fc.array(fc.boolean(), { minLength: 1, maxLength: 6 }),
    at: fc.nat(1_000),
  })
  return fc.array(step, { minLength: 20, maxLength: 60 })
}

async function write(model: Model, { kind, flags }: { kind: string; flags: boolean[] }) {
  if (kind === 'write' || kind === 'transact') await model.write(flags, kind === 'transact')
  if (kind === 'commit' || kind === 'abort') await model.end(kind)
}

it('counts the records from any offset on', async () => {
  const history = steps('ask', 'ask', 'ask', 'trim', 'clean')
  const limits = fc.constantFrom(4, 4_096)
  await fc.assert(
    fc.property(history, fc.boolean(), limits, async (all, isQueue, pointsMax) => {
      const manager = await openManager(new MemoryDisk())
      const log = await openLog(manager, isQueue ? queue : compacted)
      const model = new Model(log)
      const options = { ...services, turns: new LimitedTasks(1), pointsMax }
      const counts = [false, true].map((committed) => new RecordCounts(log, committed, options))
      const logCounts = new LogCounts(services)
      for (const step of all) {
        await write(model, step)
        const offset = step.at % (log.highWatermark + 1)
        if (step.kind === 'trim') await log.deleteRecords(Math.min(offset, log.lastStableOffset))
        if (step.kind === 'clean' && !isQueue) {
          await log.flush()
          await cleanAll(manager)
          const kept = new Set((await recordsOf(log)).map((record) => record.offset))
          for (const at of model.cells.keys()) {
            if (!kept.has(at) && model.cells[at] !== 'open') model.cells[at] = 'none'
          }
        }
        if (step.kind !== 'ask') continue
        const expected = [false, true].map((committed) => model.visible(committed))
        const found = await Promise.all(counts.map((one) => one.records(offset)))
        expect(found).toEqual(expected.map((seen) => seen.filter((at) => at >= offset).length))
        const work = model.visible(false).filter((at) => model.cells[at] !== 'aborted')
        expect(await logCounts.lag(log, offset)).toBe(work.filter((at) => at >= offset).length)
      }
      await manager.close()
    }),
    { numRuns: 150 },
  )
})

it("counts a group's messages by state, with and without its share partition", async () => {
  const history = steps('take', 'take', 'accept', 'retry', 'cancel', 'leave', 'purge')
  await fc.assert(
    fc.property(history, fc.boolean(), async (all, isReadCommitted) => {
      const settings = { isReadCommitted, retryDelaysMs: [3_600_000], hasPriorities: false }
      const { partition, sharePartitions } = await openSharePartitions(settings, queue.queue, queue)
      const model = new Model(partition.log)
      const leading = (await partition.lead()) as unknown as Leading
      const states = new Map<number, 'locked' | 'paused' | 'done'>()
      const having = (state?: string) =>
        model.visible(isReadCommitted).filter((at) => states.get(at) === state)
      await loaded(sharePartitions)
      for (const step of all) {
        await write(model, step)
        if (!(writes as readonly string[]).includes(step.kind)) {
          const shared = await loaded(sharePartitions)
          const pick = (offsets: number[]) => offsets.slice(step.at % (offsets.length || 1), 1e9)[0]
          const [locked, ready] = [pick(having('locked')), pick(having())]
          if (step.kind === 'take') {
            const { offsets } = await takeFrom(shared, step.flags.length)
            for (const at of offsets) states.set(at, 'locked')
          } else if (step.kind === 'cancel' && ready !== undefined) {
            shared.change((core) => core.cancel([ready]))
            states.set(ready, 'done')
          } else if (step.kind === 'purge') {
            const waiting = [...having(), ...having('paused')]
            await shared.prepareBacklog()
            expect(shared.purge()).toBe(waiting.length)
            for (const at of waiting) states.set(at, 'done')
          } else if (step.kind === 'leave') {
            await shared.stored()
            shared.end('NOT_LEADER_OR_FOLLOWER')
            for (const at of having('locked')) states.delete(at)
          } else if (locked !== undefined && step.kind !== 'cancel') {
            const acknowledgeTypes = [step.kind === 'accept' ? 1 : 2]
            const batch = { firstOffset: locked, lastOffset: locked, acknowledgeTypes }
            expect(await shared.acknowledge(1, [batch])).toBeNull()
            states.set(locked, step.kind === 'accept' ? 'done' : 'paused')
          }
          await settled()
        }
        const [ready, locked, paused] = [having(), having('locked'), having('paused')]
        expect(await sharePartitions.backlog('group', leading)).toEqual({
          ready: ready.length,
          locked: locked.length,
          paused: paused.length,
          dying: 0,
        })
      }
    }),
    { numRuns: 60 },
  )
})

it('counts the dead letters that were neither sent back nor deleted', async () => {
  const step = fc.record({
    kind: fc.constantFrom('letter', 'letter', 'letter', 'note', 'trim', 'ask'),
    group: fc.constantFrom('a', 'a', 'b'),
    topic: fc.constantFrom('x', 'x', 'y'),
    at: fc.nat(1_000),
    length: fc.nat(4),
  })
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 60 }), async (all) => {
      const log = await openLog(await openManager(new MemoryDisk()))
      const counts = new LogCounts(services).letters(log)
      let letters: { offset: number; group: string; topic: string }[] = []
      for (const { kind, group, topic, at, length } of all) {
        const first = at % (log.logEndOffset + 1)
        if (kind === 'letter') {
          letters.push({ offset: log.logEndOffset, group, topic })
          const headers = { [deadLetterHeaders.group]: group, [deadLetterHeaders.topic]: topic }
          await appendAll(log, [queueBatch([{ headers }])])
        } else if (kind === 'note') {
          const isSent = (offset: number) => offset >= first && offset <= first + length
          letters = letters.filter((one) => one.group !== group || !isSent(one.offset))
          const offsets = `${first}-${first + length}`
          const headers = { [redrivenHeaders.group]: group, [redrivenHeaders.offsets]: offsets }
          await appendAll(log, [queueBatch([{ headers }])])
        } else if (kind === 'trim') {
          await log.deleteRecords(first >> 1)
          letters = letters.filter(({ offset }) => offset >= log.logStartOffset)
        } else {
          const own = letters.filter((one) => one.group === group)
          const byTopic = [...Map.groupBy(own, (one) => one.topic)]
          expect(await counts.of(group)).toEqual(new Map(byTopic.map(([k, v]) => [k, v.length])))
        }
      }
    }),
  )
})

it('reads a backlog once, and never the plain batches that it has seen written', async () => {
  const log = await openLog(await openManager(new MemoryDisk()), queue)
  const [model, counts, read] = [new Model(log), new LogCounts(services), vi.spyOn(log, 'read')]
  for (let batch = 0; batch < 50; batch++) await model.write([false, false])
  expect([await counts.lag(log, 0), read.mock.calls.length]).toEqual([100, 0])

  for (let batch = 0; batch < 500; batch++) await model.write([true, false])
  expect(await counts.lag(log, 0)).toBe(600)
  expect(read.mock.calls.map(([{ offset }]) => offset)).toEqual([100])
  await model.write([false])
  expect([await counts.lag(log, 0), await counts.lag(log, 601)]).toEqual([601, 251])
  expect(read).toHaveBeenCalledTimes(1)
})

it('counts offsets where a topic that is no queue would need long reads', async () => {
  const log = await openLog(await openManager(new MemoryDisk()))
  const model = new Model(log)
  await model.write([false], true)
  await model.end('commit')
  vi.spyOn(log, 'bytesWithin').mockResolvedValueOnce(2 ** 30)
  const counts = new LogCounts(services)
  expect([await counts.lag(log, 0), await counts.lag(log, 0)]).toEqual([2, 1])
})
