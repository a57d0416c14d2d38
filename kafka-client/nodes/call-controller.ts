// Sends a request to the active controller over gRPC, for operations that the Kafka protocol lacks.
// Uses the nodes' internal listener, so it works only where nodes can reach each other.

import { X509Certificate } from 'node:crypto'
import { createSecureContext, type PeerCertificate } from 'node:tls'
import type { ChannelCredentials } from '@grpc/grpc-js'
import { trustOf } from '@samsa/base/text'
import { type ArgumentsOf, methods, type RemoteMethod } from '@samsa/controller/methods'
import { callUnary } from '@samsa/proto/grpc/calls'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { Controller as ControllerService } from '@samsa/proto/grpc/gen/controller'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { channelOptions } from '@samsa/proto/grpc/options'
import { ConnectionError, KafkaError } from '../errors.ts'
import type { Listener, Quorum } from './quorum.ts'

export interface CallOptions {
  readonly timeoutMs: number
  readonly signal: AbortSignal
  readonly credentials: NodeCredentials
}

export interface NodeKeyTexts {
  /** Private key and certificate of any node. */
  readonly shown: Buffer
  readonly trusted: Buffer
}

/** Sends the request once, without retries: it may have taken effect when the connection breaks. */
export async function callController<M extends RemoteMethod>(
  quorum: Quorum,
  method: M,
  args: ArgumentsOf<M>,
  options: CallOptions,
): Promise<void> {
  const { host, port } = listenerOf(quorum)
  const address = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
  // Node certificates have this name, whatever address the node is reached at.
  const client = new (grpcJs().Client)(address, options.credentials(quorum.leaderId), {
    ...channelOptions,
    'grpc.ssl_target_name_override': nodeName(quorum.leaderId),
  })
  try {
    const request = { method, arguments: methods[method].arguments.encode(args) }
    const response = await callUnary(client, ControllerService.ask, request, options).catch(
      (error: Error) => {
        throw new ConnectionError(`controller at ${address}: ${error.message}`, { cause: error })
      },
    )
    const { refusal } = response
    if (refusal) throw new KafkaError(refusal.error, 'the controller', refusal.message)
  } finally {
    client.close()
  }
}

function listenerOf({ leaderId, members }: Quorum): Listener {
  const leader = members.find((member) => member.isVoter && member.id === leaderId)
  const [listener] = leader?.listeners ?? []
  if (listener !== undefined) return listener
  throw new ConnectionError(
    leader === undefined
      ? 'the quorum has no leader'
      : `it is not known where controller ${leaderId} listens`,
  )
}

const nodeName = (nodeId: number | null) => `samsa-node-${nodeId}`

export function certificateCredentials(
  { shown, trusted }: NodeKeyTexts,
  nodeId: number | null,
): ChannelCredentials {
  const { credentials } = grpcJs()
  const name = nodeName(nodeId)
  const checkServerIdentity = (_: string, { raw }: PeerCertificate) => {
    const isLeader = new X509Certificate(raw).checkHost(name, { subject: 'always' }) !== undefined
    return isLeader ? undefined : new Error(`its certificate is not that of ${name}`)
  }
  const context = createSecureContext({ key: shown, cert: shown, ...trustOf(trusted.toString()) })
  return credentials.createFromSecureContext(context, { checkServerIdentity })
}
