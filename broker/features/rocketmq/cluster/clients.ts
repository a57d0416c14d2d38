// The clients that are connected to this node, with their groups, and the way to those of the other
// nodes. Each node owns only its own clients, so nothing is lost or stale when another one fails.

import { requestCodes, responseCodes } from '@samsa/proto/rocketmq/codes'
import type { Command } from '@samsa/proto/rocketmq/command'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { SetMap } from '../../../runtime/set-map.ts'
import {
  type ClientView,
  type ConsumerView,
  calls,
  type Forward,
  type Forwarded,
  type Recipient,
} from '../calls.ts'
import { forwardMs } from '../limits.ts'
import { groupOfRetries, topicNameOf } from '../messages/names.ts'

/** A client's connection, as far as other clients can reach it. */
export interface Client {
  readonly view: ClientView
  /** When it last named a group of producers. */
  readonly producedMs: number
  readonly consumers: ReadonlyMap<string, ConsumerView>
  may(operation: 'READ' | 'WRITE', topic: string): boolean
  /** Its waiting pulls look again. */
  wake(): void
  /** Null if the client has not answered in time, or does not read. */
  ask(request: Omit<Forward, 'to'>): Promise<Pick<Command, 'code' | 'remark' | 'body'> | null>
}

const none = [Buffer.alloc(0)] as const
const notFound: Forwarded = { isFound: false, code: responseCodes.SUCCESS, remark: '', bytes: none }

export class Clients {
  /** By group. The connections keep these up to date. */
  readonly producers = new SetMap<Client>()
  readonly consumers = new SetMap<Client>()
  /** gRPC producers, by the topic's name in the cluster. */
  readonly publishers = new SetMap<Pick<Client, 'may' | 'ask'>>()
  /** By the correlation id of a request that waits for its reply. */
  readonly requesters = new Map<string, Pick<Client, 'ask'>>()
  readonly #services: BrokerServices
  readonly #members: LinksOf<typeof calls.members>
  readonly #forwards: LinksOf<typeof calls.forwards>

  constructor(services: BrokerServices, gateway: Gateway) {
    this.#services = services
    this.#members = gateway.serve(calls.members, {
      onMessage: (_, { group }) => this.#notify(group),
      onCall: (_, { group, isOfProducers }) => ({
        clients: isOfProducers
          ? Array.from(this.producers.get(group), ({ view }) => view)
          : Array.from(this.consumers.get(group), ({ view, consumers }) => ({
              ...view,
              consumer: consumers.get(group),
            })),
      }),
    })
    this.#forwards = gateway.serve(calls.forwards, { onCall: (_, call) => this.#askHere(call) })
  }

  /** The topics that this node's consumers share as members of the group. */
  topicsOf(group: string): string[] {
    const topics = new Set<string>()
    for (const client of this.consumers.get(group)) {
      const { messageModel, subscriptions = [] } = client.consumers.get(group) ?? {}
      for (const { topic } of messageModel === 'BROADCASTING' ? [] : subscriptions) {
        const name = topicNameOf(topic)
        if (groupOfRetries(topic) === group || client.may('READ', name)) topics.add(name)
      }
    }
    return [...topics]
  }

  /** Of all nodes, each client once. Rejects rather than leave out those of a node. */
  async list(group: string, { isOfProducers = false } = {}): Promise<ClientView[]> {
    const asked = this.#nodes().map((nodeId) =>
      this.#members.linkTo(nodeId).call({ group, isOfProducers }, forwardMs),
    )
    const all = (await Promise.all(asked)).flatMap(({ clients }) => clients)
    return [...new Map(all.map((one) => [one.clientId || one.address, one])).values()]
  }

  /** Tells the group's consumers to divide the queues anew. Each also does that every 20 s. */
  announce(group: string): void {
    for (const nodeId of this.#nodes()) this.#members.linkTo(nodeId).send({ group })
  }

  /** Sends a request to one client, on whichever node it is. Null if none has answered. */
  async forward(request: Forward): Promise<Forwarded | null> {
    for (const nodeId of this.#nodes()) {
      const asking = this.#forwards.linkTo(nodeId).call(request, 2 * forwardMs)
      // The client may be connected to another node, too.
      const response = await asking.catch(() => notFound)
      if (response.isFound) return response
    }
    return null
  }

  /** This node comes first. */
  #nodes(): number[] {
    const { nodeId, metadata } = this.#services
    const others = [...metadata().brokers.values()].filter(
      ({ id, fenced }) => id !== nodeId && !fenced,
    )
    return [nodeId, ...others.map(({ id }) => id)]
  }

  #notify(consumerGroup: string): void {
    const code = requestCodes.NOTIFY_CONSUMER_IDS_CHANGED
    for (const client of this.consumers.get(consumerGroup)) {
      // It never rejects.
      void client.ask({ code, isOneWay: true, fields: { consumerGroup }, bytes: none })
    }
  }

  async #askHere({ to, ...request }: Forward): Promise<Forwarded> {
    const candidates = this.#find(to)
    // At random, so that a producer that never answers does not get all checks.
    const client = candidates[Math.floor(Math.random() * candidates.length)]
    const response = await client?.ask(request)
    if (!response) return notFound
    return { isFound: true, code: response.code, remark: response.remark, bytes: [response.body] }
  }

  #find(to: Recipient): Pick<Client, 'ask'>[] {
    if (to.type === 'publisher') {
      return [...this.publishers.get(to.topic)].filter((one) => one.may('WRITE', to.topic))
    }
    if (to.type === 'requester') return [this.requesters.get(to.correlationId) ?? []].flat()
    if (to.type === 'producer') {
      return [...this.producers.get(to.group)].filter((one) => one.may('WRITE', to.topic))
    }
    return [...this.consumers.get(to.group)].filter(({ view }) => view.clientId === to.clientId)
  }
}
