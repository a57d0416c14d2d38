// The storage API (proto/grpc/storage.proto) as a gRPC service: decodes requests, runs them and
// returns errors. The methods are in the other files of this folder. Owns the open calls, to end
// them when the broker stops.

import type {
  ServerUnaryCall,
  ServerWritableStream,
  sendUnaryData,
  UntypedServiceImplementation,
} from '@grpc/grpc-js'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import {
  type AppendResponseInit,
  type CancelRequest,
  type CancelResponseInit,
  type ConfigureGroupRequest,
  type ConfigureGroupResponseInit,
  type CreateTopicRequest,
  type CreateTopicResponseInit,
  CancelRequest as cancelCodec,
  ConfigureGroupRequest as configureGroupCodec,
  CreateTopicRequest as createTopicCodec,
  type DescribeTopicsRequest,
  type DescribeTopicsResponseInit,
  DescribeTopicsRequest as describeTopicsCodec,
  type FetchCommittedOffsetsRequest,
  type FetchCommittedOffsetsResponseInit,
  FetchCommittedOffsetsRequest as fetchCommittedOffsetsCodec,
  type InitProducerResponseInit,
  type JoinShareGroupRequest,
  JoinShareGroupRequest as joinShareGroupCodec,
  type ListOffsetsRequest,
  type ListOffsetsResponseInit,
  ListOffsetsRequest as listOffsetsCodec,
  type ReadRequest,
  ReadRequest as readCodec,
  type ShareAssignmentInit,
  Storage,
  WorkRequest as workCodec,
} from '@samsa/proto/grpc/gen/storage'
import { callerHost } from '../../runtime/address.ts'
import { ByteBudget } from '../../runtime/byte-budget.ts'
import { YoungMemory } from '../../runtime/young-memory.ts'
import { configureGroup, createTopic } from './admin.ts'
import { type AppendMessage, decodeAppend, decodeStreamAppends } from './append-decoding.ts'
import { type AppendCall, AppendStream } from './append-stream.ts'
import { Appender } from './appender.ts'
import { fetchCommittedOffsets } from './committed-offsets.ts'
import { describeTopics } from './describe-topics.ts'
import { StorageError, statusOf } from './failure.ts'
import { readersMax, responseBytesDefault, responseBytesMin, workersMax } from './limits.ts'
import { listOffsets } from './list-offsets.ts'
import { PeerStorage, passedOnKey } from './peer-storage.ts'
import { Reader } from './reader.ts'
import { decodeSafely, type Malformed, plainDecoder, wellFormed } from './request-decoding.ts'
import { encodeReadResponse, type OutgoingResponse } from './response-encoding.ts'
import type { Services } from './services.ts'
import { ShareMembership } from './share-membership.ts'
import { type WorkCall, WorkStream } from './work-stream.ts'

/** The service definition for grpc-js, with our own codecs for the performance-critical methods. */
export const storageDefinition = {
  ...Storage,
  append: {
    ...Storage.append,
    requestDeserialize: (bytes: Buffer) => decodeSafely(() => decodeAppend(bytes)),
  },
  appendStream: {
    ...Storage.appendStream,
    requestDeserialize: (bytes: Buffer) => decodeSafely(() => decodeStreamAppends(bytes)),
  },
  cancel: { ...Storage.cancel, requestDeserialize: plainDecoder(cancelCodec) },
  read: {
    ...Storage.read,
    requestDeserialize: plainDecoder(readCodec),
    responseSerialize: encodeReadResponse,
  },
  listOffsets: { ...Storage.listOffsets, requestDeserialize: plainDecoder(listOffsetsCodec) },
  describeTopics: {
    ...Storage.describeTopics,
    requestDeserialize: plainDecoder(describeTopicsCodec),
  },
  createTopic: { ...Storage.createTopic, requestDeserialize: plainDecoder(createTopicCodec) },
  configureGroup: {
    ...Storage.configureGroup,
    requestDeserialize: plainDecoder(configureGroupCodec),
  },
  fetchCommittedOffsets: {
    ...Storage.fetchCommittedOffsets,
    requestDeserialize: plainDecoder(fetchCommittedOffsetsCodec),
  },
  joinShareGroup: {
    ...Storage.joinShareGroup,
    requestDeserialize: plainDecoder(joinShareGroupCodec),
  },
  work: { ...Storage.work, requestDeserialize: plainDecoder(workCodec) },
}

type Unary<Request, Response> = (
  call: ServerUnaryCall<Request | Malformed, Response>,
  callback: sendUnaryData<Response>,
) => void
type ReadCall = ServerWritableStream<ReadRequest | Malformed, OutgoingResponse>
type JoinCall = ServerWritableStream<JoinShareGroupRequest | Malformed, ShareAssignmentInit>

export interface StorageServiceOptions {
  readonly services: Services
  /** For requests to other brokers. */
  readonly credentials: NodeCredentials
  /** Called for internal errors. */
  readonly onFault: (error: unknown) => void
}

export class StorageService {
  readonly #services: Services
  readonly #onFault: (error: unknown) => void
  readonly #appender: Appender
  readonly #appendBudget: ByteBudget
  readonly #responseBytes: number
  readonly #memory = new YoungMemory()
  readonly #peers: PeerStorage
  readonly #appendStreams = new Set<AppendStream>()
  readonly #readers = new Map<ReadCall, AbortController>()
  readonly #members = new Map<JoinCall, AbortController>()
  readonly #workers = new Set<WorkStream>()
  #isClosed = false

  constructor({ services, credentials, onFault }: StorageServiceOptions) {
    this.#peers = new PeerStorage(credentials)
    this.#services = services
    this.#onFault = onFault
    this.#appender = new Appender(services)
    const { memory } = services.config()
    this.#appendBudget = new ByteBudget(memory.grpcAppendBytes)
    this.#responseBytes = memory.grpcResponseBytes
  }

  /** For Server.addService, with `storageDefinition`. */
  handlers(): UntypedServiceImplementation {
    const append: Unary<AppendMessage, AppendResponseInit> = (call, callback) =>
      this.#respond(callback, () => this.#append(wellFormed(call.request)))
    const cancel: Unary<CancelRequest, CancelResponseInit> = (call, callback) =>
      this.#respond(callback, async () => {
        await this.#appender.cancel(wellFormed(call.request))
        return {}
      })
    const initProducer: Unary<unknown, InitProducerResponseInit> = (_, callback) =>
      this.#respond(callback, () => this.#initProducer())
    const list: Unary<ListOffsetsRequest, ListOffsetsResponseInit> = (call, callback) =>
      this.#respond(callback, () => listOffsets(this.#services, wellFormed(call.request)))
    const describe: Unary<DescribeTopicsRequest, DescribeTopicsResponseInit> = (call, callback) =>
      this.#respond(callback, async () => describeTopics(this.#services, wellFormed(call.request)))
    const create: Unary<CreateTopicRequest, CreateTopicResponseInit> = (call, callback) =>
      this.#respond(callback, () =>
        createTopic(this.#services, wellFormed(call.request), callerOf(call).clientHost),
      )
    const configure: Unary<ConfigureGroupRequest, ConfigureGroupResponseInit> = (call, callback) =>
      this.#respond(callback, () =>
        configureGroup(this.#services, wellFormed(call.request), callerOf(call).clientHost),
      )
    const committed: Unary<FetchCommittedOffsetsRequest, FetchCommittedOffsetsResponseInit> = (
      call,
      callback,
    ) => this.#respond(callback, () => this.#committed(call))
    return {
      append,
      cancel,
      initProducer,
      listOffsets: list,
      describeTopics: describe,
      createTopic: create,
      configureGroup: configure,
      fetchCommittedOffsets: committed,
      appendStream: (call: AppendCall) => this.#appendStream(call),
      read: (call: ReadCall) => void this.#read(call),
      joinShareGroup: (call: JoinCall) => void this.#joinShareGroup(call),
      work: (call: WorkCall) => this.#work(call),
    }
  }

  /** Ends the open streams with an error that makes the callers use another broker. */
  close(): void {
    this.#isClosed = true
    const error = stopping()
    for (const stream of this.#appendStreams) stream.abort(error)
    for (const worker of this.#workers) worker.abort(error)
    for (const [call, left] of [...this.#readers, ...this.#members]) {
      left.abort()
      call.emit('error', statusOf(error))
    }
    this.#peers.close()
  }

  /** Sends the result of `work`, or its error. */
  #respond<Response>(callback: sendUnaryData<Response>, work: () => Promise<Response>): void {
    const run = async () => {
      if (this.#isClosed) throw stopping()
      return work()
    }
    run().then(
      (response) => callback(null, response),
      (error: unknown) => callback(this.#failed(error)),
    )
  }

  #failed(error: unknown): ReturnType<typeof statusOf> {
    const status = statusOf(error)
    if (status.details.startsWith('UNKNOWN_SERVER_ERROR')) this.#onFault(error)
    return status
  }

  #append(message: AppendMessage): Promise<AppendResponseInit> {
    this.#memory.shortLived((message.batch ?? message.records)?.length ?? 0)
    return this.#appender.append(message)
  }

  async #initProducer(): Promise<InitProducerResponseInit> {
    return { producerId: await this.#services.producerIds.next(), producerEpoch: 0 }
  }

  async #committed(
    call: ServerUnaryCall<
      FetchCommittedOffsetsRequest | Malformed,
      FetchCommittedOffsetsResponseInit
    >,
  ): Promise<FetchCommittedOffsetsResponseInit> {
    const { clientHost, left } = callerOf(call)
    const isPeer = call.metadata.get(passedOnKey).length > 0
    const caller = { clientHost, signal: left.signal, isPeer }
    const request = wellFormed(call.request)
    return { offsets: await this.#fetchCommitted(request, caller) }
  }

  #fetchCommitted(
    request: FetchCommittedOffsetsRequest,
    caller: Parameters<typeof fetchCommittedOffsets>[2],
  ) {
    const callPeer = this.#peers.fetchCommittedOffsets
    return fetchCommittedOffsets({ services: this.#services, callPeer }, request, caller)
  }

  #appendStream(call: AppendCall): void {
    const stream = new AppendStream(call, {
      appender: this.#appender,
      budget: this.#appendBudget,
      memory: this.#memory,
    })
    if (this.#isClosed) return stream.abort(stopping())
    this.#appendStreams.add(stream)
    call.once('close', () => this.#appendStreams.delete(stream))
    call.once('cancelled', () => this.#appendStreams.delete(stream))
  }

  async #read(call: ReadCall): Promise<void> {
    const { clientHost, left } = callerOf(call)
    const { signal } = left
    const caller = { clientHost, signal, isPeer: false }
    try {
      if (this.#isClosed) throw stopping()
      if (this.#readers.size >= readersMax) {
        throw new StorageError('THROTTLING_QUOTA_EXCEEDED', `${readersMax} are reading already`)
      }
      this.#readers.set(call, left)
      const reader = new Reader({
        services: this.#services,
        request: wellFormed(call.request),
        signal,
        send: (response) => send(call, response, signal),
        // A reader may hold two responses.
        shareBytes: () => Math.max(responseBytesMin, this.#responseBytes / 2 / this.#readers.size),
        committedOffset: async (groupId, { topic, index }) => {
          const partitions = [{ topic, partition: index }]
          const [found] = await this.#fetchCommitted({ groupId, partitions }, caller)
          return found?.offset ?? -1
        },
      })
      await reader.run()
      if (!signal.aborted) call.end()
    } catch (error) {
      // A cancelled call, or one already ended by `close`, gets no further status.
      if (!signal.aborted) call.emit('error', this.#failed(error))
    } finally {
      this.#readers.delete(call)
    }
  }

  async #joinShareGroup(call: JoinCall): Promise<void> {
    const { clientHost, left } = callerOf(call)
    const { signal } = left
    try {
      if (this.#isClosed) throw stopping()
      if (this.#members.size >= workersMax) {
        throw new StorageError('THROTTLING_QUOTA_EXCEEDED', `${workersMax} have joined already`)
      }
      this.#members.set(call, left)
      const membership = new ShareMembership({
        services: this.#services,
        request: wellFormed(call.request),
        clientHost,
        signal,
        send: (assignment) => send(call, assignment, signal),
      })
      await membership.run()
    } catch (error) {
      if (!signal.aborted) call.emit('error', this.#failed(error))
    } finally {
      this.#members.delete(call)
    }
  }

  #work(call: WorkCall): void {
    const { left } = callerOf(call)
    const shareBytes = () => {
      const share = this.#responseBytes / 2 / Math.max(1, this.#workers.size)
      return Math.min(responseBytesDefault, Math.max(responseBytesMin, share))
    }
    const failed = (error: unknown) => this.#failed(error)
    const worker = new WorkStream(call, { services: this.#services, left, shareBytes, failed })
    if (this.#isClosed) return worker.abort(stopping())
    if (this.#workers.size >= workersMax) {
      const text = `${workersMax} are working already`
      return worker.abort(new StorageError('THROTTLING_QUOTA_EXCEEDED', text))
    }
    this.#workers.add(worker)
    left.signal.addEventListener('abort', () => this.#workers.delete(worker), { once: true })
  }
}

function stopping(): StorageError {
  return new StorageError('LEADER_NOT_AVAILABLE', 'this broker is stopping')
}

/** Identifies the caller, with a signal that aborts when it cancels. */
function callerOf(call: {
  getPeer(): string
  on(event: 'cancelled', listener: () => void): unknown
  readonly cancelled: boolean
}): { readonly clientHost: string; readonly left: AbortController } {
  const left = new AbortController()
  call.on('cancelled', () => left.abort())
  if (call.cancelled) left.abort()
  const peer = call.getPeer()
  const remoteAddress = peer.slice(0, peer.lastIndexOf(':'))
  return { clientHost: callerHost({ remoteAddress }), left }
}

/** Resolves when the transport has accepted the response, which waits until the caller reads. */
function send<Response>(
  call: { write(response: Response, done: () => void): unknown },
  response: Response,
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      signal.removeEventListener('abort', done)
      resolve()
    }
    // The callback of a cancelled call is never called.
    signal.addEventListener('abort', done, { once: true })
    if (signal.aborted) return done()
    call.write(response, done)
  })
}
