// Generated sequences on Samsa and on Mosquitto: their clients must see the same, but for the
// listed differences. SAMSA_MQTT_SEQUENCES sets their number. Each has a seed of its own, counted
// from SAMSA_TEST_SEED, and the first one that differs is shrunk.

import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { failureOf } from '../../support/counterexample.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { startBrokers } from './differential/brokers.ts'
import { compare } from './differential/compare.ts'
import { differences } from './differential/differences.ts'
import { type Sequence, sequences } from './differential/steps.ts'

const count = Number(process.env['SAMSA_MQTT_SEQUENCES'] ?? 300)
/** Sequences that run side by side share the broker's writes, but each step waits longer. */
const sideBySide = 60
const foundMax = 10
const shrinkingMs = 240_000

conformanceSuite('beside Mosquitto', ['mosquitto'], () => {
  const closers: (() => unknown)[] = []
  let brokers: Awaited<ReturnType<typeof startBrokers>>
  beforeAll(async () => {
    brokers = await startBrokers((close) => closers.unshift(close))
  })
  afterAll(async () => {
    for (const close of closers) await close()
  })

  for (const difference of differences) {
    const { about, examples = [] } = difference
    if (examples.length === 0) continue
    it(`a client sees the listed difference: ${about}`, async () => {
      const others = differences.filter((other) => other !== difference)
      for (const example of examples) {
        expect(await compare(brokers, example, others), JSON.stringify(example)).toMatchObject({
          report: expect.any(String) as string,
          hasFailed: false,
        })
        expect((await compare(brokers, example, differences)).report).toBeNull()
      }
    })
  }

  /** Null if no shorter sequence differs in time, or this one does not differ again. */
  async function shrunk(seed: number): Promise<string | null> {
    const isSame = async (sequence: Sequence) => {
      const { report } = await compare(brokers, sequence, differences)
      if (report !== null) throw new Error(report)
    }
    const plugins = [fc.unbiased(), fc.interruptAfterTimeLimit(shrinkingMs)]
    const error = await failureOf(fc.property(sequences, isSame), { seed, numRuns: 1, plugins })
    return error instanceof Error ? error.message : null
  }

  it(`clients see no other difference in ${count} sequences`, {
    timeout: 900_000 + 1_000 * count,
  }, async () => {
    const seeds = Array.from({ length: count }, (_, at) => freshSeed + at)
    const found: { seed: number; report: string }[] = []
    const totals = { sequences: 0, moves: 0, deliveries: 0 }
    const work = async () => {
      for (
        let seed = seeds.shift();
        seed !== undefined && found.length < foundMax;
        seed = seeds.shift()
      ) {
        const [sequence] = (await fc.sample(fc.noBias(sequences), { seed, numRuns: 1 })) as [
          Sequence,
        ]
        const { report, moveCount, deliveryCount } = await compare(brokers, sequence, differences)
        if (report !== null) found.push({ seed, report })
        totals.sequences++
        totals.moves += moveCount
        totals.deliveries += deliveryCount
      }
    }
    await Promise.all(Array.from({ length: sideBySide }, work))
    console.log(`compared from seed ${freshSeed}:`, totals)
    for (const { seed, report } of found.slice(0, 1)) {
      const again = `SAMSA_TEST_SEED=${seed} SAMSA_MQTT_SEQUENCES=1`
      for (const other of found) console.log(`seed ${other.seed} differs:\n${other.report}`)
      expect.fail(`${again} differs:\n${(await shrunk(seed)) ?? report}`)
    }
    expect(totals.deliveries).toBeGreaterThan(count - 10)
  })
})
