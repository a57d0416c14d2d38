// This node's connections to the cluster: its own controller's thread if it has one, the followed
// metadata, and requests to the active controller.

import type { MessagePort } from 'node:worker_threads'
import type { Logger } from '@samsa/base/logger'
import type { CopyHeader } from '@samsa/proto/grpc/gen/metadata-copies'
import type { BrokerConfig } from '../config/broker-config.ts'
import { OwnController } from '../controller-thread/own-controller.ts'
import type { NodeIdentity } from '../node/identity.ts'
import type { OpenedKeys } from '../node/node-keys.ts'
import { ControllerAddresses } from '../peer/controller-addresses.ts'
import { ControllerClient } from '../peer/controller-client.ts'
import { isEveryAddress } from '../runtime/address.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'

export interface ClusterLink {
  readonly client: ControllerClient
  /** Owns the gRPC clients of the controllers. */
  readonly addresses: ControllerAddresses
}

export interface ClusterLinkOptions {
  readonly config: BrokerConfig
  readonly identity: NodeIdentity
  readonly incarnationId: string
  readonly logger: Logger
  readonly onFault: (error: Error) => void
}

/** Timeout of requests to the controller, independent of the client's. */
const requestTimeoutMs = 10_000

/** The controller in this process. */
export interface ReachedController {
  readonly port: number
  readonly calls: MessagePort
}

export interface ControllerLinkOptions extends ClusterLinkOptions {
  /** This node's own controller, if it has one. */
  readonly own: ReachedController | null
  readonly keys: OpenedKeys
  /** The broker's stored copy of the metadata. */
  readonly stored: CopyHeader
}

export function makeClusterLink(options: ControllerLinkOptions): ClusterLink {
  const { config, logger, onFault, own } = options
  const { nodeId } = config
  const host = ownHost(config)
  const addresses = new ControllerAddresses({
    own: own && { nodeId, address: { host, port: own.port }, caller: new OwnController(own.calls) },
    voters: config.staticVoters,
    bootstrap: config.bootstrapServers,
    credentials: options.keys.toControllers,
    clock: systemClock,
  })
  const client = new ControllerClient({
    nodeId,
    addresses,
    clock: systemClock,
    timers: systemTimers,
    logger,
    onFault,
    stored: options.stored,
    requestTimeoutMs: () => requestTimeoutMs,
  })
  return { addresses, client }
}

/** The address that the controller listens at; loopback if it listens at all addresses. */
function ownHost({ controllerListeners: [listener] }: BrokerConfig): string {
  const host = listener?.host ?? ''
  return isEveryAddress(host) ? '127.0.0.1' : host
}
