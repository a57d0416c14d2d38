// Retained messages and namings for any node: asks the leader of __mqtt_retained over the gateway.
// Owns the store while this node is that leader.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { isUpgradeFinalized } from '@samsa/controller/features'
import { isMirrored, type MetadataImage } from '@samsa/controller/image'
import { mqttRetainedTopic } from '@samsa/controller/topic-names'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { nextIteration } from '../../../runtime/time-slices.ts'
import { calls } from '../calls.ts'
import type { Naming } from '../feed/naming.ts'
import type { RetainedPage, RetainedQuery, SourceId } from '../feed/types.ts'
import { RetainedAdmission, type RoomResponse } from './admission.ts'
import type { RetainedMessages } from './messages.ts'
import { decodeRetained } from './records.ts'
import { RetainedStore, type StoreOptions } from './store.ts'

/** Pages that a node asks for at a time. */
const queriesMax = 64
/** How long a publisher may wait to learn whether there is room. */
const roomTimeoutMs = 5_000

export interface RetainedOptions extends Omit<StoreOptions, 'leaderEpoch' | 'bytesMax'> {
  readonly nodeId: number
  readonly image: () => MetadataImage
  readonly mqttConfig: () => { readonly retainedBytesMax: number }
  readonly gateway: Gateway
  readonly leaders: Leaders
}

export class Retained {
  readonly admission: RetainedAdmission
  readonly #options: RetainedOptions
  readonly #room: LinksOf<typeof calls.retainedRoom>
  readonly #pages: LinksOf<typeof calls.retained>
  readonly #namings: LinksOf<typeof calls.namings>
  readonly #queries = new LimitedTasks(queriesMax)
  #store: RetainedStore | null = null

  constructor(options: RetainedOptions) {
    const { gateway, routes } = options
    this.#options = options
    this.#pages = gateway.serve(calls.retained, {
      onCall: (_, query) => this.#loaded().page(query),
    })
    this.#namings = gateway.serve(calls.namings, {
      onCall: (_, { source, metadataOffset }) => {
        if (options.image().offset >= metadataOffset) return this.#loaded().namingOf(source)
        throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', 'the leader lacks the latest rules')
      },
    })
    this.#room = gateway.serve(calls.retainedRoom, {
      onCall: (_, { name }) => {
        const { messages } = this.#loaded()
        return { isFull: messages.isFull, hasName: messages.has(name) }
      },
    })
    this.admission = new RetainedAdmission({
      bytesMax: () => options.mqttConfig().retainedBytesMax,
      call: (name) => this.#callRoom(name),
    })
    routes.onChange(() => this.#store?.onRoutes())
  }

  /** Null unless this node serves them. */
  get messages(): RetainedMessages | null {
    return this.#store?.isLoaded ? this.#store.messages : null
  }

  #loaded(): RetainedStore {
    if (this.#store?.isLoaded) return this.#store
    throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', `${mqttRetainedTopic} is not loaded`)
  }

  /** A new limit loads the messages again, with those that did not fit. */
  onMetadata(): void {
    const { nodeId, image, mqttConfig } = this.#options
    const partition = image().topicsByName.get(mqttRetainedTopic)?.partitions[0]
    if (partition?.leader !== nodeId) return this.close()
    const { leaderEpoch } = partition
    const [bytesMax, store] = [mqttConfig().retainedBytesMax, this.#store]
    const isMirror = isMirrored(image(), mqttRetainedTopic)
    const isSame = store?.leaderEpoch === leaderEpoch && store.isMirror === isMirror
    if (isSame && store.messages.bytesMax === bytesMax) return
    this.close()
    this.#store = new RetainedStore({ ...this.#options, leaderEpoch, bytesMax, isMirror })
  }

  async namingOf(source: SourceId): Promise<Naming> {
    const { routes } = this.#options
    const call = { source, metadataOffset: routes.changedAtOffset }
    return await this.#call(async (leader) => {
      // The leader has forgotten such a source.
      if (routes.source(source) === undefined) return { origin: 0, spans: [] }
      return await this.#namings.linkTo(leader).call(call)
    })
  }

  async page({
    filter,
    after,
    positions: all,
    withLater = false,
  }: RetainedQuery): Promise<RetainedPage> {
    const { routes, leaders } = this.#options
    const deadlineMs = leaders.deadlineMs()
    const request = (leader: number) => {
      const positions = Object.fromEntries(Object.entries(all).filter(([id]) => routes.source(id)))
      return this.#pages.linkTo(leader).call({ filter, after, positions, withLater })
    }
    const { bytes = [], next } = await this.#queries.run(async () => {
      // Within a node, page after page would otherwise keep the event loop.
      await nextIteration()
      return this.#call(request, deadlineMs)
    })
    return { messages: bytes.map(decodeRetained), next }
  }

  async #callRoom(name: string): Promise<RoomResponse | null> {
    const { image, clock, timers, logger } = this.#options
    if (!isUpgradeFinalized(image())) return null
    const request = (leader: number) => this.#room.linkTo(leader).call({ name })
    const called = this.#call(request, clock.monotonicMs() + roomTimeoutMs).catch(
      (error: unknown) => {
        logger.debug({ error }, 'it is not known whether retained messages have room')
        return null
      },
    )
    const response = await withTimeout(called, roomTimeoutMs, timers)
    return response === timedOut ? null : response
  }

  async #call<Response>(request: (leader: number) => Promise<Response>, deadlineMs?: number) {
    const { image, leaders } = this.#options
    const place = { topicId: image().topicsByName.get(mqttRetainedTopic)?.id ?? '', partition: 0 }
    const response = await leaders.call(place, ({ leader }) => request(leader), deadlineMs)
    if (response !== null) return response
    throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', `${mqttRetainedTopic} does not exist`)
  }

  close(): void {
    this.#store?.close()
    this.#store = null
  }
}
