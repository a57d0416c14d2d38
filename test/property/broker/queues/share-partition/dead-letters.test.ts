// Every record that a group gives up reaches its dead-letter topic exactly once, despite killed
// leaders, failed state writes and a dead-letter topic that refuses or does not answer.

import type { Persister } from '@samsa/broker/coordinator/share/persister'
import type { AppendOnceRequest } from '@samsa/broker/partition/io/append-once'
import type { DeadLetterTopics } from '@samsa/broker/queues/share-partition/dead-letters/letter-writer'
import type { SharePartition } from '@samsa/broker/queues/share-partition/share-partition'
import { SharePartitions } from '@samsa/broker/queues/share-partition/share-partitions'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { failureOf } from '../../../../support/counterexample.ts'
import {
  type DeadLetterLog,
  loaded,
  openSharePartitions,
  settled,
  takeFrom,
} from '../../../../support/share-partition.ts'

const kinds = ['produce', 'take', 'take', 'finish', 'finish', 'finish', 'time', 'kill'] as const
const faults = ['letters refused', 'letters unanswered', 'store refused', 'healed'] as const

const event = fc.record({
  kind: fc.constantFrom(...kinds, ...faults),
  size: fc.integer({ min: 1, max: 6 }),
  types: fc.array(fc.constantFrom(1, 2, 3, 3), { minLength: 6, maxLength: 6 }),
})

type Event = typeof event extends fc.Arbitrary<infer E> ? E : never

/** Deliberate leader bugs, each with the check that must detect it. */
const mistakes = {
  'archives a record before its letter is committed': 'has a dead letter',
  'ignores which letters are there': 'no letter is there twice',
} as const
type Mistake = keyof typeof mistakes

async function append(log: DeadLetterTopics, request: AppendOnceRequest, mistake: Mistake | null) {
  if (mistake === 'archives a record before its letter is committed') {
    return log.append(request).catch(() => ({ lastOffset: request.afterOffset, other: null }))
  }
  const response = await log.append(request)
  if (mistake === null || response.other === null) return response
  return log.append({ ...request, afterOffset: response.lastOffset })
}

/** A leader's outgoing calls: once it is killed, they are dropped and never answered. */
class Leader {
  #isKilled = false
  readonly sharePartitions: SharePartitions
  readonly mistake: Mistake | null

  constructor(
    options: Awaited<ReturnType<typeof openSharePartitions>>['options'],
    mistake: Mistake | null,
  ) {
    const { persister, deadLetters } = options
    this.mistake = mistake
    const persisterHere: Persister = {
      initialize: (key, state) => this.#unlessKilled(() => persister.initialize(key, state)),
      read: (key, epoch) => this.#unlessKilled(() => persister.read(key, epoch)),
      write: (key, write) => this.#unlessKilled(() => persister.write(key, write)),
      delete: (key) => this.#unlessKilled(() => persister.delete(key)),
      readSummary: (key, epoch) => this.#unlessKilled(() => persister.readSummary(key, epoch)),
    }
    const lettersHere: DeadLetterTopics = {
      find: (name) => deadLetters.find(name),
      hasDeadLetters: () => false,
      append: (request) => this.#unlessKilled(() => append(deadLetters, request, mistake)),
      onProblem: () => {},
    }
    this.sharePartitions = new SharePartitions({
      ...options,
      persister: persisterHere,
      deadLetters: lettersHere,
    })
  }

  kill(): void {
    this.#isKilled = true
  }

  async #unlessKilled<T>(call: () => Promise<T>): Promise<T> {
    if (this.#isKilled) return new Promise(() => {})
    const response = await call()
    return this.#isKilled ? new Promise(() => {}) : response
  }
}

const settings = {
  deliveryCountLimit: 3,
  deadLetters: {
    topic: 'dlq',
    copiesRecords: false,
    takesExpired: false,
    archivesOnFailure: false,
  },
}

class Run {
  readonly #opened: Awaited<ReturnType<typeof openSharePartitions>>
  #leader: Leader
  #shared: SharePartition
  #held: number[] = []
  #produced = 0
  readonly rejected = new Set<number>()
  readonly accepted = new Set<number>()

  private constructor(
    opened: Awaited<ReturnType<typeof openSharePartitions>>,
    leader: Leader,
    shared: SharePartition,
  ) {
    this.#opened = opened
    this.#leader = leader
    this.#shared = shared
  }

  static async open(mistake: Mistake | null): Promise<Run> {
    const opened = await openSharePartitions(settings)
    const leader = new Leader(opened.options, mistake)
    return new Run(opened, leader, await loaded(leader.sharePartitions))
  }

  get letters(): DeadLetterLog {
    return this.#opened.deadLetters
  }

  /** After `finishAll`, these records were rejected or have reached the delivery limit. */
  get unaccepted(): number[] {
    const offsets = Array.from({ length: this.#produced }, (_, offset) => offset)
    return offsets.filter((offset) => !this.accepted.has(offset))
  }

  async apply({ kind, size, types }: Event) {
    const { partition, time, persister, deadLetters } = this.#opened
    if (kind === 'produce') await this.#produce(size)
    else if (kind === 'take') this.#held.push(...(await takeFrom(this.#shared, size)).offsets)
    else if (kind === 'finish') await this.#finish(this.#held.splice(0, size), types)
    else if (kind === 'time') {
      time.advance(size * 6_000)
    } else if (kind === 'kill') {
      this.#leader.kill()
      this.#held = []
      partition.elect()
      this.#leader = new Leader(this.#opened.options, this.#leader.mistake)
      this.#shared = await loaded(this.#leader.sharePartitions)
    } else {
      persister.error = kind === 'store refused' ? 'NOT_ENOUGH_REPLICAS' : null
      deadLetters.fault = null
      if (kind === 'letters refused') deadLetters.fault = 'refused'
      if (kind === 'letters unanswered') deadLetters.fault = 'unanswered'
    }
    await settled()
  }

  async #produce(size: number): Promise<void> {
    await this.#opened.partition.produce(size)
    this.#produced += size
  }

  async #finish(offsets: readonly number[], types: readonly number[]): Promise<void> {
    for (const [index, offset] of offsets.entries()) {
      const type = types[index] ?? 1
      const said = [{ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] }]
      // A late acknowledgement for a record before the start offset succeeds without an effect.
      const isLate = offset < (this.#shared.deliveries?.startOffset ?? 0)
      void this.#shared.acknowledge(1, said).then((error) => {
        if (error !== null || isLate) return
        if (type === 1) this.accepted.add(offset)
        if (type === 3) this.rejected.add(offset)
      })
      await settled()
    }
  }

  /** Ends all faults, then accepts the remaining records. */
  async finishAll(): Promise<void> {
    await this.#produce(1)
    await this.apply({ kind: 'healed', size: 1, types: [] })
    const { persister, time } = this.#opened
    for (let round = 0; persister.store.read().startOffset < this.#produced; round++) {
      expect(round, 'it comes to an end').toBeLessThan(200)
      time.advance(31_000)
      await settled()
      const { offsets } = await takeFrom(this.#shared)
      await this.#finish(offsets, [])
    }
  }
}

function guarantees(mistake: Mistake | null) {
  return fc.property(fc.array(event, { maxLength: 40, size: 'max' }), async (events) => {
    const run = await Run.open(mistake)
    for (const one of events) await run.apply(one)
    await run.finishAll()
    const { offsets } = run.letters
    expect(offsets, 'no letter is there twice').toEqual([...new Set(offsets)])
    for (const offset of [...run.rejected, ...run.unaccepted]) {
      expect(offsets, 'has a dead letter').toContain(offset)
    }
    for (const offset of run.accepted) expect(offsets).not.toContain(offset)
  })
}

/** Random histories rarely reach the delivery limit; these do, by releases or expired locks. */
function historiesAtLimit(): [Event[]][] {
  return (['finish', 'time'] as const).flatMap((ending) =>
    faults.map((fault): [Event[]] => {
      const delivery = ['take', ending] as const
      const history = ['produce', ...delivery, ...delivery, fault, ...delivery, 'kill'] as const
      return [history.map((kind) => ({ kind, size: 6, types: [2, 2, 2, 2, 2, 2] }))]
    }),
  )
}

it('writes one dead letter for each record that is not accepted, and no others', async () => {
  const examples = historiesAtLimit()
  await fc.assert(guarantees(null), { numRuns: 60 + examples.length, examples })
})

it.each(Object.keys(mistakes) as Mistake[])('detects a leader that %s', async (mistake) => {
  const error = await failureOf(guarantees(mistake), {
    numRuns: 1_000,
    seed: 1,
    endOnFailure: true,
  })
  expect(String(error)).toContain(mistakes[mistake])
})
