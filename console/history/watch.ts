// Surveys the cluster periodically, and keeps the data for the charts and the event list. Owns the
// timeline, the events and the start time of each problem. Surveys less often while the console has
// no visitors, and spends only a small share of the time on surveys.

import { setTimeout } from '@samsa/base/timers'
import { ClientError } from '@samsa/kafka-client/client-error'
import {
  eventsMax,
  eventsPerSurveyMax,
  historyMs,
  paceMs,
  pointsMax,
  quietAfterMs,
  quietSurveyMs,
  secondPollMs,
  seriesMax,
  surveyFraction,
  surveyMs,
} from '../limits.ts'
import type { Event, LastingProblem } from '../model.ts'
import { lacksGroups } from './lags.ts'
import { problemsIn } from './problems.ts'
import { changesBetween, type Measured, measure } from './rates.ts'
import { type Summary, summaryOf } from './summary.ts'
import type { Survey } from './survey.ts'
import { Timeline } from './timeline.ts'

/** Topic configs are requested again after this many surveys. */
const freshConfigsEvery = 60

/** A chart needs two rates, and so three surveys. Until then `surveyFraction` does not apply. */
const looksForChart = 3

/** The pause follows the quickest of this many surveys: one that waited for a broker is no measure. */
const timedLooks = 3

export interface WatchOptions {
  /** Takes a survey; `minInsync` has the values already known, by topic. */
  readonly survey: (timeMs: number, minInsync: Survey['minInsync']) => Promise<Survey>
  /** Awaited before a survey is handed out: throws if the cluster does not answer any more. */
  readonly checkPulse?: () => Promise<unknown>
  /** Called once each time surveys start to fail. */
  readonly onFailure: (error: unknown) => void
}

export class Watch {
  readonly timeline = new Timeline({ pointsMax, seriesMax, keepMs: historyMs })
  readonly sinceMs = Date.now()
  readonly #options: WatchOptions
  #latest: Survey | null = null
  #measured: Measured | null = null
  #summary: Summary | null = null
  /** The last known state of each group, also while its coordinator does not answer. */
  #groups: ReadonlyMap<string, string> = new Map()
  #hadAllGroups = false
  /** The last known by broker: the files of one that is down are still there. */
  #usedBytes: ReadonlyMap<number, number> = new Map()
  #events: Event[] = []
  #problems: readonly LastingProblem[] = []
  /** Survey numbers: the last started, the last completed, and the first that is recent enough. */
  #looks = 0
  #taken = 0
  #wanted = 1
  #timer: NodeJS.Timeout | undefined
  #running: Promise<void> | undefined
  #lastRequestedAtMs = Date.now()
  #isClosed = false
  #failure: unknown = null
  #tookMs: readonly number[] = []

  constructor(options: WatchOptions) {
    this.#options = options
  }

  get measured(): Measured | null {
    return this.#measured
  }

  /** As of the latest survey. */
  get silentBrokers(): ReadonlySet<number> {
    return this.#latest?.silent ?? new Set()
  }

  /** Without waiting for a new one. */
  get last(): Survey | null {
    return this.#latest
  }

  /** From the latest survey. */
  get summary(): Summary | null {
    if (this.#latest === null) return null
    this.#summary ??= summaryOf(this.#latest, this.#measured)
    return this.#summary
  }

  /** Recent growth of a group's lag, in records per second; null if unknown. */
  lagPerSecond(groupId: string): number | null {
    return this.timeline.slope(`lag:${groupId}`, Date.now() - paceMs)
  }

  get events(): readonly Event[] {
    return this.#events
  }

  get problems(): readonly LastingProblem[] {
    return this.#problems
  }

  /**
   * The latest survey. Waits for a new one if there is none yet, if the last one failed, after
   * changed(), and after `quietAfterMs` without visitors. Throws if that survey fails, or if the
   * cluster does not answer.
   */
  async latest(): Promise<Survey> {
    const wasQuiet = this.#isQuiet()
    this.#lastRequestedAtMs = Date.now()
    await this.#options.checkPulse?.()
    if (wasQuiet || this.#failure !== null || this.#taken < this.#wanted) await this.#pollNow()
    // That survey may have started before a change.
    if (this.#failure === null && this.#taken < this.#wanted) await this.#pollNow()
    if (this.#failure !== null) throw this.#failure
    if (this.#latest === null) throw new ClientError('there is no data from the cluster yet')
    return this.#latest
  }

  /** Call when the cluster is known to have changed, so that the next request gets a new survey. */
  changed(): void {
    this.#wanted = this.#looks + 1
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
  }

  #isQuiet(): boolean {
    return Date.now() - this.#lastRequestedAtMs > quietAfterMs
  }

  /** Surveys repeatedly until closed. */
  start(): void {
    if (this.#isClosed || this.#running !== undefined) return
    const startMs = performance.now()
    this.#running = this.#poll().finally(() => {
      this.#running = undefined
      if (this.#isClosed) return
      const lastMs = this.#failure === null ? performance.now() - startMs : 0
      this.#tookMs = [lastMs, ...this.#tookMs].slice(0, timedLooks)
      const tookMs = Math.min(...this.#tookMs)
      // Rates need two surveys and a user is waiting, so the second one comes early.
      const wantedMs =
        this.#measured === null ? secondPollMs : this.#isQuiet() ? quietSurveyMs : surveyMs
      const pauseMs =
        this.#looks < looksForChart ? wantedMs : Math.max(wantedMs, tookMs / surveyFraction)
      this.#timer = setTimeout(() => this.start(), pauseMs)
    })
  }

  /** Waits for the survey in progress, or starts one. */
  async #pollNow(): Promise<void> {
    clearTimeout(this.#timer)
    this.start()
    await this.#running
  }

  async #poll(): Promise<void> {
    const known = this.#looks++ % freshConfigsEvery === 0 ? null : this.#latest
    const number = this.#looks
    try {
      this.#take(await this.#options.survey(Date.now(), known?.minInsync ?? new Map()))
      this.#taken = number
      this.#failure = null
    } catch (error) {
      if (this.#failure === null && !this.#isClosed) this.#options.onFailure(error)
      // A gap, so that the charts do not draw a line through the time that is not known.
      if (this.#failure === null && this.#measured !== null)
        this.timeline.add(Date.now(), new Map())
      this.#failure = error
    }
  }

  #take(survey: Survey): void {
    const before = this.#latest
    this.#latest = survey
    this.#summary = null
    const found = problemsIn(survey)
    const lasting = new Map(this.#problems.map((one) => [one.key, one]))
    this.#problems = found.map((problem) => {
      const { sinceMs = survey.timeMs, isOlder = before === null } = lasting.get(problem.key) ?? {}
      return { ...problem, sinceMs, isOlder }
    })
    const groups = this.#groups
    // A group that a survey lacks is gone only if all coordinators have answered.
    const listed = survey.groups.map(({ groupId, state }) => [groupId, state] as const)
    this.#groups = new Map([...(lacksGroups(survey) ? groups : []), ...listed])
    this.#usedBytes = new Map(
      survey.state.brokers.map(({ id }) => [
        id,
        survey.sizes.get(id)?.usedBytes ?? this.#usedBytes.get(id) ?? 0,
      ]),
    )
    const hadAllGroups = this.#hadAllGroups
    this.#hadAllGroups ||= !lacksGroups(survey)
    if (before === null) return
    const changes = [
      ...this.#problemChangesSince(lasting, survey.timeMs),
      ...changesBetween(before, survey, hadAllGroups ? groups : this.#groups),
    ]
    this.#measured = measure(before, survey)
    this.timeline.add(survey.timeMs, valuesOf(this.#measured, this.#usedBytes))
    const topics = new Set(survey.partitions.map(({ topic }) => topic))
    this.timeline.keepOnly((name) => {
      const [kind, subject] = splitName(name)
      if (kind === 'topic') return topics.has(subject)
      return kind !== 'lag' || this.#groups.has(subject)
    })
    this.#report(changes, survey.timeMs)
  }

  /** Problems that have appeared or been resolved. */
  #problemChangesSince(earlier: ReadonlyMap<string, LastingProblem>, timeMs: number): Event[] {
    const now = new Set(this.#problems.map(({ key }) => key))
    const event = (kind: Event['kind'], text: string, link: string | null) => ({
      timeMs,
      kind,
      text,
      link,
      subject: null,
    })
    return [
      ...this.#problems
        .filter(({ key }) => !earlier.has(key))
        .map(({ text, link }) => event('bad', text, link)),
      ...[...earlier.values()]
        .filter(({ key }) => !now.has(key))
        .map(({ text }) => event('good', `Resolved: ${text}`, null)),
    ]
  }

  #report(changes: readonly Event[], timeMs: number): void {
    const reported = changes.slice(0, eventsPerSurveyMax)
    const more = changes.length - reported.length
    const rest: Event[] =
      more > 0
        ? [{ timeMs, kind: 'neutral', text: `and ${more} more events`, link: null, subject: null }]
        : []
    this.#events = [...reported, ...rest, ...this.#events].slice(0, eventsMax)
  }
}

/** Names of series: 'recordsIn', 'topic:orders', 'lag:billing'. */
function valuesOf(measured: Measured, usedBytes: ReadonlyMap<number, number>): Map<string, number> {
  const { total, topics, lags, lagAtLeast } = measured
  // NaN is a gap in the chart.
  const values = new Map(Object.entries({ ...total, lag: total.lag ?? Number.NaN }))
  values.set('lagAtLeast', lagAtLeast ?? Number.NaN)
  values.set(
    'disk',
    [...usedBytes.values()].reduce((sum, bytes) => sum + bytes, 0),
  )
  for (const [name, { records }] of topics) values.set(`topic:${name}`, records)
  for (const [groupId, lag] of lags) values.set(`lag:${groupId}`, lag ?? Number.NaN)
  return values
}

/** 'total' for a series of the whole cluster. */
function splitName(name: string): [kind: string, subject: string] {
  const colon = name.indexOf(':')
  return colon < 0 ? ['total', name] : [name.slice(0, colon), name.slice(colon + 1)]
}
