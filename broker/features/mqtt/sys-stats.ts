// The figures under $SYS/broker, by Mosquitto's names. They are asked of all brokers while somebody
// subscribes, and never stored. Owns the last response, which subscribers share.

import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { mqttRetainedTopic, mqttSessionsTopic } from '@samsa/controller/topic-names'
import { noProperties } from '@samsa/proto/mqtt/message'
import type { Gateway, LinksOf } from '../../peer/gateway/service.ts'
import type { Clock } from '../../runtime/clock.ts'
import { calls } from './calls.ts'
import type { LogMessage, Publishing } from './feed/types.ts'

/** By their names below $SYS/broker. Those of all brokers add up. */
export type Counts = Record<string, number>

export interface SysStatsOptions {
  readonly image: () => MetadataImage
  readonly gateway: Gateway
  readonly publisher: Pick<Publishing, 'topicOf'>
  readonly version: string
  readonly uptimeMs: () => number
  readonly clock: Clock
  readonly logger: Logger
}

/** A container's health check waits for the figures, often for only a few seconds. */
const responseTimeoutMs = 1_000
const cachedMs = 1_000

export class SysStats {
  readonly #options: SysStatsOptions
  readonly #links: LinksOf<typeof calls.sysStats>
  readonly #counters: (() => Counts)[] = []
  #last: { readonly messages: Promise<LogMessage[]>; readonly untilMs: number } | null = null

  constructor(options: SysStatsOptions) {
    this.#options = options
    this.#links = options.gateway.serve(calls.sysStats, {
      onCall: () => sumOf(this.#counters.map((count) => count())),
    })
  }

  /** `count` throws a BrokerError while it does not know. */
  add(count: () => Counts): void {
    this.#counters.push(count)
  }

  /** Never rejects. */
  messages(): Promise<LogMessage[]> {
    const nowMs = this.#options.clock.monotonicMs()
    if (this.#last === null || nowMs >= this.#last.untilMs) {
      this.#last = { messages: this.#gather(), untilMs: nowMs + cachedMs }
    }
    return this.#last.messages
  }

  async #gather(): Promise<LogMessage[]> {
    const { version, uptimeMs, publisher } = this.#options
    const sysStats = {
      version: `samsa version ${version}`,
      uptime: `${Math.floor(uptimeMs() / 1000)} seconds`,
      ...(await this.#sums()),
    }
    return Object.entries<string | number>(sysStats).map(([stat, value]) => {
      const name = `$SYS/broker/${stat}`
      const text = stat.startsWith('load/') ? Number(value).toFixed(2) : String(value)
      return { ...form, name, payload: Buffer.from(text), topic: publisher.topicOf(name) }
    })
  }

  /** None, unless they are complete. */
  async #sums(): Promise<Counts> {
    const { image, logger } = this.#options
    const { brokers, topicsByName } = image()
    const live = [...brokers.values()].filter(({ fenced }) => !fenced)
    const isLed = [mqttSessionsTopic, mqttRetainedTopic]
      .flatMap((topic) => topicsByName.get(topic)?.partitions ?? [])
      .every(({ leader }) => live.some(({ id }) => id === leader))
    if (!isLed) return {}
    try {
      const responses = live.map(({ id }) => this.#links.linkTo(id).call({}, responseTimeoutMs))
      const sums = sumOf(await Promise.all(responses))
      const { 'clients/connected': connected = 0, 'clients/disconnected': offline = 0 } = sums
      const others = { 'clients/active': connected, 'clients/inactive': offline }
      return { ...sums, ...others, 'clients/total': connected + offline }
    } catch (error) {
      logger.debug({ error }, "a broker has not told its figures for MQTT's $SYS")
      return {}
    }
  }
}

const form = {
  qos: 0,
  retain: true,
  properties: noProperties,
  offset: -1,
  publisher: '',
  expiresAtMs: Number.POSITIVE_INFINITY,
} as const

function sumOf(all: readonly Counts[]): Counts {
  const sums: Counts = {}
  for (const [name, count] of all.flatMap((one) => Object.entries(one))) {
    sums[name] = (sums[name] ?? 0) + count
  }
  return sums
}
