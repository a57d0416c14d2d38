// What clients do with the topology, with RabbitMQ's checks in its order. Checks the rights of each
// request. Throws MessagingError.

import { defaultVhost, reservedPrefix } from '@samsa/controller/topology/definitions'
import { emptyTable } from '@samsa/proto/amqp/field-table'
import { sameTable, textOf } from '@samsa/proto/amqp/field-values'
import { described, MessagingError, type Named, notFound, preconditionFailed } from '../errors.ts'
import type { Access } from '../rights.ts'
import { checkArguments } from './arguments.ts'
import {
  checkBinding,
  checkExchange,
  checkNotDefault,
  checkOnePartition,
  checkText,
  checkVhost,
} from './declarations.ts'
import { withDefaultType } from './default-type.ts'
import type {
  Actor,
  BindingDeclaration,
  Exchange,
  ExchangeDeclaration,
  PolicyDeclaration,
  Queue,
  QueueDeclaration,
} from './model.ts'
import { bindingRecord, commonFields } from './new-records.ts'
import { checkPolicy } from './policies.ts'
import { policyRecords } from './policy-changes.ts'
import { QueueChanges, type TopologyOptions } from './queue-changes.ts'
import type { Requester } from './store.ts'
import {
  type SettingKey,
  type SettingKind,
  type SettingValues,
  settingName,
  settingRecord,
} from './user-settings.ts'
import { settingsIn, settingsTable, type VhostSettings } from './vhost-settings.ts'

export class Topology {
  readonly #options: TopologyOptions
  readonly #queues: QueueChanges

  constructor(options: TopologyOptions) {
    this.#options = options
    this.#queues = new QueueChanges(options)
  }

  get churn() {
    return this.#queues.churn
  }

  findQueue(actor: Actor, name: string, access: 'describe' | 'read', api: string): Queue {
    const queue = this.#queues.find(actor, name, access, api)
    if (queue === undefined) throw notFound({ kind: 'queue', vhost: actor.vhost, name })
    return queue
  }

  /** For requests that remove messages, which streams do not have. */
  findQueueToConsume(actor: Actor, name: string, api: string): Queue {
    const queue = this.findQueue(actor, name, 'read', api)
    if (queue.type !== 'stream') return queue
    const why = `${api} not supported by stream queues ${described(queue)}`
    throw new MessagingError('NOT_IMPLEMENTED', why)
  }

  /** An empty name is replaced by a generated one. */
  declareQueue(actor: Actor, desired: QueueDeclaration): Promise<Queue> {
    return this.#queues.declare(actor, withDefaultType(this.#options.catalog, actor.vhost, desired))
  }

  /** Rejects if the queue cannot be served, because another group has taken its group's name. */
  async checkGroup(queue: Queue): Promise<void> {
    if (queue.store.kind === 'topic') await this.#queues.checkGroup(queue, queue.store.groupId)
  }

  /** The topic that a stream has adopted can get further partitions. */
  checkStream(stream: Queue): void {
    checkOnePartition(stream, this.#options.image().topicsByName.get(stream.topic))
  }

  /** Returns the number of messages that were ready. */
  deleteQueue(actor: Actor, name: string, only: { ifUnused: boolean; ifEmpty: boolean }) {
    return this.#queues.delete(actor, name, only)
  }

  /** Deletes the exclusive queues of a connection. Never rejects. */
  release(connectionId: string): Promise<void> {
    return this.#queues.release(connectionId)
  }

  /** Whether this very object has declared, bound or consumed a queue in memory. */
  usesMemory(actor: Actor): boolean {
    return this.#queues.memoryUsers.has(actor)
  }

  findExchange(actor: Actor, name: string): Exchange {
    checkNotDefault(name)
    return this.#exchange(actor, name, 'describe', 'exchange.declare') ?? missing(actor, name)
  }

  /** `keys` are the routing key and those of `CC` and `BCC`. Called for each message. */
  exchangeToPublish(actor: Actor, name: string, keys: readonly string[]): Exchange {
    const { catalog, rights } = this.#options
    const { vhost } = actor
    if (keys.length > 1) for (const key of keys.slice(1)) checkText('routing key', key)
    if (name !== '') {
      const exchange = this.#exchange(actor, name, 'write', 'basic.publish') ?? missing(actor, name)
      catalog.users.checkKeys(actor, 'write', exchange, keys)
      if (!exchange.isInternal) return exchange
      throw new MessagingError(
        'ACCESS_REFUSED',
        `cannot publish to internal ${described(exchange)}`,
      )
    }
    for (const key of keys) {
      const queue = catalog.queue(vhost, key)
      rights.check(actor, 'write', queue ?? { kind: 'queue', vhost, name: key }, 'basic.publish')
      if (queue?.isReadOnly) throw readOnly(queue)
    }
    return catalog.exchange(vhost, name) ?? missing(actor, name)
  }

  async declareExchange(actor: Actor, desired: ExchangeDeclaration): Promise<void> {
    const { catalog, store, rights } = this.#options
    const { name, type: exchangeType, isDurable, isAutoDelete, isInternal } = desired
    const [{ vhost }, api] = [actor, 'exchange.declare']
    await store.cleanedUp()
    const known = this.#exchange(actor, name, 'create', api)
    checkExchange(vhost, desired, known)
    if (known !== undefined) return store.confirm()
    const alternate = textOf(desired.arguments.get('alternate-exchange'))
    if (alternate !== null) {
      this.#exchange(actor, name, 'read', api)
      rights.checkForwarding(actor, alternate, catalog, api)
    }
    const common = commonFields(vhost, name, desired.arguments)
    await store.put(
      { type: 'exchange', ...common, exchangeType, isDurable, isAutoDelete, isInternal },
      { actor, api },
    )
    // Another client may have been faster.
    return checkExchange(vhost, desired, catalog.exchange(vhost, name))
  }

  async deleteExchange(actor: Actor, name: string, { ifUnused }: { ifUnused: boolean }) {
    const { catalog, store } = this.#options
    const api = 'exchange.delete'
    checkNotDefault(name)
    const known = this.#exchange(actor, name, 'delete', api)
    const exchange = described({ kind: 'exchange', vhost: actor.vhost, name })
    if (name.startsWith(reservedPrefix)) {
      throw new MessagingError('ACCESS_REFUSED', `deletion of system ${exchange} not allowed`)
    }
    if (ifUnused && known !== undefined && catalog.bindingsFrom(known.id).size > 0) {
      throw preconditionFailed(`${exchange} in use`)
    }
    await store.remove(catalog.definition('exchange', actor.vhost, name), { actor, api }, ifUnused)
  }

  async bind(actor: Actor, desired: BindingDeclaration): Promise<void> {
    const { catalog, store } = this.#options
    const api = `${desired.destinationKind}.bind`
    await store.cleanedUp()
    const [source, destination] = this.#endsOf(actor, desired, api)
    if (source === undefined) missing(actor, desired.source)
    if (destination === undefined) missing(actor, desired.destination, desired.destinationKind)
    // Only a bind checks the rules of the exchange's type: unbinding an invalid binding succeeds.
    checkBinding(desired, source.routing)
    if (destination.kind === 'queue' && destination.isReadOnly) throw readOnly(destination)
    const record = bindingRecord(desired, source, destination)
    const known = catalog.definition('binding', actor.vhost, record.name)
    await (known === undefined ? store.put(record, { actor, api }) : store.confirm(known))
    for (const end of [source, destination]) {
      if (catalog[end.kind](end.vhost, end.name)?.id !== end.id) throw notFound(end)
    }
  }

  async unbind(actor: Actor, desired: BindingDeclaration): Promise<void> {
    const { catalog, store } = this.#options
    const api = `${desired.destinationKind}.unbind`
    const [source, destination] = this.#endsOf(actor, desired, api)
    if (source === undefined || destination === undefined) return
    const { name } = bindingRecord(desired, source, destination)
    await store.remove(catalog.definition('binding', actor.vhost, name), { actor, api })
  }

  /** An existing vhost keeps the settings that `changes` lacks; `undefined` removes one. */
  async putVhost(actor: Actor, changes: VhostSettings = {}): Promise<void> {
    const { catalog, store } = this.#options
    const requester = this.#administrator(actor, 'vhost.put')
    const { vhost } = actor
    checkVhost(vhost)
    const known = () => settingsIn(catalog.definition('vhost', vhost))
    const desired = () => settingsTable({ ...known(), ...changes })
    const differs = () => !sameTable(desired(), settingsTable(known()))
    if (catalog.hasVhost(vhost) && !differs()) return await store.confirm()
    checkArguments(desired(), new Map(), `vhost '${vhost}'`)
    const table = differs() ? desired() : emptyTable
    await store.put({ type: 'vhost', ...commonFields(vhost, '', table) }, requester)
    if (!differs()) return
    throw preconditionFailed(
      `vhost '${vhost}' has other settings: try again, once all controllers are upgraded`,
    )
  }

  /** With all that it contains, except for adopted topics. */
  async deleteVhost(actor: Actor): Promise<void> {
    const { catalog, store } = this.#options
    const requester = this.#administrator(actor, 'vhost.delete')
    if (actor.vhost === defaultVhost) {
      throw preconditionFailed(`vhost '${defaultVhost}' cannot be deleted: delete its queues`)
    }
    await store.remove(catalog.definition('vhost', actor.vhost), requester)
  }

  async putPolicy(actor: Actor, desired: PolicyDeclaration): Promise<void> {
    const requester = this.#administrator(actor, 'policy.put')
    checkPolicy(desired)
    await this.#putPolicies(requester, desired.name, desired)
  }

  async deletePolicy(actor: Actor, name: string): Promise<void> {
    const { catalog, store } = this.#options
    const requester = this.#administrator(actor, 'policy.delete')
    await this.#putPolicies(requester, name, null)
    await store.remove(catalog.definition('policy', actor.vhost, name), requester)
  }

  /** `undefined` removes it. */
  async setUserSetting<Kind extends SettingKind>(
    actor: Actor,
    key: SettingKey<Kind>,
    value: SettingValues[Kind] | undefined,
  ): Promise<void> {
    const { catalog, store } = this.#options
    const requester = this.#administrator(actor, value === undefined ? 'user.clear' : 'user.set')
    if (value !== undefined) return await store.put(settingRecord(key, value), requester)
    const vhost = key.vhost ?? defaultVhost
    await store.remove(catalog.definition('userSetting', vhost, settingName(key)), requester)
  }

  async #putPolicies(
    requester: Requester,
    name: string,
    desired: PolicyDeclaration | null,
  ): Promise<void> {
    const { catalog, store, clock } = this.#options
    const change = { vhost: requester.actor.vhost, name, desired, nowMs: clock.nowMs() }
    for (const record of policyRecords(catalog, change)) await store.put(record, requester)
  }

  /** A policy can divert the messages of any queue, so it needs the right to change ACLs. */
  #administrator(actor: Actor, api: string): Requester {
    this.#options.rights.checkOnCluster(actor, 'ALTER', api)
    return { actor, api }
  }

  #exchange(actor: Actor, name: string, access: Access, api: string): Exchange | undefined {
    const { vhost } = actor
    const exchange = this.#options.catalog.exchange(vhost, name)
    this.#options.rights.check(actor, access, exchange ?? { kind: 'exchange', vhost, name }, api)
    return exchange
  }

  #endsOf(actor: Actor, desired: BindingDeclaration, api: string) {
    const destination =
      desired.destinationKind === 'queue'
        ? this.#queues.find(actor, desired.destination, 'write', api)
        : this.#exchange(actor, desired.destination, 'write', api)
    const source = this.#exchange(actor, desired.source, 'read', api)
    if (source) this.#options.catalog.users.checkKeys(actor, 'read', source, [desired.routingKey])
    checkBinding(desired)
    return [source, destination] as const
  }
}

function missing({ vhost }: Actor, name: string, kind: Named['kind'] = 'exchange'): never {
  throw notFound({ kind, vhost, name })
}

function readOnly(queue: Queue): MessagingError {
  const why = `${described(queue)} only reads its x-topic: write to that topic instead`
  return new MessagingError('ACCESS_REFUSED', why)
}
