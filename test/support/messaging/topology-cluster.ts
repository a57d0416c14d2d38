// The topology of several brokers in memory: the real catalogs and gateways, and the controller's
// real decisions, on a fake clock. A test can hold back the metadata of a broker.

import type { AuditEvent } from '@samsa/broker/access/audit/event'
import type { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { Rights } from '@samsa/broker/features/rabbitmq/rights'
import { route } from '@samsa/broker/features/rabbitmq/routing/route'
import { Catalog } from '@samsa/broker/features/rabbitmq/topology/catalog'
import type {
  Actor,
  ExchangeDeclaration,
  QueueDeclaration,
} from '@samsa/broker/features/rabbitmq/topology/model'
import { DefinitionStore } from '@samsa/broker/features/rabbitmq/topology/store'
import { Topology } from '@samsa/broker/features/rabbitmq/topology/topology'
import { BrokerError } from '@samsa/broker/runtime/errors'
import type { Decision } from '@samsa/controller/decision'
import { featureRecord, shareVersion } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { isMirrored } from '@samsa/controller/image'
import type { NewRecord } from '@samsa/controller/records/record'
import { createTopics } from '@samsa/controller/topics'
import { define, undefine } from '@samsa/controller/topology/changes'
import { emptyTable } from '@samsa/proto/amqp/field-table'
import { tableFromJson } from '@samsa/proto/amqp/field-values'
import {
  applied,
  brokerRecordOf,
  decideContext,
  imageWith,
  newTopic,
} from '../controller/controllers.ts'
import { FakeTime } from '../fake-time.ts'
import { TestGateways } from '../peer/gateways.ts'
import { turns } from '../turns.ts'

export const admin: Actor = {
  principal: 'User:admin',
  host: '127.0.0.1',
  listener: 'AMQP',
  vhost: '/',
  connectionId: '1',
}
export const always = { ifUnused: false, ifEmpty: false }

export function durable(name: string, table: object = {}): QueueDeclaration {
  const flags = { isDurable: true, isAutoDelete: false, isExclusive: false }
  return { name, ...flags, arguments: tableFromJson(table) }
}
export const transient = (name: string) => ({
  ...durable(name),
  isDurable: false,
  isAutoDelete: true,
})
export const exclusive = (name: string) => ({ ...durable(name), isExclusive: true })

export function fanout(name: string, table: object = {}): ExchangeDeclaration {
  return { ...durable(name, table), type: 'fanout', isInternal: false }
}

export function binding(source: string, destination: string, routingKey = '') {
  return {
    source,
    destination,
    destinationKind: 'queue',
    routingKey,
    arguments: emptyTable,
  } as const
}

export function policy(name: string, pattern: string, table: object, priority = 0) {
  return { name, pattern, applyTo: 'all', priority, definition: tableFromJson(table) }
}

interface TestBroker {
  readonly catalog: Catalog
  readonly store: DefinitionStore
  readonly topology: Topology
}

export class TopologyCluster {
  readonly time = new FakeTime()
  readonly gateways = new TestGateways(this.time)
  readonly context = decideContext()
  readonly audited: AuditEvent[] = []
  readonly disconnected: number[] = []
  /** The brokers that get no metadata. */
  readonly behind = new Set<number>()
  /** How long the controller takes. */
  controllerTurns = 1
  authorizer: Authorizer | null = null
  image: MetadataImage
  readonly #images = new Map<number, MetadataImage>()
  readonly #brokers = new Map<number, TestBroker>()
  readonly #heapBytesMax: number

  constructor(ids = [1], { heapBytesMax = Number.POSITIVE_INFINITY } = {}) {
    this.#heapBytesMax = heapBytesMax
    this.image = applied(imageWith(ids.map((id) => ({ id }))), [
      featureRecord(shareVersion.name, 1),
    ])
    for (const id of ids) this.at(id)
  }

  /** Starts the broker if it is new. */
  at(nodeId: number): TestBroker {
    return this.#brokers.get(nodeId) ?? this.#start(nodeId)
  }

  /** The names of the queues that a message would reach from that broker. */
  routed(nodeId: number, name: string, key = ''): string[] {
    const { catalog, topology } = this.at(nodeId)
    const exchange = topology.exchangeToPublish(admin, name, [key])
    return route(catalog, exchange, [key], emptyTable)
      .map((queue) => queue.name)
      .sort()
  }

  apply(records: readonly NewRecord[]): void {
    this.image = applied(this.image, records)
    for (const [id, { store }] of this.#brokers) {
      if (this.behind.has(id)) continue
      this.#images.set(id, this.image)
      store.onMetadata()
    }
  }

  commit<T>({ records, response }: Decision<T>): T {
    this.apply(records)
    return response
  }

  setFenced(id: number, fenced: boolean): void {
    this.apply([brokerRecordOf({ id, fenced })])
  }

  createTopic(name: string): void {
    this.commit(
      createTopics(this.image, { topics: [newTopic(name)], validateOnly: false }, this.context),
    )
  }

  async pass(steps: number): Promise<void> {
    for (let step = 0; step < steps; step++) {
      this.time.advance(10)
      await turns(1)
    }
  }

  /** Lets time pass until the work is done. */
  async run<T>(work: Promise<T>): Promise<T> {
    const ended = Promise.allSettled([work])
    while ((await Promise.race([ended, this.pass(1)])) === undefined);
    return work
  }

  #start(nodeId: number): TestBroker {
    this.#images.set(nodeId, this.image)
    const ignore = () => {}
    const image = () => this.#images.get(nodeId) ?? this.image
    const later = <T>(decide: () => Decision<T>) =>
      turns(this.controllerTurns).then(() => this.commit(decide()))
    const audit = {
      isEnabledFor: (kind: string) => kind !== 'allowed',
      record: (event: AuditEvent) => void this.audited.push(event),
    }
    const rights = new Rights({ authorizer: () => this.authorizer, audit })
    const catalog = new Catalog([])
    const shared = { nodeId, catalog, rights, image, clock: this.time, timers: this.time }
    const store = new DefinitionStore({
      ...shared,
      heapBytesMax: this.#heapBytesMax,
      queueReplicas: { empty: async () => null },
      gateway: this.gateways.of(nodeId),
      controller: {
        image,
        define: (request) => later(() => define(this.image, request, this.context)),
        undefine: (request) => later(() => undefine(this.image, request, 0)),
      },
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
      inContact: () => !this.behind.has(nodeId),
      onFenced: () => void this.disconnected.push(nodeId),
      onVhostRemoved: () => void this.disconnected.push(nodeId),
    })
    const topology = new Topology({
      ...shared,
      store,
      queues: { stats: () => Promise.reject(new BrokerError('LEADER_NOT_AVAILABLE', 'no leader')) },
      topicConfig: (topic) => ({
        cleanupPolicy: { compact: topic === 'compacted', delete: true },
        deliveryTarget: '',
        isMirror: isMirrored(this.image, topic),
      }),
      isGroupIdTaken: async () => false,
      config: () => ({ defaultReplicationFactor: 1, minInsyncReplicas: 1 }),
    })
    this.#brokers.set(nodeId, { catalog, store, topology })
    store.onMetadata()
    return this.at(nodeId)
  }
}
