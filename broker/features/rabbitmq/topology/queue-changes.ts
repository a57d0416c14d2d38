// Declares and deletes queues for topology.ts, and ends exclusive ones with their connections.

import type { MetadataImage } from '@samsa/controller/image'
import type { RecordOf } from '@samsa/controller/records/record'
import type { FieldTable } from '@samsa/proto/amqp/field-table'
import { type ReplicaDefaults, unfitness } from '../../../config/queues.ts'
import type { Queues } from '../../../queues/push/types.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { pause } from '../../../runtime/pause.ts'
import { randomUuid } from '../../../runtime/uuid.ts'
import { described, MessagingError, type Named, notFound, preconditionFailed } from '../errors.ts'
import type { Access, Rights } from '../rights.ts'
import { invalidArgument } from './arguments.ts'
import type { Catalog } from './catalog.ts'
import { checkOnePartition, checkQueue, queueType } from './declarations.ts'
import { Declarers } from './declarers.ts'
import { countTimeoutMs, declareAttemptsMax, retryMs } from './limits.ts'
import type { Actor, Queue, QueueDeclaration } from './model.ts'
import { ownTopic, queueRecord } from './new-records.ts'
import type { DefinitionStore } from './store.ts'

export interface TopologyOptions {
  readonly nodeId: number
  readonly catalog: Catalog
  readonly store: DefinitionStore
  readonly rights: Rights
  readonly queues: Pick<Queues, 'stats'>
  readonly clock: Clock
  readonly timers: Timers
  readonly image: () => MetadataImage
  readonly topicConfig: (topic: string) => Parameters<typeof unfitness>[0]
  readonly config: () => ReplicaDefaults
  /** Whether a group that is no share group has the id. */
  readonly isGroupIdTaken: (groupId: string) => Promise<boolean>
}

const declareApi = 'queue.declare'

export class QueueChanges {
  readonly memoryUsers = new WeakSet<Actor>()
  readonly churn = { queue_declared: 0, queue_created: 0 }
  readonly #options: TopologyOptions
  readonly #declarers: Declarers
  /** The connections that have asked for an exclusive queue, and are still open. */
  readonly #owners = new Set<string>()

  constructor(options: TopologyOptions) {
    this.#options = options
    this.#declarers = new Declarers(options)
  }

  /** Refuses an actor without the right, also if there is no such queue. */
  find(actor: Actor, name: string, access: Access, api: string): Queue | undefined {
    const { catalog, rights, nodeId } = this.#options
    const { vhost } = actor
    const queue = catalog.queue(vhost, name)
    rights.check(actor, access, queue ?? { kind: 'queue', vhost, name }, api)
    if (queue?.store.kind !== 'memory') return queue
    this.memoryUsers.add(actor)
    if (!queue.isExclusive) return queue
    if (queue.store.nodeId === nodeId && queue.exclusiveTo === actor.connectionId) return queue
    throw locked(queue)
  }

  async declare(actor: Actor, desired: QueueDeclaration): Promise<Queue> {
    const { catalog, store, timers } = this.#options
    const { vhost, connectionId } = actor
    const name = desired.name === '' ? `amq.gen-${randomUuid()}` : desired.name
    if (desired.isExclusive && connectionId !== undefined) this.#owners.add(connectionId)
    const confirm = () => store.confirm(catalog.definition('queue', vhost, name))
    // A client that reconnects can be faster than the news that its former node or queue is gone.
    if (catalog.queue(vhost, name)?.isExclusive) await confirm()
    for (let attempt = 0; attempt < declareAttemptsMax; attempt++) {
      const known = this.find(actor, name, 'create', declareApi)
      checkEquivalent(vhost, desired, known)
      const takenOver = known && this.#declarers.takenOver(actor, known, declareApi)
      if (known === undefined) await this.#create(actor, { ...desired, name })
      else if (takenOver) await store.put(takenOver, { actor, api: declareApi })
      else await confirm()
      // Meanwhile another client may have taken the name, or deleted the queue.
      const queue = this.find(actor, name, 'create', declareApi)
      if (queue !== undefined) {
        checkEquivalent(vhost, desired, queue)
        this.churn.queue_declared++
        if (known === undefined) this.churn.queue_created++
        return queue
      }
      await pause(timers, retryMs)
    }
    throw notFound({ kind: 'queue', vhost, name })
  }

  async delete(actor: Actor, name: string, only: { ifUnused: boolean; ifEmpty: boolean }) {
    const { catalog, store, queues } = this.#options
    const api = 'queue.delete'
    const queue = this.find(actor, name, 'delete', api)
    const definition = catalog.definition('queue', actor.vhost, name)
    if (queue === undefined) return 0
    const { ready, paused, refused, consumers } = await queues
      .stats(queue.id, countTimeoutMs)
      .catch((error: unknown) => {
        if (!(error instanceof BrokerError)) throw error
        const isNeeded = (only.ifUnused || only.ifEmpty) && catalog.queueById(queue.id)
        if (isNeeded)
          throw preconditionFailed(`${described(queue)} may be in use: ${error.message}`)
        return { ready: 0, paused: 0, refused: 0, consumers: 0 }
      })
    if (only.ifEmpty && ready + paused + refused > 0)
      throw preconditionFailed(`${described(queue)} not empty`)
    if (only.ifUnused && consumers > 0) throw preconditionFailed(`${described(queue)} in use`)
    await store.remove(definition, { actor, api })
    return ready + paused
  }

  /** Without its share group, a queue would confirm messages that nobody can get. */
  async checkGroup(queue: Named, groupId: string): Promise<void> {
    if (!(await this.#options.isGroupIdTaken(groupId))) return
    throw preconditionFailed(
      `a Kafka group has the name '${groupId}', which ${described(queue)} needs for its own: ` +
        'delete that group, or give the queue another name',
    )
  }

  async release(connectionId: string): Promise<void> {
    const { catalog, store, nodeId } = this.#options
    if (!this.#owners.delete(connectionId)) return
    const own = catalog
      .exclusiveQueues(connectionId)
      .filter(({ store: at }) => at.kind === 'memory' && at.nodeId === nodeId)
    // They are gone here at once, and a broker that does not answer is told when it does.
    await Promise.allSettled(
      own.map(({ vhost, name }) => store.remove(catalog.definition('queue', vhost, name), null)),
    )
  }

  async #create(actor: Actor, desired: QueueDeclaration): Promise<void> {
    const { catalog, store, rights, image, config } = this.#options
    const mayTakeName = rights.mayTakeName(actor, { vhost: actor.vhost, name: desired.name })
    const recordNow = () => queueRecord(actor, desired, image(), { mayTakeName })
    const record = recordNow()
    if (!catalog.hasVhost(actor.vhost))
      throw new MessagingError('NOT_FOUND', `no vhost '${actor.vhost}'`)
    if (desired.isExclusive && !this.#owners.has(record.exclusiveTo)) {
      throw preconditionFailed('an exclusive queue needs an open connection')
    }
    if (record.isAdopted) this.#checkAdoption(actor, record, desired.arguments)
    const withDeclarer = this.#declarers.withDeclarer(actor, record, declareApi)
    if (record.groupId !== '') await this.checkGroup({ ...record, kind: 'queue' }, record.groupId)
    const needsTopic = record.topic !== '' && !record.isAdopted
    const topic = needsTopic ? ownTopic(record, desired.arguments, image(), config()) : null
    await store.put(withDeclarer, { actor, api: declareApi }, topic).catch((error: unknown) => {
      // A topic of that name has come or gone meanwhile: the next attempt goes by that.
      const now = recordNow()
      const isOutdated = now.topic !== record.topic || now.topicId !== record.topicId
      if (!isOutdated || catalog.queue(actor.vhost, desired.name) !== undefined) throw error
    })
  }

  #checkAdoption(actor: Actor, record: RecordOf<'queue'>, table: FieldTable): void {
    const { rights, topicConfig, image } = this.#options
    const queue = { ...record, kind: 'queue' } as const
    rights.check(actor, 'create', queue, declareApi)
    rights.check(actor, 'read', queue, declareApi)
    if (record.topic === '' || record.topic.startsWith('__')) {
      throw invalidArgument('x-topic', described(queue), 'expected a topic that is not internal')
    }
    const unfit = table.has('x-topic') ? null : unfitness(topicConfig(record.topic))
    if (unfit !== null) {
      throw preconditionFailed(
        `${described(queue)} cannot adopt a topic that ${unfit}: choose another name, or only ` +
          'read the topic by x-topic',
      )
    }
    if (queueType(table) === 'stream') {
      checkOnePartition(queue, image().topicsByName.get(record.topic))
      const key = ['x-max-age', 'x-max-length-bytes', 'x-stream-max-segment-size-bytes'].find(
        (one) => table.has(one),
      )
      const why = `it would adopt the topic ${record.topic}: set the retention of that instead`
      if (key !== undefined) throw invalidArgument(key, described(queue), why)
    }
    const limit = ['x-max-length', 'x-max-length-bytes'].find((key) => table.has(key))
    if (limit === undefined) return
    const why = `it would adopt the topic ${record.topic}: set queue.length.max on that instead`
    throw invalidArgument(limit, described(queue), why)
  }
}

function checkEquivalent(vhost: string, desired: QueueDeclaration, known: Queue | undefined): void {
  if (known !== undefined && known.isExclusive !== desired.isExclusive) throw locked(known)
  checkQueue(vhost, desired, known)
}

function locked(queue: Queue): MessagingError {
  return new MessagingError(
    'RESOURCE_LOCKED',
    `cannot obtain exclusive access to locked ${described(queue)}. It could be originally ` +
      'declared on another connection or the exclusive property value does not match that of ' +
      'the original declaration.',
  )
}
