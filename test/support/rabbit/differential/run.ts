// Plays the sequences of a range of seeds side by side, and shrinks those that differ.
// RabbitMQ, too, does some things in its own time. So a difference counts only if it comes again
// when both brokers rest after each step; the others are counted as unsteady.

import { balanceOf } from './balance.ts'
import { type Brokers, Lane, type Pace } from './compare.ts'
import { explanationOf } from './differences.ts'
import { sequenceOf } from './generate.ts'
import { shrink } from './shrink.ts'
import type { Situation } from './situation.ts'
import type { Step } from './steps.ts'

export interface Report {
  /** Sequences, like all these counts. */
  same: number
  /** Those that ended at a listed difference, by its topic. */
  readonly listed: Record<string, number>
  /** Seeds whose difference did not come again. */
  readonly unsteady: number[]
  readonly unlisted: string[]
}

const brisk: Pace = { patienceMs: 1_000, restMs: 0 }
const careful: readonly Pace[] = [
  { patienceMs: 2_000, restMs: 100 },
  { patienceMs: 10_000, restMs: 500 },
]
/** Enough to keep two processors busy while some wait for a time to live. */
const laneCount = 16
/** Shrinking takes a minute or two, and further findings are mostly the same. */
const shrunkMax = 3

export async function runSequences(brokers: Brokers, firstSeed: number, count: number) {
  const report: Report = { same: 0, listed: {}, unsteady: [], unlisted: [] }
  let next = 0
  let found = 0
  const work = async (vhost: string) => {
    const lane = await Lane.open(brokers, vhost)
    while (next < count) {
      const seed = firstSeed + next++
      if (next % 250 === 0) console.log(summaryOf(report))
      const situation = await unlistedIn(lane, seed, report)
      if (situation === null) continue
      const shown = ++found > shrunkMax ? situation : await shrunk(lane, situation)
      report.unlisted.push(described(seed, shown))
      // A long run shows its findings as it goes.
      console.log(report.unlisted.at(-1))
    }
    await lane.close()
  }
  const vhosts = Array.from({ length: laneCount }, (_, index) => (index ? `v${index}` : '/'))
  await Promise.all(vhosts.map(work))
  return report
}

export function summaryOf({ same, listed, unsteady, unlisted }: Report): string {
  const count = Object.values(listed).reduce((sum, one) => sum + one, same + unlisted.length)
  const counts = { same, listed, unlisted: unlisted.length, unsteady }
  return `${count} sequences: ${JSON.stringify(counts)}`
}

async function unlistedIn(lane: Lane, seed: number, report: Report): Promise<Situation | null> {
  let situation: Situation | null = null
  for (const pace of [brisk, ...careful]) {
    situation = await lane.compare(sequenceOf(seed), pace).catch((cause: unknown) => {
      throw new Error(`the sequence of seed ${seed} has failed`, { cause })
    })
    const topic = situation && explanationOf(situation)?.topic
    if (topic === undefined) continue
    if (topic === null) report.same++
    else report.listed[topic] = (report.listed[topic] ?? 0) + 1
    if (pace !== brisk) report.unsteady.push(seed)
    return null
  }
  return situation
}

async function shrunk(lane: Lane, given: Situation): Promise<Situation> {
  let smallest = given
  await shrink(stepsOf(given), async (steps) => {
    const situation = await lane.compare(steps, { ...brisk, restMs: 20 })
    const differs = situation?.step.do === given.step.do && !explanationOf(situation)
    if (differs) smallest = situation
    return differs
  })
  return smallest
}

function stepsOf({ played, step }: Situation): Step[] {
  return [...played.map((one) => one.step), step]
}

function described(seed: number, situation: Situation): string {
  return [
    `seed ${seed}`,
    ...stepsOf(situation).map((step) => `  ${JSON.stringify(step)}`),
    `Samsa:    ${JSON.stringify(situation.ours)}`,
    `RabbitMQ: ${JSON.stringify(situation.theirs)}`,
    `Balance:  ${JSON.stringify(balanceOf(situation))}`,
  ].join('\n')
}
