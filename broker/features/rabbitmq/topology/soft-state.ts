// Queues in memory and their bindings, which no log has: the broker that owns one tells all live
// brokers, and they forget it when that broker is fenced. Telling also grants the name: if two
// claim it at once, the lower node id wins, and the other learns so before it answers its client.
// Updates carry the offset of the metadata, so they serve to wait for stored changes as well.

import type { BrokerImage, MetadataImage } from '@samsa/controller/image'
import { encodeRecord } from '@samsa/controller/records/record'
import { type Definition, decodeDefinition } from '@samsa/controller/topology/definitions'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import type { Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { calls } from '../calls.ts'
import { MessagingError } from '../errors.ts'
import { probeMs, spreadTimeoutMs } from './limits.ts'
import { Peer, type Update } from './peer.ts'

type Content = (Update & { type: 'update' }) | { type: 'change'; bytes: readonly Buffer[] }
type Request = TypeOf<typeof calls.topology.request>
type Response = TypeOf<typeof calls.topology.response>

export interface SoftStateOptions {
  readonly nodeId: number
  readonly gateway: Gateway
  readonly timers: Timers
  image(): MetadataImage
  /** `find` may give something else for these keys now. */
  onChanged(keys: readonly string[]): void
  /** Another broker asks for a change of a queue that this one owns. */
  onChangeRequested(definition: Definition): void
  onFenced(): void
  /** Whether the controller answers this broker. */
  inContact(): boolean
  /** Resolves when the deletions that were decided without the latest update are done. */
  cleanedUp(): Promise<void>
}

export class SoftState {
  readonly #options: SoftStateOptions
  readonly #links: LinksOf<typeof calls.topology>
  readonly #waits: Waits
  readonly #own = new Map<string, Definition>()
  readonly #peers = new Map<number, Peer>()
  #isLive = false
  #isReady = false
  #isClosed = false
  #cutOff: string | null = null
  #timer: { cancel(): void }
  #version = 0
  #sequence = 0

  constructor(options: SoftStateOptions) {
    this.#options = options
    this.#waits = new Waits(options.timers)
    this.#timer = options.timers.schedule(probeMs, () => this.#probe(-1))
    this.#links = options.gateway.serve(calls.topology, {
      onCall: ({ nodeId }, request) => this.#respond(nodeId, request),
    })
  }

  get own(): ReadonlyMap<string, Definition> {
    return this.#own
  }

  /** The definition that counts, and its owner. */
  find(key: string): [Definition | undefined, nodeId: number] {
    let [found, owner] = [this.#own.get(key), this.#options.nodeId]
    for (const [nodeId, { definitions }] of this.#peers) {
      if (!definitions.has(key) || (found !== undefined && owner < nodeId)) continue
      found = definitions.get(key)
      owner = nodeId
    }
    return [found, owner]
  }

  setOwn(key: string, definition: Definition | undefined): void {
    if (definition !== undefined) this.#own.set(key, definition)
    else if (!this.#own.delete(key)) return
    this.#version++
    for (const peer of this.#peers.values()) peer.report([key])
    this.#options.onChanged([key])
  }

  dropOwn(): void {
    for (const key of this.#own.keys()) this.setOwn(key, undefined)
  }

  get isComplete(): boolean {
    return this.#obstacle(({ isKnown }) => isKnown) === null
  }

  /** Why this broker may lack routes, or null. One that joins later brings none with it. */
  notReady(): string | null {
    this.#isReady ||= this.isComplete
    return this.#isReady ? this.#cutOff : this.#obstacle(({ isKnown }) => isKnown)
  }

  ready(): Promise<void> {
    return this.#waits.until(() => this.notReady())
  }

  /** Resolves when all live brokers have what this one has now; at once if that is known. */
  spread(): Promise<void> {
    const version = this.#version
    for (const peer of this.#peers.values()) if (peer.confirmed < version) peer.report()
    return this.#waits.until(() => this.#obstacle(({ confirmed }) => confirmed >= version))
  }

  /** Also resolves if the owner is gone, and its queues with it. */
  async call(nodeId: number, changes: readonly Definition[]): Promise<void> {
    const peer = this.#peers.get(nodeId)
    if (peer === undefined) return
    const send = () =>
      this.#call(nodeId, peer, { type: 'change', bytes: changes.map(encodeRecord) })
    await send().catch(async () => {
      // An update tells whether only the stream was lost.
      this.#version++
      await this.spread()
      if (this.#peers.get(nodeId) === peer) await send()
    })
  }

  onMetadata(hasNewDefinitions: boolean): void {
    if (this.#isClosed) return
    const options = this.#options
    const { brokers } = options.image()
    if (hasNewDefinitions) this.#version++
    const wasLive = this.#isLive
    this.#isLive = brokers.size === 1 || brokers.get(options.nodeId)?.fenced === false
    if (wasLive && !this.#isLive) {
      this.#isReady = false
      options.onFenced()
      this.dropOwn()
    }
    for (const broker of this.#isLive ? brokers.values() : []) {
      const isNew = broker.incarnationId !== this.#peers.get(broker.id)?.incarnationId
      if (isNew && broker.id !== options.nodeId && !broker.fenced)
        this.#replace(broker.id, this.#newPeer(broker))
    }
    for (const nodeId of this.#peers.keys()) {
      const broker = brokers.get(nodeId)
      if (!this.#isLive || broker === undefined || broker.fenced) this.#replace(nodeId, null)
    }
    this.#waits.wake()
  }

  close(): void {
    this.#isClosed = true
    this.#timer.cancel()
    for (const peer of this.#peers.values()) peer.close()
    this.#waits.close()
  }

  /** A broker that is cut off never learns that it is fenced, and that routes change without it. */
  #probe(asked: number): void {
    const inContact = this.#options.inContact()
    this.#cutOff = inContact ? null : this.#obstacle(({ confirmed }) => confirmed >= asked)
    const version = inContact ? -1 : ++this.#version
    if (!inContact) for (const peer of this.#peers.values()) peer.report()
    this.#timer = this.#options.timers.schedule(probeMs, () => this.#probe(version))
    this.#waits.wake()
  }

  #obstacle(isDone: (peer: Peer) => boolean): string | null {
    if (!this.#isLive) return 'this node is fenced'
    for (const [nodeId, peer] of this.#peers) {
      if (!isDone(peer)) return `routes cannot be exchanged with node ${nodeId}: ${peer.problem}`
    }
    return null
  }

  #replace(nodeId: number, peer: Peer | null): void {
    const old = this.#peers.get(nodeId)
    old?.close()
    if (peer === null) this.#peers.delete(nodeId)
    else this.#peers.set(nodeId, peer)
    peer?.report()
    if (old !== undefined) this.#options.onChanged([...old.definitions.keys()])
  }

  #newPeer({ id, incarnationId }: BrokerImage): Peer {
    const peer: Peer = new Peer({
      incarnationId,
      timers: this.#options.timers,
      own: this.#own,
      version: () => this.#version,
      send: (update) => this.#call(id, peer, { type: 'update', ...update }),
      onProgress: () => this.#waits.wake(),
    })
    return peer
  }

  get #incarnationId(): string {
    return this.#options.image().brokers.get(this.#options.nodeId)?.incarnationId ?? ''
  }

  #reach(offset: number): Promise<void> {
    return this.#waits.until(() =>
      this.#options.image().offset < offset ? 'the metadata of this node is behind' : null,
    )
  }

  async #call(nodeId: number, { incarnationId: to }: Peer, content: Content): Promise<void> {
    const { offset } = this.#options.image()
    const request = {
      ...content,
      from: this.#incarnationId,
      to,
      sequence: this.#sequence++,
      offset,
    }
    const response = await this.#links.linkTo(nodeId).call(request)
    for (const { key, id } of response.lost) {
      if (this.#own.get(key)?.id === id) this.setOwn(key, undefined)
    }
    await this.#reach(response.offset)
  }

  async #respond(nodeId: number, request: Request): Promise<Response> {
    const options = this.#options
    await this.#reach(request.offset)
    const peer = this.#peers.get(nodeId)
    if (peer?.incarnationId !== request.from || request.to !== this.#incarnationId) {
      throw new BrokerError('BROKER_NOT_AVAILABLE', 'one of the two nodes was fenced')
    }
    const lost = []
    if (request.type === 'change') {
      for (const bytes of request.bytes) options.onChangeRequested(decodeDefinition(bytes))
      await this.spread()
    } else {
      const keys = peer.receive(request, request.sequence)
      options.onChanged(keys)
      this.#waits.wake()
      for (const key of keys) {
        const id = peer.definitions.get(key)?.id
        if (id !== undefined && this.#own.has(key)) lost.push({ key, id })
      }
    }
    await options.cleanedUp()
    return { offset: options.image().offset, lost }
  }
}

/** Waits for conditions on the state of the cluster, each for a limited time. */
class Waits {
  readonly #timers: Timers
  readonly #checks = new Set<() => void>()
  #isClosed = false

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** `obstacle` says what is still in the way, or null. It is asked again at each `wake`. */
  async until(obstacle: () => string | null): Promise<void> {
    if (obstacle() === null) return
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const check = (isLate = false) => {
      const reason = obstacle()
      if (reason === null) resolve()
      else if (this.#isClosed)
        reject(new MessagingError('CONNECTION_FORCED', 'the node is stopping'))
      else if (isLate) reject(new MessagingError('INTERNAL_ERROR', `timed out: ${reason}`))
    }
    const timer = this.#timers.schedule(spreadTimeoutMs, () => check(true))
    this.#checks.add(check)
    check()
    await promise.finally(() => {
      timer.cancel()
      this.#checks.delete(check)
    })
  }

  wake(): void {
    for (const check of this.#checks) check()
  }

  close(): void {
    this.#isClosed = true
    this.wake()
  }
}
