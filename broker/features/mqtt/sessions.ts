// A node's part in MQTT's sessions: the clients of its sockets (session/), and the shards of the
// coordinator that it leads (coordinator/). Owns both, and the gateway's service between them.

import { mqttSessionsTopic } from '@samsa/controller/topic-names'
import type { SessionCondition } from '@samsa/proto/kafka/mqtt-admin'
import { sharedOf } from '@samsa/proto/mqtt/names'
import type { Gateway } from '../../peer/gateway/service.ts'
import { assert } from '../../runtime/assert.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { pause } from '../../runtime/pause.ts'
import { Counter, gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'
import { MemoryShares } from '../../runtime/user-shares.ts'
import { calls } from './calls.ts'
import type { Entry } from './coordinator/entry.ts'
import type { NeedsCall } from './coordinator/needs.ts'
import { Shard, type ShardOptions } from './coordinator/shard.ts'
import type { SessionView } from './coordinator/views.ts'
import { viewOfClient, viewOfEntry } from './coordinator/views.ts'
import { holderOf } from './owners.ts'
import { Client, type ClientHost } from './session/client.ts'
import {
  clientKey,
  type EndCall,
  type Envelope,
  type SessionLink,
  shardOf,
} from './session/protocol.ts'
import { Router } from './session/router.ts'
import { ShardClient } from './session/shard-client.ts'
import type { ClientSession, ClientSocket, ConnectRequest } from './session/types.ts'
import type { Counts } from './sys-stats.ts'
import { sessionPartitions } from './topics.ts'

export interface SessionsOptions extends Omit<ShardOptions, 'admit' | 'onLost' | 'endElsewhere'> {
  readonly nodeId: number
  readonly incarnationId: string
  readonly gateway: Gateway
  readonly registry: MetricsRegistry
  /** Memory for subscriptions and stored sessions. */
  readonly bytesMax: number
}

const drainMs = 2_000
const drainStepMs = 10

export class Sessions {
  readonly #options: SessionsOptions & ShardOptions
  readonly #host: ClientHost
  readonly #links: { linkTo(nodeId: number): SessionLink }
  readonly #shardClients: readonly ShardClient[]
  readonly #shards = new Map<number, Shard>()
  readonly #memory: MemoryShares
  #isClosed = false

  constructor(options: SessionsOptions) {
    const { gateway, publisher, incarnationId, bytesMax, clock, timers, logger } = options
    this.#memory = new MemoryShares({
      bytesMax,
      count: (add) => this.#count(add),
      onFull: (shortage) =>
        logger.warn(
          shortage,
          'the memory for MQTT sessions is full: end unused ones by samsa mqtt end-session, ' +
            'set samsa.mqtt.session.expiry.ms, or add memory',
        ),
    })
    const lost = this.#registerMetrics(options.registry)
    this.#options = {
      ...options,
      admit: (user, bytes) => this.#memory.admit(user, bytes, { monotonicMs: clock.monotonicMs() }),
      onLost: (count) => lost.inc(count),
      endElsewhere: (call) => this.#end(call),
    }
    this.#shardClients = Array.from({ length: sessionPartitions }, (_, shard) => {
      const linkToLeader = () => this.#linkToLeader(shard)
      return new ShardClient({ shard, incarnationId, linkToLeader, timers })
    })
    const router = new Router(this.#options)
    router.start({})
    this.#host = {
      router,
      publisher,
      local: new Set(),
      shardClientFor: (key) => this.#shardClient(shardOf(key)),
    }
    this.#links = gateway.serve(calls.sessions, {
      onMessage: (link, envelope) => this.#receive(link, envelope),
      onCall: (_, call) => this.#endHere(call),
      onRoom: (link) => {
        for (const shard of this.#shards.values()) shard.onRoom(link)
      },
      onLost: (link) => {
        if (link.isOutgoing) for (const shardClient of this.#shardClients) shardClient.findLeader()
        else for (const shard of this.#shards.values()) shard.onLost(link)
      },
    })
  }

  /** Never calls the socket at once. Waits for the coordinator until the session is closed. */
  connect(request: ConnectRequest, socket: ClientSocket): ClientSession {
    return new Client(this.#host, request, socket)
  }

  /** Call it at the start, too, and always after the feed knows of the change. */
  onMetadata(): void {
    if (this.#isClosed) return
    for (const [partition, shardClient] of this.#shardClients.entries()) {
      const image = this.#partition(partition)
      const leaderEpoch = image?.leader === this.#options.nodeId ? image.leaderEpoch : undefined
      const shard = this.#shards.get(partition)
      if (shard?.leaderEpoch !== leaderEpoch) {
        shard?.close()
        this.#shards.delete(partition)
        if (leaderEpoch !== undefined) this.#lead({ partition, leaderEpoch })
      }
      shardClient.findLeader()
    }
  }

  #lead(led: { partition: number; leaderEpoch: number }): void {
    const shard = new Shard(this.#options, led)
    this.#shards.set(led.partition, shard)
    shard.load().then(
      () => this.#memory.budget.onLoaded(),
      (error: unknown) =>
        this.#options.logger.error({ ...led, error }, 'stored MQTT sessions cannot be read'),
    )
  }

  #partition(shard: number) {
    return this.#options.image().topicsByName.get(mqttSessionsTopic)?.partitions[shard]
  }

  #shardClient(shard: number): ShardClient {
    const shardClient = this.#shardClients[shard]
    assert(shardClient !== undefined, 'each shard has a client')
    return shardClient
  }

  #linkToLeader(shard: number): SessionLink | null {
    const leader = this.#partition(shard)?.leader ?? -1
    return leader < 0 || this.#isClosed ? null : this.#links.linkTo(leader)
  }

  #receive(link: SessionLink, envelope: Envelope): void {
    const { shard, round } = envelope
    const led = this.#shards.get(shard)
    if (link.isOutgoing) this.#shardClient(shard).receive(envelope)
    else if (led?.isServing) led.receive(link, envelope)
    else link.send({ type: 'closed', shard, round })
  }

  /** Those that run on this node. Throws a BrokerError while some are not served. */
  *views(): Generator<SessionView> {
    if (this.#waitingCount() > 0) throw notServed()
    for (const client of this.#host.local) yield viewOfClient(client, this.#options.nodeId)
    const { reachedMs, mqttConfig } = this.#options
    const time = { nowMs: reachedMs(), expiryMs: mqttConfig().sessionExpiryMs }
    for (const entry of this.#entries()) if (entry.session !== null) yield viewOfEntry(entry, time)
  }

  /** Of the same sessions. */
  counts(): Counts {
    if (this.#waitingCount() > 0) throw notServed()
    let [offline, subscriptions] = [0, 0]
    for (const { session } of this.#host.local) subscriptions += session?.subscriptions.size ?? 0
    for (const { session, members } of this.#entries()) {
      const state = members[0]?.state
      if (session === null || state?.share !== null) continue
      subscriptions += session.subscriptions.size
      if (state.connection === null) offline++
    }
    return { 'clients/disconnected': offline, 'subscriptions/count': subscriptions }
  }

  /** Ends a session or a shared subscription anywhere in the cluster; false if there is none. */
  async end(id: string): Promise<boolean> {
    const wasShared = sharedOf(id) !== null && (await this.#end({ key: id }))
    return wasShared || this.#end({ key: clientKey(id) })
  }

  /** The same for a client's session, if it still meets the condition. */
  endIf(clientId: string, condition: SessionCondition): Promise<boolean> {
    return this.#end({ key: clientKey(clientId), condition })
  }

  async #end(call: EndCall): Promise<boolean> {
    const link = this.#linkToLeader(shardOf(call.key))
    if (link === null) throw notServed()
    return (await link.call(call)).wasFound
  }

  #endHere(call: EndCall): Promise<{ wasFound: boolean }> {
    const shard = this.#shards.get(shardOf(call.key))
    if (!shard?.isServing) throw notServed()
    const wasFound = shard.table.end(call)
    return new Promise((resolve) => shard.writes.afterCommit(() => resolve({ wasFound })))
  }

  /** For a shard that this node leads; throws a BrokerError unless that is served. */
  neededFrom(call: NeedsCall): Promise<number | null> {
    const shard = this.#shards.get(call.shard)
    if (!shard?.isServing) throw notServed()
    return shard.neededFrom(call)
  }

  #entries(): Entry[] {
    return [...this.#shards.values()].flatMap(({ table }) => [...table.entries.values()])
  }

  #waitingCount(): number {
    return [...this.#shards.values()].filter(({ isServing }) => !isServing).length
  }

  #count(add: (user: string, bytes: number) => void): void {
    for (const { holder, session } of this.#host.local) add(holder, session?.bytes ?? 0)
    for (const { members, bytes } of this.#entries()) {
      add(members[0] ? holderOf(members[0].state) : '', bytes)
    }
    for (const { outbox } of this.#shards.values()) add('', outbox.bytes)
  }

  #bytes(): number {
    let total = 0
    this.#count((_, bytes) => (total += bytes))
    return total
  }

  /** Returns the counter of lost records. */
  #registerMetrics(registry: MetricsRegistry) {
    const gauge = gaugesIn(registry)
    gauge(
      'samsa_mqtt_sessions_stored',
      'Persistent sessions and shared subscriptions that this node coordinates.',
      () => this.#entries().filter(({ session }) => session !== null).length,
    )
    gauge(
      'samsa_mqtt_session_partitions_waiting',
      'Partitions of sessions that this node leads and cannot load or write yet.',
      () => this.#waitingCount(),
    )
    gauge('samsa_mqtt_session_memory_bytes', 'Estimated memory of sessions.', () => this.#bytes())
    gauge(
      'samsa_mqtt_session_memory_limit_bytes',
      'Memory above which new sessions and subscriptions are refused.',
      () => this.#memory.budget.bytesMax,
    )
    return new Counter({
      name: 'samsa_mqtt_records_missed_total',
      help: 'Records that were deleted while sessions had yet to read them.',
      registers: [registry],
    })
  }

  /** Gives the coordinators a moment to learn of the connections that have closed. */
  async drain(): Promise<void> {
    const isBusy = () =>
      this.#shardClients.some((shardClient) => shardClient.isOpen && !shardClient.isIdle)
    for (let waitedMs = 0; waitedMs < drainMs && isBusy(); waitedMs += drainStepMs) {
      await pause(this.#options.timers, drainStepMs)
    }
  }

  close(): void {
    this.#isClosed = true
    for (const each of [...this.#shardClients, ...this.#shards.values(), this.#host.router])
      each.close()
    this.#shards.clear()
  }
}

function notServed(): BrokerError {
  return new BrokerError(
    'COORDINATOR_LOAD_IN_PROGRESS',
    'MQTT sessions are unavailable: try again.',
  )
}
