// Plays a sequence on both brokers, and finds the first move whose outcomes differ.

import { inspect, isDeepStrictEqual } from 'node:util'
import type { Difference } from './differences.ts'
import { groups, isJob } from './names.ts'
import type { Delivery, Seen } from './observer.ts'
import { type Move, membersOf, plan } from './plan.ts'
import { type Outcome, play, type Target } from './player.ts'
import type { Sequence } from './steps.ts'

export interface Comparison {
  readonly moveCount: number
  readonly deliveryCount: number
  /** Null if all is the same, but for the listed differences. */
  readonly report: string | null
  readonly hasFailed?: boolean
}

const nothing: Seen = { responses: [], deliveries: [] }
const shown = (value: unknown) =>
  inspect(value, { depth: 9, breakLength: 160, compact: 9, sorted: true, maxArrayLength: 12 })

export async function compare(
  targets: { readonly samsa: Target; readonly mosquitto: Target },
  sequence: Sequence,
  listed: readonly Difference[],
): Promise<Comparison> {
  const moves = plan(sequence, (move) => listed.some(({ avoids }) => avoids?.(move)))
  const [ours, theirs] = await Promise.all([
    play(targets.samsa, moves),
    play(targets.mosquitto, moves),
  ])
  let deliveryCount = 0
  for (const [at, move] of moves.entries()) {
    const [samsa = {}, mosquitto = {}] = [ours[at], theirs[at]]
    const pairs = Object.keys({ ...samsa, ...mosquitto }).map((key) => {
      let pair = { samsa: samsa[key] ?? nothing, mosquitto: mosquitto[key] ?? nothing }
      for (const { levels } of listed) pair = { ...pair, ...levels?.(pair, move, key) }
      deliveryCount += pair.samsa.deliveries.length
      return [key, pair] as const
    })
    const [left = {}, right = {}] = (['samsa', 'mosquitto'] as const).map((side) =>
      ordered(Object.fromEntries(pairs.map(([key, pair]) => [key, pair[side]])), move),
    )
    const keys = Object.keys(left).filter((key) => !isDeepStrictEqual(left[key], right[key]))
    if (keys.length === 0) continue
    const report = [
      ...moves
        .slice(0, at + 1)
        .map(({ step }) => JSON.stringify(step).replaceAll('"', '').slice(0, 400)),
      ...keys.map(
        (key) => `${key} in Samsa: ${shown(left[key])}\n${key} in Mosquitto: ${shown(right[key])}`,
      ),
    ].join('\n')
    return { moveCount: at + 1, deliveryCount, report, hasFailed: keys.includes('failure') }
  }
  return { moveCount: moves.length, deliveryCount, report: null }
}

const keyOf = ({ name, payload, qos, retain, dup, ids }: Delivery) =>
  JSON.stringify([name, payload, qos, retain, dup, ids])
const sorted = (deliveries: readonly Delivery[]) =>
  deliveries.toSorted((a, b) => keyOf(a).localeCompare(keyOf(b)))

/**
 * Removes what the standards leave to the server: the order of retained messages, the order between
 * a group and a session, and which member of a group gets a message.
 */
function ordered(outcome: Outcome, { step, before, after }: Move): Outcome {
  const isDealt = ({ name }: Delivery) =>
    groups.some(
      (one) => one.name === name && [before, after].some((all) => membersOf(all, one).length > 1),
    )
  const dealt: Delivery[] = []
  const entries = Object.entries(outcome).map(([key, { responses, deliveries }]) => {
    const jobs = deliveries.filter(({ name }) => isJob(name))
    const own = deliveries.filter(({ name }) => !isJob(name))
    dealt.push(...jobs.filter(isDealt).map(({ name, payload, qos }) => ({ name, payload, qos })))
    const isFree = step.type === 'subscribe' || own.some(({ dup, retain }) => dup && retain)
    const rest = sorted(jobs.filter((one) => !isDealt(one)))
    const releases = responses.filter((one) => one.startsWith('pubrel'))
    const others = responses.filter((one) => !releases.includes(one))
    return [
      key,
      {
        responses: [...others, ...releases.toSorted()],
        deliveries: [...(isFree ? sorted(own) : own), ...rest],
      },
    ]
  })
  return Object.fromEntries([...entries, ['groups', { responses: [], deliveries: sorted(dealt) }]])
}
