// Connects the gateway to the node's gRPC server and partitions. Its services are loaded on first
// use, by this node or another.

import { grpcListenerName } from '@samsa/controller/image'
import type { LoadedGateway } from '../features/feature.ts'
import { NodeGateway } from '../peer/gateway/node-gateway.ts'
import { openStream, serveStreams } from '../peer/gateway/streams.ts'
import type { BrokerServices } from '../protocols/shared/services.ts'
import { systemClock as clock } from '../runtime/system-time.ts'
import type { BrokerParts } from './parts.ts'

type Services = Pick<BrokerServices, 'replicas' | 'appends' | 'lookUps' | 'readCache'>

export class GatewayService {
  readonly #services: Services
  readonly #parts: BrokerParts
  readonly #gateway: NodeGateway
  #loading: Promise<LoadedGateway> | null = null
  #unsubscribe = () => {}

  /** Call before the gRPC server starts. `loadService` must not wait for other nodes. */
  constructor(
    services: Services,
    parts: BrokerParts,
    loadService: (name: string) => Promise<unknown>,
  ) {
    const { nodeId, image, logger, timers, secureToBroker } = parts
    const isTolerated = (id: number) => {
      const { replicas } = services
      const isCounted = replicas.inContact || replicas.untilSure() !== null
      return isCounted && image().brokers.get(id)?.fenced === false
    }
    this.#services = services
    this.#parts = parts
    this.#gateway = new NodeGateway({
      nodeId,
      clock,
      timers,
      logger,
      clusterId: () => image().clusterId,
      loadService: (name) => Promise.all([this.load(), loadService(name)]),
      dial: (toId, streamEvents) => {
        const endpoints = image().brokers.get(toId)?.endpoints
        const address = endpoints?.find(({ listener }) => listener === grpcListenerName)
        if (address === undefined) return null
        return openStream(
          address,
          {
            timers,
            isTolerated: () => isTolerated(toId),
            secure: secureToBroker && ((socket) => secureToBroker(socket, toId)),
          },
          streamEvents,
        )
      },
    })
    serveStreams(parts.grpc, this.#gateway, timers, isTolerated)
  }

  load(): Promise<LoadedGateway> {
    this.#loading ??= this.#load()
    return this.#loading
  }

  async #load(): Promise<LoadedGateway> {
    const [{ servePartitions }, { PartitionReader }] = await Promise.all([
      import('../peer/gateway/partitions.ts'),
      import('../queues/read/reader.ts'),
    ])
    const { replicas, appends, lookUps, readCache: cache } = this.#services
    const { image, producerIds, logger, client, config, timers } = this.#parts
    const lingerMs = () => config.broker.gatewayLingerMs
    const options = { image, replicas, appends, producerIds, logger, clock, timers, lingerMs }
    const { producer, read } = servePartitions(this.#gateway, options)
    const decompressorOf = (topicId: string) =>
      lookUps.decompressorOf({ config: config.topic(image().topicsById.get(topicId)?.name ?? '') })
    const reader = new PartitionReader({ image, clock, timers, read, cache, decompressorOf })
    this.#unsubscribe = client.subscribe((_, delta) => {
      reader.onMetadata()
      // Deferred, so that those who wait for records of a deleted topic know that it is gone.
      queueMicrotask(() => producer.onMetadata(delta))
    })
    return { gateway: this.#gateway, producer, reader }
  }

  async close(): Promise<void> {
    this.#gateway.close()
    const loaded = await this.#loading
    this.#unsubscribe()
    loaded?.producer.close()
    loaded?.reader.close()
  }
}
