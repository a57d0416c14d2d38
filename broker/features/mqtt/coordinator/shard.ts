// One partition of the sessions' topic, while this node leads it in one epoch: loads it, joins its
// parts, takes what the nodes send, and writes checkpoints. A new election makes a new one.

import type { MetadataImage } from '@samsa/controller/image'
import { mqttSessionsTopic } from '@samsa/controller/topic-names'
import type { Message } from '@samsa/proto/mqtt/message'
import { MqttError } from '@samsa/proto/mqtt/reasons'
import type { TopicConfig } from '../../../config/topic-configs.ts'
import type { KeyValueRecord, PartitionWriter } from '../../../coordinator/partition-writer.ts'
import type { ProducerIds } from '../../../coordinator/producer-ids.ts'
import { Targets } from '../../../queues/held/targets.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { pause } from '../../../runtime/pause.ts'
import { nextIteration } from '../../../runtime/time-slices.ts'
import type { Positions, Publishing } from '../feed/types.ts'
import { retryMs } from '../session/limits.ts'
import {
  type Batch,
  clientKey,
  type EndCall,
  type EndMembership,
  type Envelope,
  forEachItem,
  Sender,
  type SessionLink,
  type ToShard,
} from '../session/protocol.ts'
import { Router, type RouterOptions } from '../session/router.ts'
import type { OnResponse } from '../session/types.ts'
import type { Entry, Member } from './entry.ts'
import { checkpointMs, checkpointMsPerSession, stalledMs, sweepMs } from './limits.ts'
import { type NeedsCall, needsOf } from './needs.ts'
import { Outbox, type OutboxItem } from './outbox.ts'
import { Peer, Route } from './peer.ts'
import { fromBroker, Presence } from './presence.ts'
import { type Connection, readStored, record } from './records.ts'
import { executeRequest, type RequestHost } from './requests.ts'
import { SessionTable, type TableHost } from './session-table.ts'
import { recordsThatFit, WriteQueue } from './write-queue.ts'

export interface ShardOptions extends RouterOptions {
  readonly image: () => MetadataImage
  readonly mqttConfig: () => { readonly sessionExpiryMs: number }
  readonly owners: TableHost['owners']
  readonly writer: PartitionWriter
  readonly topicConfig: (topic: string) => Pick<TopicConfig, 'segmentBytes'>
  readonly publisher: Publishing
  readonly producerIds: Pick<ProducerIds, 'next'>
  readonly endElsewhere: (call: EndCall) => Promise<unknown>
}

const recordsPerSlice = 500
/** Failures in a row for each warning. */
const warnEvery = 50

export class Shard implements TableHost, RequestHost {
  readonly leaderEpoch: number
  readonly clock: Clock
  readonly owners: TableHost['owners']
  readonly router: Router
  readonly writes: WriteQueue
  readonly outbox: Outbox
  readonly presence: Presence
  readonly table: SessionTable
  readonly unsaved = new Set<Entry>()
  positions: Positions = {}
  /** False while it loads, and while it cannot write. */
  isServing = false
  readonly #options: ShardOptions
  readonly #partition: number
  readonly #abort = new AbortController()
  readonly #peers = new Map<SessionLink, Peer>()
  #timer: { cancel(): void } | null = null
  #writingSinceMs = Number.POSITIVE_INFINITY
  #checkpointed = { atMs: 0, json: '{}' }

  constructor(options: ShardOptions, led: { partition: number; leaderEpoch: number }) {
    const { publisher, producerIds, image, clock, timers } = options
    const { partition, leaderEpoch } = led
    const { signal } = this.#abort
    this.#options = options
    this.#partition = partition
    this.leaderEpoch = leaderEpoch
    this.clock = clock
    this.owners = options.owners
    this.router = new Router(options)
    this.table = new SessionTable(this, leaderEpoch)
    this.writes = new WriteQueue((records) => this.#append(records), signal)
    this.outbox = new Outbox({
      writes: this.writes,
      batchBytesMax: () => this.#batchBytesMax,
      publisher,
      targets: new Targets({
        append: (request) => publisher.appendOnce(request),
        exists: ({ topicId }) => image().topicsById.has(topicId),
        timers,
      }),
      nextProducerId: () => this.#retry('get a producer id', () => producerIds.next()),
      clock,
      signal,
      onDone: (item, refusal) => this.#onLeftOutbox(item, refusal),
    })
    this.presence = new Presence({ ...options, outbox: this.outbox })
  }

  get expiryMs(): number {
    return this.#options.mqttConfig().sessionExpiryMs
  }

  get #batchBytesMax(): number {
    return this.#options.topicConfig(mqttSessionsTopic).segmentBytes
  }

  async #append(records: readonly KeyValueRecord[]): Promise<void> {
    const as = { timestampMs: this.clock.nowMs(), leaderEpoch: this.leaderEpoch }
    let rest = records
    this.#writingSinceMs = this.clock.monotonicMs()
    await this.#retry('write', async () => {
      while (rest.length > 0 && !this.#abort.signal.aborted) {
        const batch = recordsThatFit(rest, this.#batchBytesMax)
        await this.#options.writer.append(this.#partition, batch, as)
        rest = rest.slice(batch.length)
      }
    })
    this.#writingSinceMs = Number.POSITIVE_INFINITY
  }

  /** Undefined if the shard is closed first. */
  async #retry<Result>(step: string, attempt: () => Promise<Result>): Promise<Result | undefined> {
    const { logger, timers } = this.#options
    for (let count = 1; !this.#abort.signal.aborted; count++) {
      try {
        return await attempt()
      } catch (error) {
        const level = count % warnEvery === 0 ? 'warn' : 'debug'
        const fields = { topic: mqttSessionsTopic, partition: this.#partition, step, error }
        logger[level](fields, 'MQTT sessions are waiting')
        await pause(timers, retryMs)
      }
    }
    return undefined
  }

  /** Rejects if a record cannot be understood. */
  async load(): Promise<void> {
    const { signal } = this.#abort
    const read = () => readStored(this.#options.writer, this.#partition, signal)
    const stored = await this.#retry('load', read)
    if (stored === undefined) return
    let count = 0
    for (const _ of this.table.load(stored)) {
      if (++count % recordsPerSlice === 0) await nextIteration()
    }
    if (signal.aborted) return
    for (const [positions] of stored('positions')) this.positions = positions
    this.#checkpointed.json = JSON.stringify(this.positions)
    this.outbox.load(stored)
    for (const [call] of stored('leaving')) this.endMembership(call)
    this.router.start(this.positions)
    this.#sweep()
  }

  close(): void {
    this.#abort.abort()
    this.#timer?.cancel()
    this.router.close()
    this.#endRounds()
  }

  #endRounds(): void {
    for (const [link, { sender }] of this.#peers) {
      sender.flush()
      link.send({ type: 'closed', ...sender.round })
      this.onLost(link)
    }
  }

  #sweep(): void {
    this.#timer = this.#options.timers.schedule(sweepMs, () => this.#sweep())
    this.isServing = this.clock.monotonicMs() - this.#writingSinceMs < stalledMs
    if (!this.isServing) return this.#endRounds()
    this.table.sweep()
    const intervalMs = checkpointMs + checkpointMsPerSession * this.unsaved.size
    if (this.clock.monotonicMs() - this.#checkpointed.atMs >= intervalMs) this.checkpoint()
  }

  /** Stores how far the log is matched, after the sessions that have got something from it. */
  checkpoint(): void {
    for (const entry of this.unsaved) entry.save()
    const positions = this.router.positions()
    const before = this.#checkpointed
    this.#checkpointed = { atMs: this.clock.monotonicMs(), json: JSON.stringify(positions) }
    if (before.json === this.#checkpointed.json) return
    this.writes.put([record(['positions'], positions)])
    this.writes.afterCommit(() => {
      this.positions = positions
    })
  }

  /**
   * Ends the sessions that need records before `cutAt`. Resolves with the first offset that the
   * others need, once the next leader would need no earlier one.
   */
  neededFrom(call: NeedsCall): Promise<number | null> {
    const { neededFrom, losers } = needsOf(this.table.entries.values(), call)
    for (const { entry, missed } of losers) {
      this.router.onLost(missed)
      this.table.endIncomplete(entry)
    }
    if (losers.length > 0) {
      const clientIds = losers
        .slice(0, 10)
        .map(({ entry }) => entry.members[0]?.state.actor.clientId)
      const hint = 'raise samsa.mqtt.queued.max.bytes, or the retention of the topic'
      const fields = { count: losers.length, clientIds, source: call.source, hint }
      this.#options.logger.warn(fields, 'MQTT sessions were ended: their messages cannot be kept')
    }
    // What is not matched yet may be for any session.
    const first = Math.min(neededFrom, this.router.positions()[call.source] ?? Infinity)
    this.checkpoint()
    return new Promise((resolve) =>
      this.writes.afterCommit(() => resolve(first < Infinity ? first : null)),
    )
  }

  receive(link: SessionLink, envelope: Envelope): void {
    const peer = this.#peers.get(link)
    if (envelope.type === 'open') {
      this.onLost(link)
      const opened = new Peer(new Sender(link, envelope), envelope.incarnationId, this.writes)
      this.#peers.set(link, opened)
      link.send({ type: 'opened', ...opened.sender.round })
    } else if (envelope.type === 'batch' && peer?.sender.round.round === envelope.round) {
      forEachItem(envelope as Batch<ToShard>, (id, item, message) =>
        this.#take(peer, id, item, message),
      )
    }
  }

  onRoom(link: SessionLink): void {
    this.#peers.get(link)?.onRoom()
  }

  onLost(link: SessionLink): void {
    for (const route of this.#peers.get(link)?.routes.values() ?? []) this.table.detach(route)
    this.#peers.delete(link)
  }

  #take(peer: Peer, id: number, item: ToShard, message: Message | undefined): void {
    if (item.type === 'attach') {
      const { clientId } = item.actor
      const key = item.share?.filter ?? clientKey(clientId)
      const route = new Route(peer, { id, key, clientId, receiveMax: item.receiveMax })
      peer.routes.set(id, route)
      return this.table.attach(route, item, message)
    }
    const route = peer.routes.get(id)
    if (route === undefined) return
    const member = this.table.memberAt(route)
    if (item.type === 'credit') {
      route.credit += item.bytes
      return member?.inFlight?.pump()
    }
    if (item.type !== 'request') return member?.inFlight?.acknowledge(item.type, item.packetId)
    const { serial, request } = item
    const respond: OnResponse = (reasons, text) =>
      route.send({ type: 'answer', serial, reasons, text })
    if (request.type === 'close') {
      peer.routes.delete(id)
      this.table.close(route, request)
      respond([])
    } else if (member === undefined) respond([])
    else executeRequest({ host: this, member, respond }, request, message)
  }

  isAlive({ nodeId, incarnationId }: Connection): boolean {
    const broker = this.#options.image().brokers.get(nodeId)
    return broker?.incarnationId === incarnationId && !broker.fenced
  }

  isInOutbox(clientId: string): boolean {
    return this.outbox.itemsOf(clientId) !== undefined
  }

  postWill({ entry, state: { actor } }: Member, will: Message): void {
    const { rights, publisher } = this.#options
    if (!rights.mayPublish(actor, will.name, publisher.topicOf(will.name))) return
    const posted = this.outbox.post(will, { clientId: actor.clientId, packetId: 0 }, entry)
    if (posted instanceof MqttError) this.#warnRefused(actor.clientId, will, posted.message)
  }

  #onLeftOutbox({ clientId, packetId, message }: OutboxItem, refusal: string | null): void {
    const whose = { key: clientKey(clientId), clientId }
    if (refusal !== null) {
      if (packetId === 0) this.#warnRefused(clientId, message, refusal)
      else if (packetId === fromBroker.packetId) this.presence.onRefused(refusal)
      else this.table.member(whose)?.inFlight?.freeReceived(packetId)
    }
    this.table.admit(whose)
  }

  #warnRefused(clientId: string, { name }: Pick<Message, 'name'>, reason: string): void {
    const { logger, publisher } = this.#options
    const fields = { clientId, will: name.slice(0, 1000), topic: publisher.topicOf(name), reason }
    logger.warn(fields, "an MQTT client's will could not be stored")
  }

  /** Stored with the end of the session, so that the next leader does it if this one cannot. */
  endMembership(call: EndMembership, entry?: Entry): void {
    const key = ['leaving', call.key, call.member.clientId, call.member.epoch] as const
    entry?.save(record(key, call))
    const end = async () => {
      await this.#retry('leave a shared subscription', () => this.#options.endElsewhere(call))
      this.writes.put([record(key, null)])
    }
    // Never rejects.
    this.writes.afterCommit(() => void end())
  }
}
