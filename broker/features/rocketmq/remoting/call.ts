// One remoting request after its log-in, as its handler sees it. Adds the reading of the request's
// fields to the checks of `Rights`.

import { type RequestName, type ResponseName, refuse } from '@samsa/proto/rocketmq/codes'
import type { Command, Fields } from '@samsa/proto/rocketmq/command'
import { jsonBytesMax } from '@samsa/proto/rocketmq/limits'
import type { Operation } from '../../../access/authorization/acl.ts'
import type { ConnectionQuota } from '../../../protocols/shared/rules/quota.ts'
import type { ByteBudget } from '../../../runtime/byte-budget.ts'
import { type Waiters } from '../../../runtime/pause.ts'
import type { Queue } from '../messages/locator.ts'
import { groupOfRetries } from '../messages/names.ts'
import type { Source } from '../messages/records.ts'
import { queueOf, Rights } from '../rights.ts'
import type { Session, SessionHost } from './session.ts'

export interface Reply {
  /** SUCCESS if it is missing. */
  readonly code?: ResponseName
  readonly remark?: string
  readonly fields?: Fields
  readonly body?: Buffer
  /** What the handler has reserved for it in the budget of unread bytes, until it is sent. */
  readonly reservedBytes?: number
}

export interface Handler {
  /** Throws a RocketMqError or a BrokerError for the client. */
  handle(call: Call): Reply | Promise<Reply>
  /** It may wait for long, so its memory counts in `kept`. In `unanswered` it would stall sends. */
  readonly waits?: true
}

export interface CallHost extends SessionHost {
  readonly session: Session
  readonly quota: ConnectionQuota
  readonly waiters: Waiters
  readonly isEnding: boolean
  /** For requests in progress, other than pulls. */
  readonly unanswered: ByteBudget
  /** No later request of the connection starts until `work` has settled. */
  inOrder<T>(work: Promise<T>): Promise<T>
}

export function jsonReply(body: object): Reply {
  return { body: Buffer.from(JSON.stringify(body)) }
}

/** The objects of a list in JSON. */
export function itemsOf(list: unknown): Record<string, unknown>[] {
  return Array.isArray(list) ? list.map(Object) : []
}

export class Call extends Rights {
  readonly connection: CallHost
  readonly name: RequestName
  readonly command: Command
  /** Taken from the connection's budget beyond the frame, until the response. */
  heldBytes = 0

  constructor(
    connection: CallHost,
    request: Pick<Call, 'name' | 'command'> & { principal: string },
  ) {
    const { host, listener } = connection.peer
    super(connection, { principal: request.principal, host, listener }, request.name)
    this.connection = connection
    this.name = request.name
    this.command = request.command
  }

  hold(bytes: number): void {
    this.connection.unanswered.take(bytes)
    this.heldBytes += bytes
  }

  /** A field that must be there, unless it has a default. */
  text(field: string, absent?: string): string {
    const text = this.command.fields.get(field) ?? absent
    return text ?? refuse('INVALID_PARAMETER', `${this.name} lacks the field ${field}`)
  }

  /** Beyond 2^53 it is rounded. */
  integer(field: string, absent?: number): number {
    return Number(this.#digits(field, absent))
  }

  locator(field: string): bigint {
    return BigInt.asUintN(63, BigInt(this.#digits(field)))
  }

  #digits(field: string, absent?: number): string {
    const text = this.text(field, absent?.toString())
    if (/^-?\d{1,19}$/.test(text)) return text
    return refuse('INVALID_PARAMETER', `the field ${field} of ${this.name} is not a whole number`)
  }

  json(): Record<string, unknown> {
    const { body } = this.command
    if (body.length > jsonBytesMax) {
      refuse('INVALID_PARAMETER', `the body of ${this.name} has more than ${jsonBytesMax} bytes`)
    }
    try {
      return Object(JSON.parse(body.toString()))
    } catch {
      return refuse('INVALID_PARAMETER', `the body of ${this.name} is not JSON`)
    }
  }

  /** Named by the fields `topic` and `queueId`. Null for a topic of retries that is missing. */
  queue(operation: Operation): Queue | null {
    const name = this.text('topic')
    if (groupOfRetries(name) === null || this.rocketMq.topics.find(name) !== undefined) {
      return queueOf(this.topic(operation, name), this.integer('queueId'))
    }
    this.topicName(operation, name)
    return null
  }

  sourceOf(queue: Queue, name: string): Source {
    const { storeHost } = this.connection.session
    return { ...queue, name, storeHost, clusterName: this.rocketMq.config.clusterName }
  }
}
