// Plays a sequence at Samsa and at RabbitMQ in lockstep, up to the first step after which their
// clients have seen something different.
// Dead letters and deliveries follow a step by themselves, so the clients look until both brokers
// agree and are at rest. Only time to live needs a pause.

import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { type Broker, manage, nodeAt } from '../broker.ts'
import { isRefusal } from './amqp-player.ts'
import { balanceOf } from './balance.ts'
import { withoutHarmless } from './differences.ts'
import { Player } from './player.ts'
import { isSame, type Played, type Seen, type Situation } from './situation.ts'
import { queueNames, type Step, shortTtlMs, withOwnNames, withPlainNames } from './steps.ts'

export interface Brokers {
  readonly ours: Broker
  readonly theirs: Broker
}

/** How long brokers that differ may take to agree, and how long they rest after each step. */
export interface Pace {
  readonly patienceMs: number
  readonly restMs: number
}

const responseTimeoutMs = 90_000

/** One vhost of both brokers, which plays one sequence at a time. */
export class Lane {
  readonly #ours: Player
  readonly #theirs: Player

  private constructor({ ours, theirs }: Brokers, vhost: string) {
    this.#ours = new Player(ours, vhost)
    this.#theirs = new Player(theirs, vhost)
  }

  static async open(brokers: Brokers, vhost: string): Promise<Lane> {
    for (const broker of [brokers.ours, brokers.theirs]) {
      await manage(nodeAt(broker, 0), `PUT vhosts/${encodeURIComponent(vhost)}`, {})
    }
    return new Lane(brokers, vhost)
  }

  /** Returns the first situation that differs, or null. */
  async compare(steps: readonly Step[], pace: Pace): Promise<Situation | null> {
    // No tidying after a failure: it could fail too, and hide the first.
    const situation = await this.#firstDifference(steps, pace)
    await this.#both('the tidying', (player) => player.tidy())
    return situation
  }

  async close(): Promise<void> {
    await this.#both('the end of its clients', (player) => player.destroy())
  }

  async #firstDifference(steps: readonly Step[], pace: Pace): Promise<Situation | null> {
    const suffix = randomBytes(5).toString('hex')
    const played: Played[] = []
    let { restMs } = pace
    for (const step of this.#withEnd(steps, played, suffix)) {
      if (hasShortTtl(step)) restMs = pace.restMs + 2 * shortTtlMs
      const situation = await this.#play(step, played, suffix, { ...pace, restMs })
      if (!isSame(situation.ours, situation.theirs)) {
        return await this.#withCopies(situation, suffix, pace)
      }
      played.push({ step, ...situation.theirs })
    }
    return null
  }

  /** Emptying a queue makes room for dead letters that wait, so a lack is looked at again. */
  async #withCopies(given: Situation, suffix: string, { patienceMs }: Pace): Promise<Situation> {
    const deadlineMs = Date.now() + patienceMs
    for (;;) {
      const [ours, theirs] = await this.#both('the last reads', (player) => player.copies())
      const situation = { ...given, copies: withPlainNames({ ours, theirs }, suffix) }
      if (balanceOf(situation).lost.length === 0 || Date.now() >= deadlineMs) return situation
      await pause(patienceMs / 3)
    }
  }

  /** At the end all clients close, and all queues are read. */
  *#withEnd(steps: readonly Step[], played: readonly Played[], suffix: string): Iterable<Step> {
    yield* steps
    yield* this.#theirs.closings()
    for (const queue of queueNames) {
      const by = this.#theirs.sideOf(withOwnNames(queue, suffix))
      while (played.at(-1)?.queues[queue]?.ready) {
        yield { do: 'get', by, queue, options: { noAck: true } }
        if (!played.at(-1)?.response?.body) break
      }
    }
  }

  async #play(step: Step, played: readonly Played[], suffix: string, pace: Pace) {
    const own = withOwnNames(step, suffix)
    const what = `step ${played.length + 1}, ${JSON.stringify(own)}`
    const responses = await this.#both(what, (player) => player.play(own))
    const before = played.at(-1)
    if (before && isQuiet(step, responses)) {
      const seen = responses.map((response) => ({ response, queues: before.queues, heard: {} }))
      const [ours, theirs] = withPlainNames(seen, suffix) as [Seen, Seen]
      return withoutHarmless({ played, step, ours, theirs })
    }
    if (pace.restMs > 0) await pause(pace.restMs)
    const deadlineMs = Date.now() + pace.patienceMs
    let earlier: unknown = [before?.queues, {}]
    for (let waitMs = 2; ; waitMs *= 3) {
      const looks = await this.#both(`the look after ${what}`, (player) => player.look())
      const seen = looks.map((look, side) => ({ response: responses[side], ...look }))
      const [ours, theirs] = withPlainNames(seen, suffix) as [Seen, Seen]
      const situation = withoutHarmless({ played, step, ours, theirs })
      if (!isSame(ours.response, theirs.response)) return situation
      const now = [theirs.queues, theirs.heard]
      const agree = isSame(ours, theirs)
      if (agree ? isSame(now, earlier) : Date.now() >= deadlineMs) return situation
      earlier = now
      if (!agree) await pause(Math.min(waitMs, pace.patienceMs / 3))
    }
  }

  #both<T>(what: string, call: (player: Player) => Promise<T>): Promise<[T, T]> {
    const inTime = async (player: Player, broker: string) => {
      const response = await withTimeout(call(player), responseTimeoutMs, systemTimers)
      if (response !== timedOut) return response
      throw new Error(`${broker} does not answer ${what}: the client waits for ${player.awaited}`)
    }
    return Promise.all([inTime(this.#ours, 'Samsa'), inTime(this.#theirs, 'RabbitMQ')])
  }
}

/** It has moved no message, so looking would only take time. */
function isQuiet(step: Step, responses: readonly unknown[]): boolean {
  if (responses.every((response) => response === 'nothing to settle')) return true
  if (step.do === 'http') return step.request.startsWith('GET')
  return /^(exchange|checkExchange|bind|unbind)$/.test(step.do) && !responses.some(isRefusal)
}

function hasShortTtl(step: Step): boolean {
  return new RegExp(`\\b${shortTtlMs}\\b`).test(JSON.stringify(step))
}
