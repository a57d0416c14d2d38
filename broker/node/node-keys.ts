// Opens the keys for connections between nodes, for one of the node's threads. Loads no TLS code if
// nodes use plaintext.

import type { Socket } from 'node:net'
import { type NodeCredentials, plainCredentials } from '@samsa/proto/grpc/credentials'
import type { Logger } from '@samsa/proto/logger'
import type { NodeKeys } from '../access/security/tls/node-keys.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { TlsConfig } from '../config/listener-tls.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'

export interface OpenedKeys {
  readonly toControllers: NodeCredentials
  readonly toBrokers: NodeCredentials
  /** Makes the TLS handshake with a broker, for a call without grpc-js; null for plaintext. */
  readonly secureToBroker: ((socket: Socket, brokerId: number) => Promise<Socket>) | null
  /** For this node's gRPC servers; null for plaintext. */
  readonly ofControllers: NodeKeys | null
  readonly ofBrokers: NodeKeys | null
  close(): void
}

export const plainKeys: OpenedKeys = {
  toControllers: plainCredentials,
  toBrokers: plainCredentials,
  secureToBroker: null,
  ofControllers: null,
  ofBrokers: null,
  close() {},
}

type Config = Pick<BrokerConfig, 'nodeId' | 'nodeSecurity'>

/** Rejects if the keys are invalid, with the reason. */
export async function openKeys(config: Config, logger: Logger): Promise<OpenedKeys> {
  const { controllers, brokers, controllerListener, brokerListener } = config.nodeSecurity
  const opened = new Map<string, NodeKeys>()
  const open = async (tls: TlsConfig | null, listener: string): Promise<NodeKeys | null> => {
    if (tls === null) return null
    const key = JSON.stringify(tls)
    const known = opened.get(key)
    if (known !== undefined) return known
    const keys = await openOne(config, { tls, listener, logger })
    opened.set(key, keys)
    return keys
  }
  const close = () => {
    for (const keys of opened.values()) keys.close()
  }
  try {
    const ofControllers = await open(controllers, controllerListener)
    const ofBrokers = await open(brokers, brokerListener)
    const toControllers = await credentialsOf(ofControllers)
    const toBrokers = await credentialsOf(ofBrokers)
    const secureToBroker = await handshakeOf(ofBrokers)
    return { toControllers, toBrokers, secureToBroker, ofControllers, ofBrokers, close }
  } catch (error) {
    close()
    throw error
  }
}

async function openOne(
  { nodeId }: Config,
  { tls, ...rest }: { tls: TlsConfig; listener: string; logger: Logger },
): Promise<NodeKeys> {
  const { NodeKeys: Keys } = await import('../access/security/tls/node-keys.ts')
  const time = { clock: systemClock, timers: systemTimers }
  return Keys.open({ ...rest, ...time, nodeId, config: () => tls, disk: nodeDisk })
}

async function credentialsOf(keys: NodeKeys | null): Promise<NodeCredentials> {
  if (keys === null) return plainCredentials
  const { tlsCredentials } = await import('../peer/node-credentials.ts')
  return tlsCredentials(keys)
}

async function handshakeOf(keys: NodeKeys | null): Promise<OpenedKeys['secureToBroker']> {
  if (keys === null) return null
  const { tlsHandshake } = await import('../peer/node-credentials.ts')
  return (socket, brokerId) => tlsHandshake(socket, keys, brokerId)
}
