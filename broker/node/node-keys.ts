// Opens the keys for connections between nodes, for one of the node's threads. Loads no TLS code if
// nodes need not prove themselves.

import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import type { Logger } from '@samsa/base/logger'
import { type NodeCredentials, plainCredentials } from '@samsa/proto/grpc/credentials'
import type { NodeKeys } from '../access/security/tls/node-keys.ts'
import type { NodeProof } from '../access/security/tls/node-proof.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { TlsConfig } from '../config/listener-tls.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'

export interface OpenedKeys {
  readonly toControllers: NodeCredentials
  readonly toBrokers: NodeCredentials
  /** Makes the TLS handshake with a broker, for a call without grpc-js; null for plaintext. */
  readonly secureToBroker: ((socket: Socket, brokerId: number) => Promise<Socket>) | null
  /** For this node's gRPC servers; null if every caller counts as a node. */
  readonly ofControllers: NodeProof | null
  readonly ofBrokers: NodeProof | null
  readonly certified: readonly NodeKeys[]
  close(): void
}

export const plainKeys: OpenedKeys = {
  toControllers: plainCredentials,
  toBrokers: plainCredentials,
  secureToBroker: null,
  ofControllers: null,
  ofBrokers: null,
  certified: [],
  close() {},
}

type Config = Pick<BrokerConfig, 'nodeId' | 'nodeSecurity' | 'nodeSecrets'> &
  Partial<Pick<BrokerConfig, 'parentNodeId' | 'brokerCount'>>

/** Rejects if the keys are invalid, with the reason. */
export async function openKeys(config: Config, logger: Logger): Promise<OpenedKeys> {
  const { controllers, brokers, controllerListener, brokerListener } = config.nodeSecurity
  const opened = new Map<string, NodeKeys>()
  let shared: NodeProof | null = null
  const open = async (tls: TlsConfig | null, listener: string): Promise<NodeProof | null> => {
    if (tls === null) {
      shared ??= await openSecrets(config, { listener, logger })
      return shared
    }
    const key = JSON.stringify(tls)
    const keys = opened.get(key) ?? (await openOne(config, { tls, listener, logger }))
    opened.set(key, keys)
    return keys
  }
  const close = () => {
    for (const keys of opened.values()) keys.close()
  }
  try {
    const ofControllers = await open(controllers, controllerListener)
    const ofBrokers = await open(brokers, brokerListener)
    const showsNone = config.nodeSecrets.indexOf(null) === 0
    const shown = (one: NodeProof | null) => (one === shared && showsNone ? null : one)
    const toControllers = await credentialsOf(shown(ofControllers))
    const toBrokers = await credentialsOf(shown(ofBrokers))
    const secureToBroker = await handshakeOf(shown(ofBrokers))
    const certified = [...opened.values()]
    return { toControllers, toBrokers, secureToBroker, ofControllers, ofBrokers, certified, close }
  } catch (error) {
    close()
    throw error
  }
}

async function openSecrets(
  { nodeSecrets }: Config,
  log: { listener: string; logger: Logger },
): Promise<NodeProof | null> {
  if (nodeSecrets.length > 0 && nodeSecrets.every((secret) => secret === null)) return null
  // A secret that nobody knows keeps everyone out of a node that has none.
  const [first = randomUUID(), ...others] = nodeSecrets.filter((secret) => secret !== null)
  const { NodeSecrets } = await import('../access/security/tls/node-secrets.ts')
  const takesUnproven = nodeSecrets.includes(null)
  return new NodeSecrets({ ...log, clock: systemClock, secrets: [first, ...others], takesUnproven })
}

async function openOne(
  { nodeId, parentNodeId, brokerCount = 1 }: Config,
  { tls, ...rest }: { tls: TlsConfig; listener: string; logger: Logger },
): Promise<NodeKeys> {
  const { NodeKeys: Keys } = await import('../access/security/tls/node-keys.ts')
  const time = { clock: systemClock, timers: systemTimers }
  const madeBy = brokerCount > 1 ? `${parentNodeId ?? nodeId} --brokers ${brokerCount}` : undefined
  return Keys.open({ ...rest, ...time, nodeId, madeBy, config: () => tls, disk: nodeDisk })
}

async function credentialsOf(proof: NodeProof | null): Promise<NodeCredentials> {
  if (proof === null) return plainCredentials
  const { tlsCredentials } = await import('../peer/node-credentials.ts')
  return tlsCredentials(proof)
}

async function handshakeOf(proof: NodeProof | null): Promise<OpenedKeys['secureToBroker']> {
  if (proof === null) return null
  const { tlsHandshake } = await import('../peer/node-credentials.ts')
  return (socket, brokerId) => tlsHandshake(socket, proof, brokerId)
}
