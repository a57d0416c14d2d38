// What RocketMQ's clients send and get at this node, for the rates that RocketMQ's tools show. A
// request only adds to counters. Each window keeps a ring of samples of them, and its figures are
// the growth since the oldest one.

import type { Clock } from '../../../../runtime/clock.ts'
import type { Totals } from '../../metrics.ts'
import { seriesMax } from '../limits.ts'
import type { Figures, Runtime } from './calls.ts'

/** A window is up to one step shorter than its name says. */
export const windows = [
  { name: 'tenSeconds', stepMs: 5_000, slots: 2 },
  { name: 'minute', stepMs: 10_000, slots: 6 },
  { name: 'tenMinutes', stepMs: 100_000, slots: 6 },
  { name: 'hour', stepMs: 600_000, slots: 6 },
  { name: 'day', stepMs: 3_600_000, slots: 24 },
] as const

/** RocketMQ's classes of the time that a send takes, with their ends in milliseconds. */
export const sendTimes = Object.entries({
  '<=0ms': 0,
  '0~10ms': 10,
  '10~50ms': 50,
  '50~100ms': 100,
  '100~200ms': 200,
  '200~500ms': 500,
  '500ms~1s': 1_000,
  '1~2s': 2_000,
  '2~3s': 3_000,
  '3~4s': 4_000,
  '4~5s': 5_000,
  '5~10s': 10_000,
  '10s~': Number.POSITIVE_INFINITY,
}).map(([key, untilMs]) => ({ key, untilMs }))

/** By the names of topics in the cluster, which have no spaces. */
export const statsKeys = {
  allSent: 'sent',
  allPulled: 'pulled',
  missed: 'missed',
  sent: (topic: string) => `sent ${topic}`,
  pulled: (topic: string, group: string) => `pulled ${topic} ${group}`,
  sentBack: (topic: string, group: string) => `back ${topic} ${group}`,
}

interface Amount {
  readonly messages: number
  readonly bytes: number
}

/** A series has messages, bytes and requests: their counters, and then each sample. */
const width = 3
const slotCount = windows.reduce((sum, { slots }) => sum + slots, 1)
const ofNode = [statsKeys.allSent, statsKeys.allPulled, statsKeys.missed].concat(
  sendTimes.map(({ key }) => key),
)
const nothing: Amount = { messages: 0, bytes: 0 }
const one: Amount = { messages: 1, bytes: 0 }
/** So that a young node does not show a few messages as a high rate. */
const spanMsMin = 1_000

interface Ring {
  readonly stepMs: number
  readonly firstSlot: number
  /** Of the samples. A new series had counted nothing at any of them. */
  readonly timesMs: number[]
  /** It is the next to be replaced. */
  oldest: number
}

export class Stats {
  readonly #clock: Clock
  readonly #totals: Totals['messages']
  readonly #series = new Map(ofNode.map((key) => [key, new Float64Array(width * slotCount)]))
  readonly #rings: Ring[] = []
  readonly #atMidnight = { sent: { today: 0, yesterday: 0 }, pulled: { today: 0, yesterday: 0 } }
  #day: number
  #sendMsMax = 0

  constructor(clock: Clock, totals: Totals['messages']) {
    this.#clock = clock
    this.#totals = totals
    this.#day = new Date(clock.nowMs()).getDate()
    let firstSlot = 1
    for (const { stepMs, slots } of windows) {
      const timesMs = Array.from({ length: slots }, () => clock.monotonicMs())
      this.#rings.push({ stepMs, firstSlot, timesMs, oldest: 0 })
      firstSlot += slots
    }
  }

  /** False if there may be keys that it had no room for. */
  get isComplete(): boolean {
    return this.#series.size < seriesMax
  }

  /** `sinceMs` is the monotonic time at which the request began. */
  sent(topic: string, amount: Amount, sinceMs: number): void {
    const tookMs = Math.floor(this.#clock.monotonicMs() - sinceMs)
    this.#totals.sent += amount.messages
    this.#sendMsMax = Math.max(this.#sendMsMax, tookMs)
    this.#add(statsKeys.allSent, amount)
    this.#add(statsKeys.sent(topic), amount)
    for (const { key, untilMs } of sendTimes) if (tookMs <= untilMs) return this.#add(key, nothing)
  }

  pulled(topic: string, group: string, amount: Amount): void {
    this.#totals.pulled += amount.messages
    this.#add(statsKeys.allPulled, amount)
    this.#add(statsKeys.pulled(topic, group), amount)
  }

  /** A consumer has asked, and got no message. */
  missed(): void {
    this.#add(statsKeys.missed, nothing)
  }

  sentBack(topic: string, group: string): void {
    this.#add(statsKeys.sentBack(topic, group), one)
  }

  /** For each window. Null if nothing was counted under the key for a day. */
  figuresOf(key: string): Figures[] | null {
    const series = this.#series.get(key)
    if (series === undefined) return null
    const nowMs = this.#clock.monotonicMs()
    return this.#rings.map((ring) => {
      const seconds = Math.max(nowMs - (ring.timesMs[ring.oldest] ?? 0), spanMsMin) / 1000
      const over = (divisor: number) => ({
        messages: growth(series, ring, 0) / divisor,
        bytes: growth(series, ring, 1) / divisor,
        requests: growth(series, ring, 2) / divisor,
      })
      return { sums: over(1), perSecond: over(seconds) }
    })
  }

  get sinceStart(): Omit<Runtime, 'startedMs' | 'disk'> {
    return {
      sent: { now: this.#totals.sent, ...this.#atMidnight.sent },
      pulled: { now: this.#totals.pulled, ...this.#atMidnight.pulled },
      sentBytes: this.#series.get(statsKeys.allSent)?.[1] ?? 0,
      sendMsMax: this.#sendMsMax,
    }
  }

  tick(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const ring of this.#rings) {
      // Timers may fire a little early.
      if (nowMs - (ring.timesMs.at(ring.oldest - 1) ?? 0) >= ring.stepMs - 100)
        this.#sample(ring, nowMs)
    }
    const day = new Date(this.#clock.nowMs()).getDate()
    if (day === this.#day) return
    this.#day = day
    for (const kind of ['sent', 'pulled'] as const) {
      this.#atMidnight[kind] = {
        today: this.#totals[kind],
        yesterday: this.#atMidnight[kind].today,
      }
    }
  }

  #sample(ring: Ring, nowMs: number): void {
    const at = width * (ring.firstSlot + ring.oldest)
    ring.timesMs[ring.oldest] = nowMs
    ring.oldest = (ring.oldest + 1) % ring.timesMs.length
    const isLongest = ring === this.#rings.at(-1)
    for (const [key, series] of this.#series) {
      series.copyWithin(at, 0, width)
      const isIdle = isLongest && growth(series, ring, 2) === 0
      if (isIdle && !ofNode.includes(key)) this.#series.delete(key)
    }
  }

  #add(key: string, { messages, bytes }: Amount): void {
    let series = this.#series.get(key)
    if (series === undefined) {
      if (!this.isComplete) return
      series = new Float64Array(width * slotCount)
      // A copy: a name can be a part of its request's header, and would keep that alive.
      this.#series.set(Buffer.from(key).toString(), series)
    }
    series[0] = (series[0] ?? 0) + messages
    series[1] = (series[1] ?? 0) + bytes
    series[2] = (series[2] ?? 0) + 1
  }
}

function growth(series: Float64Array, { firstSlot, oldest }: Ring, index: number): number {
  return (series[index] ?? 0) - (series[width * (firstSlot + oldest) + index] ?? 0)
}
