// The admin operations on tables. The metadata has what a table holds; only the leaders know where
// their logs end, and why they wait. A leader that does not respond makes the state unknown.

import type { Outcome } from '@samsa/controller/requests'
import type { Table } from '@samsa/controller/tables/fields'
import { asksForTable, noProgress, topicsWithTables } from '@samsa/controller/tables/state'
import type { TableState, TableStatus } from '@samsa/proto/kafka/tables'
import type { ApiCaller } from '../../network/http-api.ts'
import type { Gateway, LinksOf } from '../../peer/gateway/service.ts'
import { Caller } from '../../protocols/shared/rules/caller.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { pause } from '../../runtime/pause.ts'
import type { FeatureContext } from '../feature.ts'
import { calls } from './calls.ts'
import { tablesConfig } from './config.ts'
import type { Duty } from './duty.ts'
import type { BrokerHost } from './host.ts'
import { needsCopy } from './location.ts'

/** Short, because a command waits for it. */
const reportTimeoutMs = 3_000
const fillPauseMs = 200
/** Long enough for another attempt, as a reported failure may be over. */
const failingMsMax = 3_000

interface Report {
  readonly topic: string
  readonly problem: string
  readonly lagMs: number
  readonly partitions: readonly { readonly index: number; readonly endOffset: number }[]
}

interface LocalTables {
  readonly duties: ReadonlyMap<string, Duty>
  readonly host: BrokerHost
  check(): void
}

export class TableAdmin {
  readonly #node: FeatureContext
  readonly #local: LocalTables
  readonly #links: LinksOf<typeof calls.work>

  constructor(node: FeatureContext, gateway: Gateway, local: LocalTables) {
    this.#node = node
    this.#local = local
    this.#links = gateway.serve(calls.work, {
      onCall: async (_, { topics, flushes }) => ({ tables: this.#report(topics, flushes) }),
    })
  }

  /** Without a topic: all tables that the caller may see. */
  describe(identity: ApiCaller, topic: string): Promise<TableStatus[]> {
    const caller = new Caller(this.#node.services(), identity, 'tables.describe')
    if (topic !== '') {
      caller.require('DESCRIBE', 'TOPIC', topic)
      return this.#statuses([this.#existing(topic)], false)
    }
    const image = this.#node.metadata()
    const all = [...new Set([...topicsWithTables(image), ...image.tables.keys()])].sort()
    return this.#statuses(
      all.filter((one) => caller.mayQuietly('DESCRIBE', 'TOPIC', one)),
      false,
    )
  }

  async flush(identity: ApiCaller, topic: string): Promise<TableStatus[]> {
    new Caller(this.#node.services(), identity, 'tables.flush').require('ALTER', 'TOPIC', topic)
    if (asksForTable(this.#node.metadata(), this.#existing(topic)))
      return this.#statuses([topic], true)
    const why = this.#node.metadata().topicsByName.has(topic)
      ? enable(topic)
      : 'its topic is deleted'
    throw new BrokerError('INVALID_REQUEST', `The table ${topic} is stopped: ${why}.`)
  }

  /** See `BrokerServices.fillTable`. */
  async fill(
    topic: string,
    timeoutMs: number,
    before?: ReadonlyMap<number, number>,
  ): Promise<Outcome | null> {
    const { clock, timers } = this.#node.services()
    const startedMs = clock.monotonicMs()
    // Producers may go on, so the first end that a leader reports counts.
    const goals = new Map<number, number>()
    const lacks = ({ index, offset, endOffset }: TableStatus['partitions'][number]) => {
      const wanted = before ? (before.get(index) ?? 0) : Number.POSITIVE_INFINITY
      if (endOffset !== null && !goals.has(index)) goals.set(index, Math.min(wanted, endOffset))
      return offset < (goals.get(index) ?? wanted)
    }
    for (;;) {
      const [status] = await this.#statuses([topic], true)
      if (!status || status.partitions.filter(lacks).length === 0) return null
      const waitedMs = clock.monotonicMs() - startedMs
      const isStuck = status.state === 'failing' && waitedMs >= failingMsMax
      if (isStuck || waitedMs + fillPauseMs >= timeoutMs) return unfilled(status)
      await pause(timers, fillPauseMs)
    }
  }

  async drop(identity: ApiCaller, topic: string): Promise<TableStatus[]> {
    const caller = new Caller(this.#node.services(), identity, 'tables.drop')
    const { host } = this.#local
    caller.require('DELETE', 'TOPIC', topic)
    if (asksForTable(this.#node.metadata(), this.#existing(topic))) {
      const fix = `run samsa topic alter ${topic} --config table.enable=false first`
      throw new BrokerError('INVALID_REQUEST', `The table would be filled again: ${fix}.`)
    }
    for (let table = host.table(topic) ?? null; table !== null && !table.isDropped;) {
      table = (await host.swap({ ...table, isDropped: true })).table
    }
    caller.recordChange(`TOPIC:${topic}`, 'drop table')
    return this.#statuses([topic], false)
  }

  #existing(topic: string): string {
    const image = this.#node.metadata()
    if (image.tables.has(topic) || asksForTable(image, topic)) return topic
    throw new BrokerError('RESOURCE_NOT_FOUND', `There is no table ${topic}: ${enable(topic)}.`)
  }

  #report(topics: readonly string[], flushes: boolean) {
    const duties = () => topics.flatMap((topic) => this.#local.duties.get(topic) ?? [])
    if (flushes) for (const duty of duties()) duty.expedite()
    this.#local.check()
    return duties().map(({ topic, problem, lagMs, led }) => ({
      topic,
      problem,
      lagMs,
      // Until a new leader has caught up, its last stable offset may be too low.
      partitions: led
        .filter(({ isCaughtUp }) => isCaughtUp)
        .map(({ index, log }) => ({ index, endOffset: log.lastStableOffset })),
    }))
  }

  async #statuses(topics: string[], flushes: boolean): Promise<TableStatus[]> {
    if (topics.length === 0) return []
    const { metadata, logger, config } = this.#node
    const live = [...metadata().brokers.values()].filter(({ fenced }) => !fenced)
    const responses = live.map(async ({ id }): Promise<readonly Report[]> => {
      try {
        return (await this.#links.linkTo(id).call({ topics, flushes }, reportTimeoutMs)).tables
      } catch (error) {
        if (!(error instanceof BrokerError)) throw error
        logger.debug({ error, broker: id }, 'a broker has not reported on its tables')
        return []
      }
    })
    const reports = Map.groupBy((await Promise.all(responses)).flat(), ({ topic }) => topic)
    const { namespace, catalog } = config().of(tablesConfig)
    return topics.map((topic) => {
      const table = this.#local.host.table(topic)
      // The brokers' catalog has one namespace, whatever it was when the table was made.
      const naming = table?.catalog
        ? { namespace: table.namespace, catalog: table.catalog }
        : { namespace, catalog: table ? null : (catalog?.url ?? null) }
      return { ...naming, ...statusOf(this.#node, topic, table, reports.get(topic) ?? []) }
    })
  }
}

function unfilled({ topic, state, message }: TableStatus): Outcome {
  const lack = `The table ${topic} lacks records that would be lost`
  const giveUp = 'To give them up, set table.enable=false first.'
  return state === 'failing'
    ? { error: 'POLICY_VIOLATION', message: `${lack}: ${message}. ${giveUp}` }
    : { error: 'REQUEST_TIMED_OUT', message: `${lack}: run samsa table flush ${topic}. ${giveUp}` }
}

const enable = (topic: string) => `set table.enable=true on the topic ${topic}`

function statusOf(
  node: FeatureContext,
  name: string,
  table: Table | undefined,
  reports: readonly Report[],
) {
  const { topicId, offsets, committedAtMs, sequence: _, ...counts } = table?.progress ?? noProgress
  const image = node.metadata()
  const topic = asksForTable(image, name) ? image.topicsByName.get(name) : undefined
  const ends = new Map(
    reports.flatMap((one) => one.partitions).map((one) => [one.index, one.endOffset]),
  )
  const isCurrent = topicId === topic?.id && !table?.isDropped
  const partitions = (topic?.partitions ?? []).map(({ index }) => ({
    index,
    offset: isCurrent ? Math.max(0, offsets[index] ?? 0) : 0,
    endOffset: ends.get(index) ?? null,
  }))
  const silent = partitions.find(({ endOffset }) => endOffset === null)
  const problem = reports.find((one) => one.problem !== '')?.problem
  const stateOf = (): [TableState, string] => {
    if (problem !== undefined) return ['failing', problem]
    if (table?.isDropped) return ['dropping', '']
    if (table && needsCopy(node, table)) return ['copying', '']
    if (topic === undefined) return ['stopped', '']
    if (silent === undefined) return ['writing', '']
    return ['unknown', `partition ${silent.index} has no leader that responds: run samsa doctor`]
  }
  const [state, message] = stateOf()
  const knowsLag = topic !== undefined && silent === undefined
  const lagOffsets = partitions.reduce(
    (sum, one) => sum + Math.max(0, (one.endOffset ?? 0) - one.offset),
    0,
  )
  return {
    topic: name,
    state,
    message,
    location: table?.progress.sequence ? `${table.location}/rows` : null,
    ...counts,
    committedAtMs: committedAtMs || null,
    lagOffsets: knowsLag ? lagOffsets : null,
    lagMs: knowsLag ? Math.round(Math.max(0, ...reports.map(({ lagMs }) => lagMs))) : null,
    partitions,
  }
}
