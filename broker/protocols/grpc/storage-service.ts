// The storage API (proto/grpc/storage.proto) as a table of methods with their guards. The methods
// are in the other files of this folder. Counts the streams, which share the memory for responses.

import {
  type JoinShareGroupRequest,
  type ReadRequest,
  type ShareAssignmentInit,
  Storage,
} from '@samsa/proto/grpc/gen/storage'
import { ByteBudget } from '../../runtime/byte-budget.ts'
import { YoungMemory } from '../../runtime/young-memory.ts'
import { configureGroup, createTopic } from './admin.ts'
import { decodeAppend, decodeStreamAppends } from './append-decoding.ts'
import { AppendStream } from './append-stream.ts'
import { Appender } from './appender.ts'
import type { Call } from './calls/call.ts'
import { type ApiService, duplex, responses, type ServedMethod, unary } from './calls/methods.ts'
import type { Relay } from './calls/relay.ts'
import { fetchCommittedOffsets } from './committed-offsets.ts'
import { ConsumerMembership, Consumers } from './consumer-membership.ts'
import { describeTopics } from './describe-topics.ts'
import { StorageError } from './failure.ts'
import { Guards } from './guards.ts'
import { readersMax, responseBytesDefault, responseBytesMin, workersMax } from './limits.ts'
import { listOffsets } from './list-offsets.ts'
import { Reader } from './reader.ts'
import { encodeReadResponse, type OutgoingResponse } from './response-encoding.ts'
import type { Services } from './services.ts'
import { ShareMembership } from './share-membership.ts'
import { type WorkCall, WorkStream } from './work-stream.ts'

const streamsMax = { reading: readersMax, joined: workersMax, working: workersMax }

export class StorageService implements ApiService {
  readonly name = 'samsa.storage.v1.Storage'
  readonly methods: readonly ServedMethod[]
  readonly #services: Services
  readonly #relay: Relay
  readonly #consumers = new Consumers()
  readonly #streams = { reading: 0, joined: 0, working: 0 }

  constructor(services: Services, relay: Relay) {
    this.#services = services
    this.#relay = relay
    const guards = new Guards(services)
    this.methods = [this.#writing(guards), this.#reading(guards), this.#groups(guards)].flat()
  }

  close(): void {
    this.#consumers.close()
  }

  #writing(guards: Guards): ServedMethod[] {
    const services = this.#services
    const appender = new Appender(services)
    const budget = new ByteBudget(services.config().memory.grpcAppendBytes)
    const memory = new YoungMemory()
    const append = { ...Storage.append, requestDeserialize: decodeAppend }
    const appendStream = { ...Storage.appendStream, requestDeserialize: decodeStreamAppends }
    return [
      unary(append, {
        guard: guards.topic('WRITE'),
        produces: true,
        run: (message, { caller }) => {
          memory.shortLived((message.batch ?? message.records)?.length ?? 0)
          return appender.append(message, caller)
        },
      }),
      duplex(appendStream, {
        guard: guards.appendStream,
        produces: true,
        open: (call) => new AppendStream(call, { appender, budget, memory }),
      }),
      unary(Storage.cancel, {
        guard: guards.topic('WRITE'),
        produces: true,
        run: (request, { caller }) => appender.cancel(request, caller).then(() => ({})),
      }),
      unary(Storage.initProducer, {
        guard: guards.initProducer,
        run: async () => ({ producerId: await services.producerIds.next(), producerEpoch: 0 }),
      }),
      unary(Storage.createTopic, {
        guard: guards.createTopic,
        run: (request, call) => createTopic(services, request, call),
      }),
    ]
  }

  #reading(guards: Guards): ServedMethod[] {
    const services = this.#services
    const read = { ...Storage.read, responseSerialize: encodeReadResponse }
    return [
      responses(read, {
        guard: guards.read,
        fetches: ({ content }) => content !== null && content.length > 0,
        run: (request, call) => this.#read(request, call),
      }),
      unary(Storage.listOffsets, {
        guard: guards.topic('DESCRIBE'),
        run: (request, { caller }) => listOffsets(services, request, caller.identity.listener),
      }),
      unary(Storage.describeTopics, {
        guard: guards.describeTopics,
        run: async (request, { caller }) => describeTopics(services, request, caller),
      }),
    ]
  }

  #groups(guards: Guards): ServedMethod[] {
    const [services, relay] = [this.#services, this.#relay]
    return [
      unary(Storage.configureGroup, {
        guard: guards.configureGroup,
        run: (request, { caller }) => configureGroup(services, request, caller),
      }),
      unary(Storage.fetchCommittedOffsets, {
        guard: guards.fetchCommittedOffsets,
        run: async (request, call) => ({
          offsets: await fetchCommittedOffsets({ services, relay }, request, call),
        }),
      }),
      duplex(Storage.joinConsumerGroup, {
        guard: guards.joinConsumerGroup,
        open: (call) => {
          this.#count('joined', call)
          return new ConsumerMembership(call, services, this.#consumers)
        },
      }),
      responses(Storage.joinShareGroup, {
        guard: guards.join,
        run: (request, call) => this.#joinShareGroup(request, call),
      }),
      duplex(Storage.work, {
        guard: guards.work,
        fetches: ({ records }) => (records?.length ?? 0) > 0,
        open: (call) => this.#work(call),
      }),
    ]
  }

  #read(request: ReadRequest, call: Call<ReadRequest, OutgoingResponse>): Promise<void> {
    const [services, relay] = [this.#services, this.#relay]
    this.#count('reading', call)
    const reader = new Reader({
      services,
      request,
      listener: call.caller.identity.listener,
      signal: call.signal,
      unread: call.unread,
      send: (response) => call.send(response),
      shareBytes: () => Math.min(this.#shareBytes('reading'), call.quota.fetchBytesMax),
      committedOffset: async (groupId, { topic, index }) => {
        const asked = { groupId, partitions: [{ topic, partition: index }] }
        const [found] = await fetchCommittedOffsets({ services, relay }, asked, call)
        return found?.offset ?? -1
      },
    })
    return reader.run()
  }

  #joinShareGroup(
    request: JoinShareGroupRequest,
    call: Call<JoinShareGroupRequest, ShareAssignmentInit>,
  ): Promise<void> {
    this.#count('joined', call)
    return new ShareMembership({ services: this.#services, request, call }).run()
  }

  #work(call: WorkCall): WorkStream {
    this.#count('working', call)
    const shareBytes = () =>
      Math.min(responseBytesDefault, this.#shareBytes('working'), call.quota.fetchBytesMax)
    return new WorkStream(call, { services: this.#services, shareBytes })
  }

  /** Throws if there are too many streams of this kind. */
  #count(kind: keyof typeof streamsMax, call: Pick<WorkCall, 'onClosed'>): void {
    if (this.#streams[kind] >= streamsMax[kind]) {
      const text = `${streamsMax[kind]} streams are ${kind} already`
      throw new StorageError('THROTTLING_QUOTA_EXCEEDED', text)
    }
    this.#streams[kind]++
    call.onClosed(() => this.#streams[kind]--)
  }

  /** A stream may hold two responses. */
  #shareBytes(kind: keyof typeof streamsMax): number {
    const { grpcResponseBytes } = this.#services.config().memory
    return Math.max(responseBytesMin, grpcResponseBytes / 2 / Math.max(1, this.#streams[kind]))
  }
}
