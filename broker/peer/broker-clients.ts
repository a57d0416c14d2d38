// gRPC connections to other brokers, one each, opened on demand. The addresses come from the
// metadata.

import type { ChannelOptions, Client } from '@grpc/grpc-js'
import { type BrokerId, grpcListenerName, type MetadataImage } from '@samsa/controller/image'
import { addressText } from '@samsa/proto/address'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { brokerChannelOptions } from '@samsa/proto/grpc/options'
import { BrokerError } from '../runtime/errors.ts'

export class BrokerClients {
  readonly #image: () => MetadataImage
  readonly #credentials: NodeCredentials
  readonly #options: ChannelOptions
  readonly #clients = new Map<BrokerId, { readonly target: string; readonly client: Client }>()
  #isClosed = false

  constructor(
    image: () => MetadataImage,
    credentials: NodeCredentials,
    options = brokerChannelOptions,
  ) {
    this.#options = options
    this.#image = image
    this.#credentials = credentials
  }

  /** Throws a BrokerError if the broker has no gRPC endpoint, and after `close`. */
  of(brokerId: BrokerId): Client {
    if (this.#isClosed) throw new BrokerError('BROKER_NOT_AVAILABLE', 'this node is shutting down')
    const { brokers } = this.#image()
    const endpoint = brokers.get(brokerId)?.endpoints.find((e) => e.listener === grpcListenerName)
    if (endpoint === undefined) {
      throw new BrokerError('BROKER_NOT_AVAILABLE', `broker ${brokerId} has no gRPC endpoint`)
    }
    const target = addressText(endpoint)
    const known = this.#clients.get(brokerId)
    if (known?.target === target) return known.client
    known?.client.close()
    const credentials = this.#credentials(brokerId)
    const client = new (grpcJs().Client)(target, credentials, this.#options)
    this.#clients.set(brokerId, { target, client })
    return client
  }

  close(): void {
    this.#isClosed = true
    for (const { client } of this.#clients.values()) client.close()
    this.#clients.clear()
  }
}
