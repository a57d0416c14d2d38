// Keeps the catalog equal to the stored and the soft definitions, and takes each change to its
// owner: the controller, or the node of a queue in memory. A change resolves once all live brokers
// route by it. Deletes an auto-delete exchange after its last binding.

import { FairTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import type { Controller } from '@samsa/controller/controller'
import { ControllerError } from '@samsa/controller/errors'
import { configOverrides, isRestingQueue } from '@samsa/controller/image'
import { PersistentMap } from '@samsa/controller/image/persistent-map'
import type { Outcome } from '@samsa/controller/requests'
import { type Definition, definitionKey, detached } from '@samsa/controller/topology/definitions'
import type { Define } from '@samsa/controller/topology/methods'
import { namedGroups } from '@samsa/controller/topology/state'
import { decodeTable } from '@samsa/proto/amqp/field-table'
import { tableToJson } from '@samsa/proto/amqp/field-values'
import { keepsMessages } from '../../../config/queues.ts'
import type { Gateway } from '../../../peer/gateway/service.ts'
import type { QueueReplicas } from '../../../queues/share-groups/queue-replicas.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { MessagingError } from '../errors.ts'
import type { Rights } from '../rights.ts'
import type { Catalog } from './catalog.ts'
import { concurrentChangesMax, spreadTimeoutMs } from './limits.ts'
import type { Actor } from './model.ts'
import { resourceName } from './names.ts'
import { checkQueueRoom } from './queue-room.ts'
import { SoftState } from './soft-state.ts'

/** For the audit log. */
export interface Requester {
  readonly actor: Actor
  readonly api: string
}

export interface StoreOptions {
  readonly nodeId: number
  readonly catalog: Catalog
  readonly heapBytesMax: number
  readonly controller: Pick<Controller, 'image' | 'define' | 'undefine'>
  readonly rights: Pick<Rights, 'changed'>
  readonly queueReplicas: Pick<QueueReplicas, 'empty'>
  readonly gateway: Gateway
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  /** The other brokers have forgotten this one's queues, and it is no longer told of changes. */
  onFenced(): void
  onVhostRemoved(vhost: string): void
  inContact(): boolean
}

export class DefinitionStore {
  /** At this node's request. */
  deletedQueues = 0
  readonly #options: StoreOptions
  readonly #soft: SoftState
  #stored = PersistentMap.empty<string, Definition>()
  /** Ids of exchanges that have lost a binding. */
  readonly #unbound = new Set<string>()
  readonly #deletions = new Set<Promise<void>>()
  /** New queues that wait for the controller. */
  #newQueues = 0
  readonly #requests = new FairTasks(concurrentChangesMax)

  constructor(options: StoreOptions) {
    this.#options = options
    this.#soft = new SoftState({
      ...options,
      image: () => options.controller.image(),
      onChanged: (keys) => this.#refresh(keys),
      onChangeRequested: (definition) => this.#changeOwn(definition),
      cleanedUp: () => this.cleanedUp(),
    })
  }

  onMetadata(): void {
    const before = this.#stored
    const stored = this.#options.controller.image().definitions
    this.#stored = stored
    if (stored !== before) {
      // Policies first, so that no queue begins with other settings.
      const keys = [...stored.keysChangedSince(before)]
      this.#refresh([...keys.filter((key) => stored.get(key)?.type === 'policy'), ...keys])
    }
    this.#soft.onMetadata(stored !== before)
  }

  /** Resolves when this broker has the routes of all others. */
  ready(): Promise<void> {
    return this.#soft.ready()
  }

  get isReady(): boolean {
    return this.#soft.notReady() === null
  }

  /** Resolves when no automatic deletion of an exchange is under way. */
  async cleanedUp(): Promise<void> {
    // Lets #deleteUnbound run first.
    await Promise.resolve()
    await Promise.all(this.#deletions)
  }

  async put(
    definition: Definition,
    requester: Requester,
    topic: Define['topic'] = null,
  ): Promise<void> {
    const { catalog, nodeId } = this.#options
    catalog.checkRoom(definition, this.#options.heapBytesMax)
    const isQueue = definition.type === 'queue'
    if (isQueue) this.#checkQueueRoom({ isStored: definition.topic !== '' })
    const isNewInMemory = definition.type === 'queue' && definition.topic === ''
    const owner = isNewInMemory ? nodeId : this.#ownerOf(definition)
    if (owner === null) {
      this.#newQueues += Number(isQueue)
      await this.#audited(requester, definition, () =>
        this.#options.controller.define({ definition, topic }),
      ).finally(() => (this.#newQueues -= Number(isQueue)))
    }
    await this.#finish(owner, [definition])
  }

  async remove(definition: Definition | undefined, requester: Requester | null, ifUnused = false) {
    if (definition === undefined) return
    const { controller } = this.#options
    const owner = this.#ownerOf(definition)
    if (owner === null) {
      await this.#emptyAdopted(definition, { isAutomatic: requester === null })
      await this.#audited(requester, definition, () =>
        controller.undefine({ definition, ifUnused }),
      )
    }
    await this.#finish(owner, [{ ...definition, isRemoved: true }])
    if (definition.type === 'queue') this.deletedQueues++
  }

  /**
   * An adopted topic outlives its queue, and the next queue of that name must not get its messages.
   * This comes first: afterwards it could hit those of the new queue, or be lost in a crash.
   */
  async #emptyAdopted(removed: Definition, { isAutomatic }: { readonly isAutomatic: boolean }) {
    const { controller, queueReplicas } = this.#options
    const image = controller.image()
    const all = removed.type === 'vhost' ? image.queuesByGroup.values() : [removed]
    for (const queue of all) {
      if (queue.type !== 'queue' || queue.vhost !== removed.vhost || !queue.isAdopted) continue
      if (!keepsMessages(queue) || isRestingQueue(image, queue.groupId)) continue
      // The workers of other protocols do not count as a use.
      const named = namedGroups(configOverrides(image, 'topic', queue.topic))
      if (isAutomatic && named.includes(queue.groupId)) continue
      const error = await queueReplicas.empty(queue)
      if (error === null) continue
      const why = `the queue '${queue.name}' stays, as its messages cannot be discarded: ${error}`
      throw new MessagingError('INTERNAL_ERROR', `${why}. Try again, or delete its topic`)
    }
  }

  /** For a request that changes nothing: the same change by another may still be under way. */
  confirm(definition?: Definition): Promise<void> {
    return this.#finish(definition === undefined ? null : this.#ownerOf(definition), [])
  }

  /** Deletes this node's queues in memory. */
  dropOwn(): void {
    this.#soft.dropOwn()
  }

  close(): void {
    this.#soft.close()
  }

  #checkQueueRoom({ isStored }: { readonly isStored: boolean }): void {
    const { catalog, controller, heapBytesMax } = this.#options
    const queues = catalog.queueCount + this.#newQueues + 1
    const newTopics = this.#newQueues + Number(isStored)
    checkQueueRoom(controller.image(), { queues, newTopics }, heapBytesMax)
  }

  /** Null: the controller. */
  #ownerOf(definition: Definition): number | null {
    const id = definition.type === 'binding' ? definition.destinationId : definition.id
    const store = this.#options.catalog.queueById(id)?.store
    return store?.kind === 'memory' ? store.nodeId : null
  }

  async #finish(owner: number | null, changes: readonly Definition[]): Promise<void> {
    if (owner === this.#options.nodeId) for (const change of changes) this.#changeOwn(change)
    else if (owner !== null) await this.#soft.call(owner, changes).catch(unavailable)
    await this.cleanedUp()
    await this.#soft.spread()
  }

  #changeOwn(definition: Definition): void {
    const { catalog, nodeId } = this.#options
    const key = definitionKey(definition)
    const known = this.#soft.own.get(key)
    if (definition.isRemoved) {
      if (known?.id === definition.id) this.#soft.setOwn(key, undefined)
      return
    }
    const dangles =
      definition.type === 'binding' &&
      (this.#ownerOf(definition) !== nodeId || !catalog.exchangeById(definition.sourceId))
    if (known === undefined && !dangles) this.#soft.setOwn(key, detached(definition))
  }

  async #audited(
    requester: Requester | null,
    definition: Definition,
    send: () => Promise<Outcome>,
  ) {
    const record = (outcome: { error?: string }) =>
      requester &&
      this.#options.rights.changed(requester.actor, {
        api: requester.api,
        ...auditFields(definition),
        ...outcome,
      })
    await this.#request(definition.vhost, send).catch((error: unknown) => {
      if (error instanceof MessagingError) record({ error: error.reply })
      throw error
    })
    record({})
  }

  async #request(vhost: string, send: () => Promise<Outcome>): Promise<void> {
    const { clock } = this.#options
    const deadlineMs = clock.monotonicMs() + spreadTimeoutMs
    const request = this.#requests.run(vhost, () => {
      if (clock.monotonicMs() < deadlineMs) return send()
      throw new ControllerError('REQUEST_TIMED_OUT', 'Too many changes wait for the controller.')
    })
    const { error, message } = await request.catch(unavailable)
    if (error === 'NONE') return
    const reply = error === 'RESOURCE_NOT_FOUND' ? 'NOT_FOUND' : 'PRECONDITION_FAILED'
    throw new MessagingError(reply, message ?? error)
  }

  #refresh(keys: readonly string[]): void {
    const { catalog, nodeId } = this.#options
    for (const key of keys) {
      const stored = this.#stored.get(key)
      const [definition, owner] = stored === undefined ? this.#soft.find(key) : [stored, null]
      const removed = catalog.set(key, definition, owner)
      if (owner !== nodeId) this.#soft.setOwn(key, undefined)
      if (removed !== undefined) this.#onRemoved(removed)
    }
    // Later, because a change that is only partly applied may bring another binding.
    if (this.#unbound.size > 0) queueMicrotask(() => this.#deleteUnbound())
  }

  /** Removes this broker's soft definitions that depend on it. */
  #onRemoved(removed: Definition): void {
    const { catalog } = this.#options
    if (removed.type === 'binding') this.#unbound.add(removed.sourceId)
    if (removed.type === 'vhost') {
      this.#options.onVhostRemoved(removed.vhost)
      for (const [key, { vhost }] of this.#soft.own) {
        if (vhost === removed.vhost) this.#soft.setOwn(key, undefined)
      }
    }
    for (const binding of [
      ...catalog.bindingsFrom(removed.id),
      ...catalog.bindingsTo(removed.id),
    ]) {
      this.#soft.setOwn(definitionKey({ ...binding, type: 'binding' }), undefined)
    }
  }

  /** Every broker does so, because the one that had the last binding may be dead. */
  #deleteUnbound(): void {
    const { catalog, controller, logger } = this.#options
    if (!this.#soft.isComplete) return
    for (const id of this.#unbound) {
      const exchange = catalog.exchangeById(id)
      if (!exchange?.isAutoDelete || catalog.bindingsFrom(id).size > 0) continue
      const { vhost, name } = exchange
      const definition = catalog.definition('exchange', vhost, name)
      if (definition === undefined) continue
      const deletion = this.#request(vhost, () =>
        controller.undefine({ definition, ifUnused: true }),
      )
        .catch((error: unknown) => {
          logger.info({ vhost, exchange: name, error }, 'an auto-delete exchange stays')
        })
        .finally(() => this.#deletions.delete(deletion))
      this.#deletions.add(deletion)
    }
    this.#unbound.clear()
  }
}

function unavailable(error: unknown): never {
  if (!(error instanceof ControllerError || error instanceof BrokerError)) throw error
  const why = `the change may or may not have been made: ${error.message}`
  throw new MessagingError('INTERNAL_ERROR', why, { cause: error })
}

/** Describes a change of a stored definition for the audit log. */
function auditFields(definition: Definition): { resource: string; change: string } {
  const { type, vhost, name } = definition
  const table = JSON.stringify(tableToJson(decodeTable(definition.arguments)))
  if (type === 'vhost') return { resource: `VHOST:${vhost}`, change: type }
  if (type === 'policy') {
    return {
      resource: `VHOST:${vhost}`,
      change: `policy '${name}' for '${definition.pattern}' ${table}`,
    }
  }
  if (type === 'userSetting') {
    const { kind, key, user } = definition
    return { resource: `VHOST:${vhost}`, change: `${kind} '${key}' of user '${user}' ${table}` }
  }
  if (type !== 'binding') {
    return { resource: `TOPIC:${resourceName({ kind: type, vhost, name })}`, change: table }
  }
  const { source, destination, routingKey } = definition
  return {
    resource: `TOPIC:${resourceName({ kind: 'exchange', vhost, name: source })}`,
    change: `to '${destination}' by '${routingKey}' ${table}`,
  }
}
