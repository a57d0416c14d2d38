// Mutual TLS credentials for gRPC calls to other nodes. Each new connection uses the node's
// current keys, and requires the server's certificate to name the called node, or any node if no id
// is given, as for controllers.

import { X509Certificate } from 'node:crypto'
import type { Socket } from 'node:net'
import { connect, type PeerCertificate } from 'node:tls'
import type { experimental } from '@grpc/grpc-js'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import type { NodeKeys } from '../access/security/tls/node-keys.ts'
import { nodeIdsOf, nodeName } from '../access/security/tls/node-names.ts'
import { callerHost } from '../runtime/address.ts'

/**
 * grpc-js offers credentials that reload certificates only as an experiment, without TLS versions
 * or key passwords. The methods below are those its own credentials implement in 1.14; TypeScript
 * reports a change.
 */
export function tlsCredentials(keys: NodeKeys): NodeCredentials {
  const { CallCredentials, ChannelCredentials } = grpcJs()
  class TlsCredentials extends ChannelCredentials {
    readonly #nodeId: number | null

    constructor(nodeId: number | null) {
      super()
      this.#nodeId = nodeId
    }

    override _isSecure(): boolean {
      return true
    }

    override _equals(other: unknown): boolean {
      return this === other
    }

    override _createSecureConnector(): experimental.SecureConnector {
      const credentials = CallCredentials.createEmpty()
      return {
        connect: async (socket) => ({
          socket: await tlsHandshake(socket, keys, this.#nodeId),
          secure: true,
        }),
        waitForReady: async () => {},
        getCallCredentials: () => credentials,
        destroy() {},
      }
    }
  }
  return (nodeId) => new TlsCredentials(nodeId)
}

/** Makes the handshake on a connected socket. */
export function tlsHandshake(
  socket: Socket,
  keys: NodeKeys,
  nodeId: number | null,
): Promise<Socket> {
  const remoteHost = callerHost(socket)
  const checkServerIdentity = (_: string, { raw }: PeerCertificate) =>
    identityError(new X509Certificate(raw), nodeId)
  return new Promise((resolve, reject) => {
    const { context: secureContext } = keys
    const ALPNProtocols = ['h2']
    const encrypted = connect({ socket, secureContext, ALPNProtocols, checkServerIdentity }, () => {
      encrypted.off('close', closed)
      encrypted.off('error', failed)
      resolve(encrypted)
    })
    const closed = () => reject(new Error('the connection closed in the TLS handshake'))
    const failed = (error: Error & { readonly code?: string }) => {
      // The node stopped during the handshake; it did not refuse the certificate.
      if (error.code !== 'ECONNRESET') keys.refused(remoteHost, error)
      reject(error)
    }
    encrypted.once('close', closed)
    encrypted.once('error', failed)
  })
}

function identityError(certificate: X509Certificate, nodeId: number | null): Error | undefined {
  const named = nodeIdsOf(certificate)
  if (nodeId === null ? named.size > 0 : named.has(nodeId)) return undefined
  const shown = certificate.subjectAltName ?? certificate.subject
  const called = nodeId === null ? 'a node' : nodeName(nodeId)
  return new Error(`its certificate is for ${shown}, and ${called} was called`)
}
