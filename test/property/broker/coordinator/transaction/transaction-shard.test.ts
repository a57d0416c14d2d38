// Under any producer actions, failures and timing: a transaction is decided once, its markers
// agree, epochs never decrease, and acknowledged results survive every failure.

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type Producer, TransactionDriver } from '../../../../support/transaction-driver.ts'

const id = 'tx'

type Step =
  | { readonly do: 'init' | 'initAgain' | 'markers' | 'fail' | 'timeOut' | 'loseWrite' }
  | { readonly do: 'add'; readonly who: number; readonly partition: number }
  | { readonly do: 'end'; readonly who: number; readonly commit: boolean; readonly version: 0 | 2 }

const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({
    do: fc.constantFrom('init', 'initAgain', 'markers', 'fail', 'timeOut', 'loseWrite'),
  }),
  fc.record({ do: fc.constant('add'), who: fc.nat(3), partition: fc.nat(2) }),
  fc.record({
    do: fc.constant('end'),
    who: fc.nat(3),
    commit: fc.boolean(),
    version: fc.constantFrom(0, 2),
  }),
)

/** Tracks each producer's view, newest last, and the outcome of the latest transaction. */
class World {
  readonly d = new TransactionDriver()
  readonly producers: Producer[] = []
  /** From the first response or marker with an outcome; null until then. */
  #isCommit: boolean | null = null
  #epochs = new Map<number, number>()

  run(one: Step): void {
    const { d } = this
    switch (one.do) {
      case 'init':
      case 'initAgain': {
        const expected = one.do === 'initAgain' ? this.producers.at(-1) : undefined
        const response = d.init(id, expected === undefined ? {} : { expected })
        if (response?.error === 'NONE') this.producers.push(response)
        break
      }
      case 'add': {
        const producer = this.#pick(one.who)
        if (producer === undefined) break
        const state = d.known(id)?.state
        const isIdle = state === 'Empty' || state === 'CompleteCommit' || state === 'CompleteAbort'
        // Only the start of the next transaction allows another outcome.
        if (d.add(id, producer, one.partition) === 'NONE' && isIdle) this.#isCommit = null
        break
      }
      case 'end': {
        const producer = this.#pick(one.who)
        if (producer === undefined) break
        const before = d.known(id)
        const response = d.end(id, producer, one.commit ? 'commit' : 'abort', one.version)
        if (response?.error !== 'NONE') break
        // Only the newest producer can end a transaction successfully.
        expect(producer.producerId).toBe(before?.producerId)
        if (before?.state === 'Ongoing') this.#note(one.commit)
        this.producers.push(response)
        break
      }
      case 'markers':
        d.writeMarkers()
        break
      case 'fail':
        d.fail()
        break
      case 'timeOut':
        d.nowMs += 60_000
        d.feed({ type: 'abortTimedOut' })
        break
      case 'loseWrite':
        d.holdWrites = true
        d.init(id)
        d.holdWrites = false
        d.fail()
        break
    }
    for (const { isCommit } of d.markers) this.#note(isCommit)
    this.#checkEpoch()
  }

  #pick(who: number): Producer | undefined {
    return this.producers.at(-1 - who)
  }

  #note(isCommit: boolean): void {
    this.#isCommit ??= isCommit
    expect(isCommit, 'the outcome of one transaction').toBe(this.#isCommit)
  }

  #checkEpoch(): void {
    const known = this.d.known(id)
    if (known === null) return
    expect(known.producerEpoch).toBeGreaterThanOrEqual(this.#epochs.get(known.producerId) ?? 0)
    this.#epochs.set(known.producerId, known.producerEpoch)
  }
}

describe('transactions', () => {
  it('have one outcome and never hang, under random requests and failures', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
        const world = new World()
        for (const one of steps) {
          world.d.nowMs += 1
          world.run(one)
        }
        // Nothing hangs: after the timeout and the markers, a new producer can initialize.
        world.d.nowMs += 60_000
        world.d.feed({ type: 'abortTimedOut' })
        world.d.writeMarkers()
        expect(world.d.init(id)).toMatchObject({ error: 'NONE' })
      }),
      { numRuns: 500 },
    )
  })

  it('have the same state after a coordinator failover', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const world = new World()
        for (const one of steps) world.run(one)
        const before = world.d.known(id)
        world.d.fail()
        expect(world.d.known(id)).toEqual(before)
      }),
      { numRuns: 300 },
    )
  })
})
