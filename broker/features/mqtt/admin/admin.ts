// What the commands and the console do with sessions, users and messages. The first two
// need rights on the cluster; messages need those that an MQTT client would.

import { isUtf8 } from 'node:buffer'
import { StringDecoder } from 'node:string_decoder'
import { FairTasks } from '@samsa/base/limited-tasks'
import type { MqttPage, RetainedInfo } from '@samsa/proto/kafka/mqtt-admin'
import { mqttResourcePrefix } from '@samsa/proto/mqtt/acl-filters'
import { type Message, noProperties } from '@samsa/proto/mqtt/message'
import { isValidFilter, sharedOf } from '@samsa/proto/mqtt/names'
import { type MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import type { Gateway } from '../../../peer/gateway/service.ts'
import { Caller } from '../../../protocols/shared/rules/caller.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { Feed, LogMessage, Publishing, RetainedPage } from '../feed/types.ts'
import type { RetainedAdmission } from '../retained/admission.ts'
import type { Actor, Rights } from '../rights.ts'
import type { Sessions } from '../sessions.ts'
import { type ImportUsersOptions, importUsers } from './import-users.ts'
import { firstPage } from './page.ts'
import { endSessionsOf, importUsersOf, messageOf } from './requests.ts'
import { SessionList } from './session-list.ts'
import type { AdminCaller, Query } from './types.ts'

/** Others wait, and users take turns. */
const concurrentRequestsMax = 4
const previewBytesMax = 200

export interface AdminOptions extends ImportUsersOptions {
  readonly gateway: Gateway
  readonly sessions: Pick<Sessions, 'views' | 'end' | 'endIf'>
  readonly feed: Feed
  readonly publisher: Publishing
  readonly retainedAdmission: Pick<RetainedAdmission, 'check'>
  readonly rights: Rights
  readonly clock: Clock
  /** Creates MQTT's topics if they are missing. */
  readonly ready: () => Promise<void>
}

const deletion = {
  payload: Buffer.alloc(0),
  qos: 1,
  retain: true,
  properties: noProperties,
} as const

export class Admin {
  readonly #options: AdminOptions
  readonly #list: SessionList
  readonly #requests = new FairTasks(concurrentRequestsMax)

  constructor(options: AdminOptions) {
    this.#options = options
    this.#list = new SessionList(options.gateway, () => options.sessions.views())
  }

  /** The rights on the cluster have been checked: see operation.ts. */
  respond(caller: AdminCaller, action: string, query: Query): Promise<MqttPage<unknown>> {
    const actor = { ...caller, clientId: '' }
    return this.#requests.run(caller.principal, async (): Promise<MqttPage<unknown>> => {
      switch (action) {
        case 'sessions':
          return await this.#list.page(this.#options.metadata(), query)
        case 'retained':
          return await this.#retainedPage(actor, query)
        case 'end-session':
          return await this.#audited(
            caller,
            action,
            `MQTT_SESSION:${query.about}`,
            this.#end(query),
          )
        case 'end-sessions':
          return await this.#endAll(caller, query)
        case 'import-users':
          return {
            items: await importUsers(this.#options, caller, importUsersOf(query.about)),
            next: null,
          }
        case 'delete-retained': {
          const resource = `TOPIC:${mqttResourcePrefix}${query.about}`
          return await this.#audited(caller, action, resource, this.#deleteRetained(actor, query))
        }
        case 'publish':
          return await this.#publishOne(actor, messageOf(query.about))
        default:
          throw new BrokerError(
            'INVALID_REQUEST',
            'this broker does not know the action: upgrade it',
          )
      }
    })
  }

  async #end({ about: clientId }: Query): Promise<MqttPage<string>> {
    return { items: (await this.#options.sessions.end(clientId)) ? [clientId] : [], next: null }
  }

  async #endAll(caller: AdminCaller, { about }: Query): Promise<MqttPage<string>> {
    const { clientIds, ...condition } = endSessionsOf(about)
    const end = async (clientId: string) => {
      if (!(await this.#options.sessions.endIf(clientId, condition))) return []
      const resource = `MQTT_SESSION:${clientId}`
      return await this.#audited(caller, 'end-session', resource, Promise.resolve([clientId]))
    }
    return { items: (await Promise.all(clientIds.map(end))).flat(), next: null }
  }

  /** Not the feed's own pages, whose `next` can be a name that the actor may not read. */
  #retainedPage(actor: Actor, query: Query): Promise<MqttPage<RetainedInfo>> {
    return firstPage(this.#retained(actor, query), ({ name }) => name)
  }

  async *#retained(actor: Actor, query: Query): AsyncGenerator<RetainedInfo> {
    const { feed, publisher, rights, clock } = this.#options
    const filter = query.about
    if (!isValidFilter(filter) || sharedOf(filter) !== null) {
      throw new BrokerError('INVALID_REQUEST', 'give a name, or a filter such as sensors/+/data/#')
    }
    if (!rights.maySubscribe(actor, filter, publisher.topicsOf(filter)))
      throw refusal('Read', filter)
    const positions = await feed.ends(feed.sources(filter))
    for (let after: string | null = query.after; after !== null;) {
      const page: RetainedPage = await feed.retained({ filter, after, positions, withLater: true })
      for (const message of page.messages) {
        const { name, topic, key, expiresAtMs } = message
        if (expiresAtMs > clock.nowMs() && rights.mayReceive(actor, name, topic, key))
          yield infoOf(message)
      }
      after = page.next
    }
  }

  /** As a client does it, by empty messages: subscribers and consumers get them, too. */
  async #deleteRetained(actor: Actor, query: Query): Promise<MqttPage<string>> {
    const { publisher, rights } = this.#options
    const { items, next } = await this.#retainedPage(actor, query)
    const names = items.map(({ name }) => name)
    const denied = names.find((name) => !rights.mayPublish(actor, name, publisher.topicOf(name)))
    if (denied !== undefined) throw refusal('Write', denied)
    await this.#publish(names.map((name) => ({ ...deletion, name })))
    return { items: names, next }
  }

  /** Not audited as a change, like the messages of clients; `mayPublish` records a denial. */
  async #publishOne(actor: Actor, message: Message): Promise<MqttPage<string>> {
    const { publisher, rights, ready } = this.#options
    const { name } = message
    const check = () => {
      const topic = publisher.topicOf(name)
      if (!rights.mayPublish(actor, name, topic)) throw refusal('Write', name)
      return topic
    }
    check()
    await ready().catch((cause: Error) => {
      throw new BrokerError('UNKNOWN_SERVER_ERROR', cause.message, { cause })
    })
    const cause = await this.#options.retainedAdmission.check(message)
    if (cause !== null) throw new BrokerError('POLICY_VIOLATION', cause.message, { cause })
    // The rules may have changed meanwhile.
    const topic = check()
    await this.#publish([message])
    return { items: [topic], next: null }
  }

  async #publish(messages: readonly Message[]): Promise<void> {
    const { publisher } = this.#options
    const publish = (message: Message) =>
      new Promise<MqttError | null>((done) => publisher.publish(message, '', done))
    const cause = (await Promise.all(messages.map(publish))).find((error) => error !== null)
    if (cause === undefined) return
    const isMissing = cause.reason === reasons.topicNameInvalid
    const error = isMissing ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'UNKNOWN_SERVER_ERROR'
    throw new BrokerError(error, cause.message, { cause })
  }

  async #audited<T>(caller: AdminCaller, change: string, resource: string, work: Promise<T>) {
    const audited = new Caller(this.#options, caller, 'DescribeCluster')
    try {
      const result = await work
      audited.recordChange(resource, change)
      return result
    } catch (cause) {
      const error = cause instanceof BrokerError ? cause.kafkaError : 'UNKNOWN_SERVER_ERROR'
      audited.recordChange(resource, change, error)
      throw cause
    }
  }
}

function refusal(operation: 'Read' | 'Write', filter: string): BrokerError {
  return new BrokerError('TOPIC_AUTHORIZATION_FAILED', `this needs ${operation} on '${filter}'`)
}

function infoOf({ name, topic, qos, payload }: LogMessage): RetainedInfo {
  // The decoder leaves out a character that is cut.
  const beginning = new StringDecoder().write(payload.subarray(0, previewBytesMax))
  return {
    name,
    topic,
    qos,
    sizeBytes: payload.length,
    preview: isUtf8(payload) ? beginning : null,
  }
}
