// The index of a hold log is derived from the log: pending, replaced and in-flight records.

import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { carriedHeader } from '@samsa/broker/queues/held/carried'
import { fold } from '@samsa/broker/queues/held/fold'
import { HoldIndex } from '@samsa/broker/queues/held/hold-index'
import { HoldIndexes } from '@samsa/broker/queues/held/hold-indexes'
import { IndexFile } from '@samsa/broker/queues/held/index-file'
import {
  dueAsBefore,
  journalBatch,
  type Part,
  removalParts,
} from '@samsa/broker/queues/held/journal'
import { nameDigest } from '@samsa/broker/queues/held/names'
import { batchAttribute, setBaseOffset, setHoldBits } from '@samsa/proto/record/batch'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'

const appendedMs = 1_000
const questions = { firstMs: 60, intervalMs: 100, max: 2 }
const folding = { isOwn: false, questions }
let directory: string
let index: HoldIndex

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'samsa-held-'))
  index = new HoldIndex(join(directory, 'held.index'))
})
afterEach(() => {
  index.close()
  rmSync(directory, { recursive: true })
})

type Headers = Readonly<Record<string, string | number>>

/** Folds records with these headers, in one batch. */
function add(records: readonly Headers[], options: BatchOptions = {}): void {
  const baseOffset = index.position.offset
  const built = records.map((headers) => ({
    key: null,
    value: null,
    timestampMs: 1,
    headers: Object.entries(headers).map(([key, value]) => ({
      key,
      value: Buffer.from(`${value}`),
    })),
  }))
  fold(index, encodeBatch(built, { logAppendTimeMs: appendedMs, ...options, baseOffset }), folding)
}

function addControl(batch: Buffer): void {
  setBaseOffset(batch, 0, index.position.offset)
  fold(index, batch, folding)
}

function part(offsets: readonly number[], postponed: Part['postponed'] = []): Part {
  const topicId = 'A'.repeat(21).concat('Q')
  const location = { topicId, partition: 0, isQuestion: false }
  return { ...location, producerId: 5, afterOffset: 7, offsets, postponed }
}

const journal = (...parts: Part[]) => addControl(journalBatch(parts, appendedMs))

function call(offsets: readonly number[], atMs: number): void {
  addControl(journalBatch([{ ...part(offsets), partition: 1, isQuestion: true }], atMs))
}

function due(
  nowMs: number,
  busy: number[] = [],
  isQuestion = false,
): [offset: number, dueMs: number][] {
  const found = index.due({ nowMs, isQuestion, partitionCount: 2, busy, limit: 100 })
  return found.map(({ offset, dueMs }) => [offset, dueMs])
}

describe('the index of a hold log', () => {
  it('returns due records ordered by due time, then by offset', () => {
    add([{ 'x-delay-ms': 50 }, { 'x-deliver-at': 1_020 }, {}, { 'x-deliver-at': 1_050 }])
    expect(due(1_019)).toEqual([[2, 0]])
    expect(due(1_050)).toEqual([
      [2, 0],
      [1, 1_020],
      [0, 1_050],
      [3, 1_050],
    ])
    expect(index.nextDueMs(1_020)).toBe(1_050)
  })

  it('replaces a record by a later one with its x-delay-id, and removes it on cancel', () => {
    add([
      { 'x-delay-ms': 50, 'x-delay-id': 'a' },
      { 'x-delay-ms': 50, 'x-delay-id': 'b' },
    ])
    add([{ 'x-delay-ms': 10, 'x-delay-id': 'a' }])
    add([{ 'x-delay-cancel': 1, 'x-delay-id': 'b' }])
    expect(due(9_999)).toEqual([[2, 1_010]])
    expect(index).toMatchObject({ pending: 1, cancelled: 2, firstOffset: 2 })
  })

  it('does not return records as due while their delivery is in flight', () => {
    add([{ 'x-delay-ms': 5, 'x-delay-id': 'a' }, { 'x-delay-ms': 6 }, { 'x-delay-ms': 7 }])
    journal(part([0, 1]))
    expect(due(9_999)).toEqual([[2, 1_007]])
    expect(index.parts()).toMatchObject([{ offsets: [0, 1], producerId: 5, afterOffset: 7 }])
    // The cancellation comes too late: delivery has begun.
    add([{ 'x-delay-cancel': 1, 'x-delay-id': 'a' }])
    expect(index).toMatchObject({ pending: 3, firstOffset: 0 })
    journal(
      part(
        [],
        [
          { offset: 0, dueMs: dueAsBefore },
          { offset: 1, dueMs: 1_100 },
        ],
      ),
    )
    expect(due(9_999)).toEqual([
      [0, 1_005],
      [2, 1_007],
      [1, 1_100],
    ])
    journal(part([0, 2, 1]))
    journal(part([]))
    expect(index).toMatchObject({ pending: 0, firstOffset: null })
    expect(index.parts()).toEqual([])
  })

  it('counts records of a transaction once that is committed', () => {
    const producer = { producerId: 9, producerEpoch: 0, baseSequence: 0, isTransactional: true }
    const end = { producerId: 9, producerEpoch: 0, timestampMs: 1 }
    add([{ 'x-delay-ms': 5 }], producer)
    add([{}])
    expect(due(9_999)).toEqual([[1, 0]])
    expect(index.firstOffset).toBe(0)
    addControl(encodeEndTransactionMarker({ type: 'commit', coordinatorEpoch: 0 }, end))
    expect(due(9_999)).toHaveLength(2)
    add([{}], producer)
    addControl(encodeEndTransactionMarker({ type: 'abort', coordinatorEpoch: 0 }, end))
    expect(due(9_999)).toHaveLength(2)
  })

  it('omits records for a busy partition', () => {
    const records = ['a', 'b', 'c', 'd', 'e'].map((key) => ({ key: Buffer.from(key), value: null }))
    fold(index, encodeBatch(records, { logAppendTimeMs: appendedMs }), folding)
    const [even, odd] = [due(1, [1]), due(1, [0])]
    expect(even.length + odd.length).toBe(5)
    expect(even.length * odd.length).toBeGreaterThan(0)
    expect(due(1)).toHaveLength(5)
  })

  it('survives a killed process, and is merely behind without its unsynced writes', () => {
    add([{ 'x-delay-ms': 5 }])
    const synced = index.position
    index.close()
    index = new HoldIndex(join(directory, 'held.index'))
    add([{ 'x-delay-ms': 5 }])
    const opened = (name: string, ends: readonly string[]) => {
      const path = join(directory, name)
      for (const end of ends) copyFileSync(`${directory}/held.index${end}`, path + end)
      const found = new HoldIndex(path)
      found.close()
      return [found.position, found.pending]
    }
    expect(opened('killed', ['', '-wal'])).toEqual([index.position, 2])
    expect(opened('snapshot', [''])).toEqual([synced, 1])
  })

  it('syncs its checkpoints, so that no snapshot of the volume has a torn file', () => {
    const file = new IndexFile(join(directory, 'other.index'))
    const normal = 1
    expect(file.get('pragma journal_mode')).toEqual({ journal_mode: 'wal' })
    expect(file.get('pragma synchronous')).toEqual({ synchronous: normal })
    file.close()
  })

  it('does not trust a file in the format whose writes were never synced', () => {
    const path = join(directory, 'earlier.index')
    const earlier = new DatabaseSync(path)
    earlier.exec('pragma user_version = 2')
    earlier.close()
    expect(() => new HoldIndex(path)).toThrow('another format')
  })

  it('schedules a limited number of checks for undecided half messages', () => {
    const questionsDue = (nowMs: number) => due(nowMs, [], true)
    add([{ 'x-half-id': 'a' }, { 'x-half-id': 'b' }, { 'x-half-id': 'c' }])
    expect([due(9_999), questionsDue(1_059)]).toEqual([[], []])
    expect(questionsDue(1_060)).toHaveLength(3)
    call([0, 1, 2], 1_060)
    expect(questionsDue(9_999)).toEqual([])
    // Both decisions arrive while the check request is in flight, and both outlive it.
    add([{ 'x-half-commit': 'a' }, { 'x-half-rollback': 'b' }])
    call([], 1_070)
    expect(due(9_999)).toEqual([[0, 0]])
    expect(index).toMatchObject({ pending: 2, firstOffset: 0 })
    expect(questionsDue(9_999)).toEqual([[2, 1_170]])
    call([2], 1_170)
    call([], 1_180)
    expect(questionsDue(1e12)).toEqual([])
    expect(index.list(null, 9)).toMatchObject([{ offset: 0 }, { offset: 2, isUndecided: true }])
    // The first decision counts.
    add([{ 'x-half-commit': 'c' }, { 'x-half-rollback': 'c' }, { 'x-half-id': 'c' }])
    expect(due(9_999)).toEqual([
      [0, 0],
      [2, 0],
    ])
  })

  it('delivers a half message that was committed after its check was planned', () => {
    add([{ 'x-half-id': 'a' }, { 'x-half-commit': 'a' }])
    call([0], 1_060)
    expect(due(9_999)).toEqual([[0, 0]])
    journal(part([0]))
    call([], 1_070)
    expect(due(9_999)).toEqual([])
    journal(part([]))
    expect(index).toMatchObject({ pending: 0, firstOffset: null })
  })

  it('keeps the ids of half messages apart from those of delayed records', () => {
    const id = 'half message a'
    add([{ 'x-half-id': 'a' }, { 'x-delay-cancel': 1, 'x-delay-id': id }])
    add([{ 'x-delay-ms': 5, 'x-delay-id': id }])
    expect([index.pending, index.cancelled]).toEqual([2, 0])
    expect(index.list(nameDigest(id), 9)).toMatchObject([{ offset: 2 }])
    add([{ 'x-half-commit': 'a' }, { 'x-half-id': 'a' }, { 'x-half-rollback': 'a' }])
    expect(due(9_999)).toEqual([
      [0, 0],
      [2, 1_005],
    ])
  })

  it('forgets records below the log start offset', () => {
    add([{ 'x-delay-ms': 5 }, { 'x-delay-ms': 6 }])
    index.forgetBefore(1)
    expect(index).toMatchObject({ pending: 1, firstOffset: 1 })
  })

  it('counts right if the process is killed after it has forgotten records', () => {
    add([{ 'x-delay-ms': 5 }, { 'x-delay-ms': 6 }])
    index.forgetBefore(1)
    const killed = join(directory, 'killed')
    for (const end of ['', '-wal']) copyFileSync(`${directory}/held.index${end}`, killed + end)
    const found = new HoldIndex(killed)
    expect([found.pending, found.firstOffset]).toEqual([1, 1])
    found.close()
  })

  it('is recreated once it turns out to be damaged', () => {
    const path = join(directory, 'damaged.index')
    const built = new HoldIndex(path)
    const records = Array.from({ length: 2_000 }, () => ({ key: null, value: null }))
    fold(built, encodeBatch(records, { logAppendTimeMs: appendedMs }), folding)
    built.close()
    // The first pages, which are read on opening, stay intact.
    const bytes = readFileSync(path)
    writeFileSync(path, bytes.fill(0xff, 18 * 4096))
    const indexes = new HoldIndexes()
    const open = () => indexes.respond({ type: 'open', path, isNew: false })
    const list = () => indexes.respond({ type: 'list', path, name: null, limit: 10_000 })
    expect(() => {
      open()
      list()
    }).toThrow('malformed')
    expect(open()).toMatchObject({ position: { offset: 0 }, pending: 0 })
    expect(list()).toEqual([])
    indexes.respond({ type: 'close', path })
  })
})

describe('names', () => {
  const delayed = { 'x-delay-ms': 5, 'x-delay-id': 'a' }
  const cancel = { 'x-delay-cancel': 1, 'x-delay-id': 'a' }
  const waiting = () => index.list(null, 99).map(({ offset }) => offset)

  function send(key: string | null, given: Headers, bits: number = batchAttribute.keyedNames) {
    const headers = Object.entries(given).map(([name, value]) => {
      return { key: name, value: Buffer.from(`${value}`) }
    })
    const record = { key: key === null ? null : Buffer.from(key), value: null, headers }
    const batch = encodeBatch([record], { logAppendTimeMs: appendedMs })
    setHoldBits(batch, 0, bits)
    addControl(batch)
  }

  it('replace and cancel only records of the same key; a cancel without a key matches any', () => {
    for (const key of ['k', 'l', '', null, 'k', null]) send(key, delayed)
    expect(waiting()).toEqual([1, 2, 4, 5])
    send('l', cancel)
    expect(index.list(nameDigest('a'), 99).map(({ offset }) => offset)).toEqual([2, 4, 5])
    send(null, cancel)
    expect(waiting()).toEqual([])
  })

  it('decide only half messages of the same key; a decision without a key matches any', () => {
    for (const key of ['k', 'l', 'm', 'n']) send(key, { 'x-half-id': 'a' })
    send('l', { 'x-half-commit': 'a' })
    send('m', { 'x-half-rollback': 'a' })
    expect(due(0)).toEqual([[1, 0]])
    send(null, { 'x-half-commit': 'a' })
    expect(due(0).map(([offset]) => offset)).toEqual([0, 1, 3])
  })

  it("keep a topic from growing, unless they are those of RocketMQ's messages", () => {
    const id = `${'0A'.repeat(16)}.7`
    send('k', { 'x-half-id': id })
    send('k', { ...delayed, 'x-delay-id': id })
    send('k', { 'x-half-id': 'order.7' })
    expect([index.countWaiting('named'), index.countWaiting('all')]).toEqual([1, 3])
    send(null, { 'x-half-rollback': id })
    send('k', { ...cancel, 'x-delay-id': id })
    expect(waiting()).toEqual([2])
  })

  it('count for all keys in batches that an earlier release may have read', () => {
    for (const key of ['k', 'l']) send(key, delayed, 0)
    expect(waiting()).toEqual([1])
    send('m', delayed)
    expect(waiting()).toEqual([1, 2])
    send('l', cancel)
    expect(waiting()).toEqual([2])
  })
})

describe('carried records', () => {
  const query = { beforeOffset: 99, recordsMax: 9, bytesMax: 1e6 }
  const toCarry = () => index.stored.toCarry(query, new Set()).map(({ offset }) => offset)

  /** The copy of a delayed record, or of a half message after `asked` questions. */
  function carry(offset: number, dueMs: number, asked: number | null = null): void {
    const facts = { offset, dueMs, asked, isNamed: true, appendedMs, compression: 'none' } as const
    const name = { key: asked === null ? 'x-delay-id' : 'x-half-id', value: Buffer.from('a') }
    const batch = encodeBatch([{ key: null, value: null, headers: [name, carriedHeader(facts)] }])
    setHoldBits(batch, 0, batchAttribute.holding | batchAttribute.carried)
    addControl(batch)
  }

  it('keep their offset and order, and pin the log only where their copy is', () => {
    add([{ 'x-delay-ms': 5, 'x-delay-id': 'a' }, { 'x-delay-ms': 5 }])
    carry(0, 1_005)
    index.forgetBefore(1)
    expect(index).toMatchObject({ pending: 2, firstOffset: 1 })
    expect(due(9_999).map(([offset]) => offset)).toEqual([0, 1])
    expect(index.stored.of([1, 0])).toEqual([1, 2])
    expect(toCarry()).toEqual([1, 0])
    index.forgetBefore(3)
    expect(index).toMatchObject({ pending: 0, firstOffset: null })
  })

  it('keep the count of their questions in an index that has not seen the original', () => {
    index.change({ offset: 50, leaderEpoch: 0 }, () => {})
    carry(7, 2_000, 1)
    expect(due(2_000, [], true)).toEqual([[7, 2_000]])
    call([7], 2_000)
    call([], 2_000)
    expect(due(1e12, [], true)).toEqual([])
    add([{ 'x-half-commit': 'a' }])
    expect(due(0)).toEqual([[7, 0]])
  })

  it('do not count as delivered by a part whose end the index has missed', () => {
    add([{ 'x-delay-ms': 5, 'x-delay-id': 'a' }])
    journal(part([0]))
    carry(0, 60_000)
    journal(part([]))
    expect(due(60_000)).toEqual([[0, 60_000]])
  })

  it('do not include those in flight, or those that an open transaction may cancel', () => {
    add([{ 'x-delay-ms': 5 }, { 'x-half-id': 'a' }, { 'x-half-id': 'b' }])
    journal(part([0]))
    const producer = { producerId: 9, producerEpoch: 0, baseSequence: 0, isTransactional: true }
    add([{ 'x-half-rollback': 'a' }], producer)
    expect(toCarry()).toEqual([2])
  })
})

describe('a transaction that acts on a later record', () => {
  function overtake(first: Headers, second: Headers): void {
    const producer = { producerId: 9, producerEpoch: 0, timestampMs: 1 }
    add([first], { ...producer, baseSequence: 0, isTransactional: true })
    add([second])
    addControl(encodeEndTransactionMarker({ type: 'commit', coordinatorEpoch: 0 }, producer))
  }
  const delayed = { 'x-delay-id': 'a', 'x-delay-ms': 5 }

  it('keeps the log until the journal names the replaced record', () => {
    overtake(delayed, delayed)
    journal(part([0]), part([]))
    expect([index.pending, index.firstOffset, index.overtaken.removed()]).toEqual([0, 0, [1]])
    journal(...removalParts([1]))
    expect([index.firstOffset, index.overtaken.removed(), index.parts()]).toEqual([null, [], []])
  })

  it('keeps the log until the committed half message is delivered', () => {
    overtake({ 'x-half-commit': 'a' }, { 'x-half-id': 'a' })
    expect([index.firstOffset, index.overtaken.removed()]).toEqual([0, []])
    journal(part([1]), part([]))
    expect(index.firstOffset).toBeNull()
  })

  it('is still to be named after a user has deleted the cancel', () => {
    overtake({ 'x-delay-id': 'a', 'x-delay-cancel': 'yes' }, delayed)
    index.forgetBefore(1)
    expect([index.firstOffset, index.overtaken.removed()]).toEqual([1, [1]])
    index.forgetBefore(2)
    expect([index.firstOffset, index.overtaken.removed()]).toEqual([null, []])
  })
})

describe('the backlog of a stalled partition', () => {
  const backlog = 1_000
  const entry = { sizeBytes: 1, name: null, location: null, kind: 'record' } as const

  /** Partition 0 of 2 is stalled; `plan` also counts the rows that its query looks at. */
  function stalled(dueMs: number) {
    const exec = vi.spyOn(DatabaseSync.prototype, 'exec')
    index.close()
    index = new HoldIndex(':memory:')
    const db = exec.mock.contexts.at(-1) as DatabaseSync
    exec.mockRestore()
    let rows = 0
    db.function('seen', (_offset) => ++rows)
    for (let offset = 0; offset < backlog; offset++) {
      index.add({ ...entry, offset, dueMs, keyHash: 0 })
    }
    return (nowMs: number, busy: number[]) => {
      rows = 0
      db.exec('create temp view held as select * from main.held where seen(offset)')
      const offsets = due(nowMs, busy).map(([offset]) => offset)
      db.exec('drop view temp.held')
      return { offsets, rows }
    }
  }

  it.each([
    [0, 0],
    [0, 50],
    [50, 0],
    [50, 50],
  ])('due at %i is scanned once, while records due at %i are delivered', (backlogMs, dueMs) => {
    const plan = stalled(backlogMs)
    expect(plan(100, [0])).toEqual({ offsets: [], rows: backlog })
    for (let offset = backlog; offset < backlog + 3; offset++) {
      index.add({ ...entry, offset, dueMs, keyHash: 1 })
      const { offsets, rows } = plan(100, [0])
      expect(offsets).toEqual([offset])
      expect(rows).toBeLessThan(10)
      journal({ ...part(offsets), partition: 1 })
    }
    expect(plan(100, []).offsets[0]).toBe(0)
  })

  it('is not scanned again for each of its parts when the partition recovers', () => {
    const plan = stalled(50)
    plan(100, [0])
    for (const first of [0, 100, 200]) {
      const { offsets } = plan(100, [])
      expect(offsets[0]).toBe(first)
      journal(part(offsets))
      expect(plan(100, [0])).toEqual({ offsets: [], rows: 0 })
    }
  })
})
