// Serves and makes the unary calls of calls.ts. A call to this broker goes straight to its handler,
// so callers need not ask where a leader is. Owns the handlers.

import type { BrokerId, MetadataImage, TopicImage } from '@samsa/controller/image'
import { BrokerError } from '../runtime/errors.ts'
import type { BrokerClients } from './broker-clients.ts'
import { type CallName, type RequestOf, type ResponseOf, unaryCalls } from './calls.ts'
import type { GrpcServer } from './grpc-server.ts'

export interface BrokerCallsOptions {
  readonly nodeId: BrokerId
  readonly image: () => MetadataImage
  readonly clients: Pick<BrokerClients, 'of'>
  readonly server: Pick<GrpcServer, 'add'>
}

type Handler<Name extends CallName> = (request: RequestOf<Name>) => Promise<ResponseOf<Name>>

export class BrokerCalls {
  readonly #options: BrokerCallsOptions
  readonly #handlers = new Map<CallName, unknown>()

  constructor(options: BrokerCallsOptions) {
    this.#options = options
  }

  /** Once for each name, before the gRPC server starts. */
  serve<Name extends CallName>(name: Name, handler: Handler<Name>): void {
    this.#handlers.set(name, handler)
    unaryCalls[name].serve(this.#options.server, handler)
  }

  /** Rejects also if the outcome is unknown: the request may have been carried out. */
  async call<Name extends CallName>(
    brokerId: BrokerId,
    name: Name,
    request: RequestOf<Name>,
  ): Promise<ResponseOf<Name>> {
    const { nodeId, clients } = this.#options
    if (brokerId !== nodeId) return unaryCalls[name].call(clients.of(brokerId), request)
    const handler = this.#handlers.get(name) as Handler<Name> | undefined
    if (handler === undefined) throw new Error('the broker does not serve yet')
    return handler(request)
  }

  /**
   * Groups the partitions by leader, and calls each leader once. The response for those without a
   * leader rejects with LEADER_NOT_AVAILABLE. Handle all responses at once.
   */
  callLeaders<Name extends CallName>(
    name: Name,
    { topic, partitions }: { readonly topic: TopicImage; readonly partitions: Iterable<number> },
    requestFor: (partitions: number[]) => RequestOf<Name>,
  ): { readonly partitions: number[]; readonly response: Promise<ResponseOf<Name>> }[] {
    const call = async (leader: BrokerId, led: number[]): Promise<ResponseOf<Name>> => {
      if (leader >= 0) return this.call(leader, name, requestFor(led))
      throw new BrokerError('LEADER_NOT_AVAILABLE', `partition ${led[0]} has no leader`)
    }
    const byLeader = Map.groupBy(partitions, (index) => topic.partitions[index]?.leader ?? -1)
    return Array.from(byLeader, ([id, led]) => ({ partitions: led, response: call(id, led) }))
  }

  /** -1 if there is none, and a call to that rejects. */
  leaderOf(topic: string, partition: number): BrokerId {
    return this.#options.image().topicsByName.get(topic)?.partitions[partition]?.leader ?? -1
  }

  /** Null if there is none, or it is fenced. */
  liveLeaderOf(topic: string, partition: number): BrokerId | null {
    const leader = this.leaderOf(topic, partition)
    return this.#options.image().brokers.get(leader)?.fenced === false ? leader : null
  }
}
