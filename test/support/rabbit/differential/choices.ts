// The names, arguments and properties of one sequence, drawn from few values so that they collide.

import type { SeededRandom } from '../../conformance/random.ts'
import { exchangeNames, queueNames, shortTtlMs, type Table } from './steps.ts'

export const themes = [
  'routing',
  'routing',
  'consumers',
  'consumers',
  'declarations',
  'dead letters',
  'dead letters',
  'times to live',
  'lengths',
  'priorities',
  'properties',
  'policies',
  'management',
  'stomp',
  'transactions',
] as const
export type Theme = (typeof themes)[number]

const longMs = 600_000
const ttls = [0, shortTtlMs, shortTtlMs, longMs]
const overflows = ['drop-head', 'reject-publish', 'reject-publish-dlx']
const keys = ['a', 'a', 'b', 'a.b', 'a.b.c', '', 'a..b']
const patterns = ['a', 'a', 'b', 'a.b', '', '#', '*', 'a.*', 'a.#', '#.b', '*.*.c', '#.#', 'a.#.b']
const headerValues = [
  -1,
  2 ** 40,
  1.5,
  '',
  'ü',
  true,
  null,
  [1, 'a'],
  { nested: { a: 1 } },
  { '!': 'timestamp', value: 1 },
  { '!': 'float', value: 0.5 },
]

/** Every argument that RabbitMQ knows, with values that it takes and values that it refuses. */
const allArguments: Record<string, readonly unknown[]> = {
  'x-queue-type': ['classic', 'quorum', 'stream', 'lazy', 1],
  'x-expires': [longMs, longMs + 1, { '!': 'long', value: longMs }, 0, -1, '1000'],
  'x-message-ttl': [longMs, { '!': 'long', value: longMs }, longMs + 1, -1, '1000', 1.5],
  'x-dead-letter-exchange': ['', 'x0', 'amq.direct', 1],
  'x-dead-letter-routing-key': ['q1', '', 1],
  'x-dead-letter-strategy': ['at-most-once', 'at-least-once', 'never'],
  'x-max-length': [0, 2, 100, -1, '2'],
  'x-max-length-bytes': [0, 1000, -1, '2'],
  'x-overflow': [...overflows, 'block', 1],
  'x-max-priority': [0, 1, 10, 255, 256, -1, '5'],
  'x-single-active-consumer': [true, false, 'true', 1],
  'x-delivery-limit': [0, 2, -1, '2'],
  'x-consumer-timeout': [longMs, longMs + 1, 'long'],
  'x-queue-mode': ['default', 'lazy', 'busy'],
  'x-queue-version': [1, 2, 3],
  'x-max-in-memory-length': [0, 10, -1],
  'x-max-in-memory-bytes': [0, 10, -1],
  'x-queue-leader-locator': ['client-local', 'balanced', 'nearest'],
  'x-queue-master-locator': ['client-local', 'min-masters', 'nearest'],
  'x-quorum-initial-group-size': [1, 3, 0],
  'x-max-age': ['1h', '7D', 'old', 1],
  'x-stream-max-segment-size-bytes': [5_000_000, -1],
  'x-initial-cluster-size': [1, 0],
  'x-ha-policy': ['all'],
  'x-own': ['a', 1, { nested: [true] }],
}

interface Binding {
  readonly exchange: string
  readonly key: string
  readonly arguments: Table | undefined
}

export class Choices {
  readonly queues: readonly string[]
  readonly #random: SeededRandom
  readonly #themes: ReadonlySet<Theme>
  readonly #bindings: Binding[] = []
  #bodies = 0

  constructor(random: SeededRandom, chosen: ReadonlySet<Theme>) {
    this.#random = random
    this.#themes = chosen
    const needsTwo = this.has('routing') || this.has('dead letters')
    this.queues = queueNames.slice(0, (needsTwo ? 2 : 1) + Number(this.chance(0.2)))
  }

  has(theme: Theme): boolean {
    return this.#themes.has(theme)
  }

  chance(share: number): boolean {
    return this.#random.next() < share
  }

  pick<const T>(...values: readonly T[]): T {
    return values[this.#random.below(values.length)] as T
  }

  maybe<const T>(share: number, value: T): T | undefined {
    return this.chance(share) ? value : undefined
  }

  /** The first is the busiest. */
  queueName(): string {
    return this.chance(0.02) ? 'q2' : this.pick('q0', ...this.queues)
  }

  exchangeName(): string {
    if (this.chance(0.9)) return this.pick(...exchangeNames)
    return this.pick('', 'amq.direct', 'amq.topic', 'amq.fanout', 'amq.headers')
  }

  exchangeType(): string {
    return this.chance(0.02) ? 'round' : this.pick('direct', 'fanout', 'topic', 'topic', 'headers')
  }

  /** No two messages of a sequence have the same. */
  body(): string {
    return `m${this.#bodies++}${this.pick('', '', '....')}`
  }

  route(): { exchange: string; key: string } {
    if (!this.has('routing') || this.chance(0.2)) return { exchange: '', key: this.queueName() }
    return { exchange: this.exchangeName(), key: this.pick(...keys) }
  }

  queue(): Table {
    const kind = this.pick('durable', 'durable', 'quorum', 'quorum', 'transient', 'short', 'own')
    const isQuorum = kind === 'quorum'
    const settings = Object.entries(this.#settings(isQuorum, this.has('policies') ? 0.3 : 1))
    const table: Table = {
      ...Object.fromEntries(settings.map(([key, value]) => [`x-${key}`, value])),
      'x-queue-type': isQuorum ? 'quorum' : this.maybe(0.1, 'classic'),
      'x-expires': kind === 'short' ? longMs : undefined,
      'x-max-priority': this.#themed('priorities', isQuorum ? 0 : 0.8, [1, 3, 10, 20]),
      'x-single-active-consumer': this.#themed('consumers', 0.2, [true]),
    }
    return {
      durable: kind === 'transient' || kind === 'short' ? false : undefined,
      exclusive: kind === 'own' || undefined,
      autoDelete: isQuorum ? undefined : this.maybe(0.12, true),
      arguments: table,
    }
  }

  changed(options: Table = {}): Table {
    if (this.chance(0.15)) return options
    if (this.chance(0.15)) {
      return { ...options, [this.pick('durable', 'exclusive', 'autoDelete')]: this.chance(0.5) }
    }
    const table = options['arguments'] as Table
    const given = Object.keys(table).filter((key) => table[key] !== undefined)
    const key = this.pick(...Object.keys(allArguments), ...given, ...given)
    const value = this.maybe(0.9, this.pick(...(allArguments[key] ?? [])))
    return { ...options, arguments: { ...table, [key]: value } }
  }

  exchange(): Table {
    const alternate = this.maybe(0.25, this.pick(...exchangeNames, 'amq.fanout', ''))
    return {
      durable: this.maybe(0.2, false),
      autoDelete: this.maybe(0.2, true),
      internal: this.maybe(0.05, true),
      arguments: { 'alternate-exchange': alternate, 'x-own': this.maybe(0.1, 1) },
    }
  }

  /** Often one that was drawn before, so that it is bound twice, or can be unbound. */
  binding(): Binding {
    if (this.#bindings.length > 0 && this.chance(0.35)) return this.pick(...this.#bindings)
    const match = this.pick(undefined, 'all', 'any', 'any', 'all-with-x', 'any-with-x', 'some')
    const table = this.maybe(0.35, { 'x-match': match, ...this.#headers() })
    const binding = { exchange: this.exchangeName(), key: this.pick(...patterns), arguments: table }
    this.#bindings.push(binding)
    return binding
  }

  consumer(): Table {
    const priority = this.maybe(this.has('priorities') ? 0.6 : 0.1, this.pick(-1, 1, 5))
    return { noAck: this.maybe(0.15, true), exclusive: this.maybe(0.08, true), priority }
  }

  properties(): Table {
    const more = () => [this.pick(...keys, this.queueName())]
    const common = {
      mandatory: this.maybe(0.4, true),
      persistent: this.maybe(0.3, true),
      expiration: this.#themed('times to live', 0.35, ttls)?.toString(),
      priority: this.#themed('priorities', 0.8, [0, 1, 2, 4, 5, 9, 10, 15, 200]),
      headers: this.has('routing') ? this.#headers() : undefined,
      CC: this.maybe(0.06, more()),
      BCC: this.maybe(0.06, more()),
    }
    if (!this.has('properties')) return common
    const text = () => this.maybe(0.3, this.pick('', 'text', 'ü/€'))
    const name = this.pick('h', 'x-delay-ms', 'x-ttl-ms', 'amqp.types', 'content-type', 'CC')
    return {
      ...common,
      contentType: text(),
      contentEncoding: text(),
      correlationId: text(),
      replyTo: text(),
      messageId: text(),
      type: text(),
      appId: text(),
      ...(this.chance(0.1) && { expiration: this.pick('soon', '-1', '', '1.5', '0600000') }),
      timestamp: this.maybe(0.3, this.pick(0, 1_700_000_000, 1_700_000_000_000)),
      userId: this.maybe(0.15, this.pick('guest', 'guest', 'other')),
      headers: { ...common.headers, [name]: this.pick(...headerValues) },
    }
  }

  jsonProperties(): Table {
    const { persistent, expiration, priority, headers, contentType, timestamp } = this.properties()
    const named = { delivery_mode: persistent && 2, content_type: contentType }
    return { ...named, expiration, priority, headers, timestamp }
  }

  stompHeaders(): Table {
    const { persistent, expiration, priority, contentType, correlationId } = this.properties()
    const named = { 'content-type': contentType, 'correlation-id': correlationId }
    const replyTo = this.maybe(0.1, this.pick('/queue/q1', 'q1'))
    return {
      ...named,
      persistent,
      expiration,
      priority,
      'reply-to': replyTo,
      h: this.maybe(0.3, 1),
    }
  }

  destination(): string {
    if (this.has('routing') && this.chance(0.5)) {
      return `/exchange/${this.pick(...exchangeNames)}${this.pick('', '/a', '/a.b')}`
    }
    if (this.chance(0.2)) return `/topic/${this.pick('a', 'a.b', 'a.*')}`
    return this.chance(0.75) ? `/amq/queue/${this.queueName()}` : `/queue/${this.pick('q0', 'q2')}`
  }

  /** Without what is undefined. */
  texts(table: Table): Record<string, string> {
    const given = Object.entries(table).filter(([, value]) => value !== undefined)
    return Object.fromEntries(given.map(([key, value]) => [key, String(value)]))
  }

  /** Policies differ in priority: between equal ones, RabbitMQ's choice is not defined. */
  policy(path: string): Table {
    const [argument, values] = this.pick(...Object.entries(allArguments))
    const extra = this.pick(
      { 'max-length': this.pick(1, 2) },
      { 'message-ttl': this.pick(...ttls) },
      { 'alternate-exchange': this.pick(...exchangeNames) },
      { [argument.slice(2)]: this.pick(...values.filter((one) => typeof one !== 'object')) },
    )
    return {
      pattern: this.pick('^q', '^q0', 'q1', '.*', '^(?!q1).*', '^x'),
      'apply-to': this.pick(undefined, 'all', 'queues', 'quorum_queues', 'classic_queues'),
      priority: this.pick(0, 2) + Number(path.endsWith('1')),
      definition: { ...(path.startsWith('policies') && this.#settings(false, 1)), ...extra },
    }
  }

  /** What both arguments and policies can set. */
  #settings(isQuorum: boolean, share: number): Table {
    const exchanges = this.has('routing') ? ['', ...exchangeNames] : ['']
    const exchange = this.#themed('dead letters', 0.7 * share, exchanges)
    const key = this.maybe(0.8, exchange === '' ? this.pick('q1', ...this.queues) : 'a')
    return {
      'dead-letter-exchange': exchange,
      'dead-letter-routing-key': exchange === undefined ? undefined : key,
      'delivery-limit': isQuorum ? this.maybe(0.5, this.pick(0, 1, 2, -1)) : undefined,
      'message-ttl': this.#themed('times to live', 0.4 * share, ttls),
      'max-length': this.#themed('lengths', 0.6 * share, [0, 1, 2, 2, 3]),
      'max-length-bytes': this.#themed('lengths', 0.3 * share, [0, 4, 8, 12]),
      overflow: this.#themed('lengths', 0.5 * share, overflows),
    }
  }

  #headers(): Table {
    const value = () =>
      this.pick<unknown>(1, 1, 1, 2, '1', '1', true, null, { '!': 'long', value: 1 })
    const entries = ['h', 'i', 'x-h'].map((name) => [name, this.maybe(0.4, value())])
    return Object.fromEntries(entries) as Table
  }

  #themed<T>(theme: Theme, share: number, values: readonly T[]): T | undefined {
    return this.has(theme) ? this.maybe(share, this.pick(...values)) : undefined
  }
}
