// The keys and trusted certificates for connections between nodes, both outgoing and incoming. New
// connections use the current files; established ones stay open. A certificate is valid only for
// the nodes that it names.

import { X509Certificate } from 'node:crypto'
import type { Socket } from 'node:net'
import {
  type ConnectionOptions,
  createSecureContext,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
} from 'node:tls'
import { TlsAcceptor } from '../../../network/tls-acceptor.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { nodeIdsOf, nodeName } from './node-names.ts'
import {
  applicationProtocols,
  handshakeTimeoutMs,
  type NodeProof,
  type ProofOutcome,
  type Proven,
  refusalLog,
} from './node-proof.ts'
import { WatchedKeys, type WatchedKeysOptions } from './watched-keys.ts'

export interface NodeKeysOptions extends WatchedKeysOptions {
  readonly nodeId: number
  /** The arguments of `samsa certs node` for its certificate; the id by default. */
  readonly madeBy?: string | undefined
  readonly clock: Clock
}

/** This node's own keys do not match its configuration. */
export class NodeKeysError extends Error {
  override readonly name = 'NodeKeysError'
}

export class NodeKeys implements NodeProof {
  readonly #options: NodeKeysOptions
  readonly #keys: WatchedKeys
  #acceptor: TlsAcceptor | null = null
  #material: SecureContextOptions
  #context: SecureContext
  readonly refused: NodeProof['refused']

  /** Rejects with NodeKeysError. */
  static async open(options: NodeKeysOptions): Promise<NodeKeys> {
    try {
      const keys = await WatchedKeys.open(options)
      assertNames(keys.material, options)
      return new NodeKeys(options, keys)
    } catch (error) {
      const { message } = error as Error
      const text = `the keys of node ${options.nodeId} for ${options.listener}: ${message}`
      throw new NodeKeysError(text, { cause: error })
    }
  }

  private constructor(options: NodeKeysOptions, keys: WatchedKeys) {
    this.#options = options
    this.#keys = keys
    this.#material = keys.material
    this.#context = createSecureContext(keys.material)
    this.refused = refusalLog(options)
    keys.watch((material) => this.#replace(material))
  }

  accept(socket: Socket, { onProven, onFailed }: ProofOutcome): void {
    // Only `requested`, so that the refusal of a connection without a certificate has a reason.
    const context = { material: this.#material, clientAuth: 'requested' } as const
    this.#acceptor ??= new TlsAcceptor({ context, handshakeTimeoutMs, applicationProtocols })
    const onSecure = (encrypted: TLSSocket) => {
      const certificate = encrypted.authorized ? encrypted.getPeerX509Certificate() : undefined
      if (certificate !== undefined) return onProven(encrypted, provenBy(certificate))
      encrypted.destroy()
      onFailed(new Error('it shows no certificate'))
    }
    this.#acceptor.accept(socket, { onSecure, onFailed })
  }

  connectOptions(nodeId: number | null): ConnectionOptions {
    return {
      secureContext: this.#context,
      checkServerIdentity: (_, { raw }) => identityError(new X509Certificate(raw), nodeId),
    }
  }

  get listener(): string {
    return this.#options.listener
  }

  /** Those that new connections use. */
  get certificates(): Pick<SecureContextOptions, 'cert' | 'ca'> {
    return { cert: this.#material.cert, ca: this.#material.ca }
  }

  #replace(material: SecureContextOptions): void {
    assertNames(material, this.#options)
    const context = createSecureContext(material)
    this.#acceptor?.replace(material)
    this.#material = material
    this.#context = context
  }

  close(): void {
    this.#keys.close()
  }
}

function namesOf(certificate: X509Certificate): string {
  return certificate.subjectAltName ?? certificate.subject
}

function provenBy(certificate: X509Certificate): Proven {
  const nodes = nodeIdsOf(certificate)
  const noNode =
    nodes.size > 0 ? null : `its certificate is for ${namesOf(certificate)}, for no node`
  return { noNode, mayActAs: (nodeId) => nodes.has(nodeId) }
}

function identityError(certificate: X509Certificate, nodeId: number | null): Error | undefined {
  const named = nodeIdsOf(certificate)
  if (nodeId === null ? named.size > 0 : named.has(nodeId)) return undefined
  const called = nodeId === null ? 'a node' : nodeName(nodeId)
  return new Error(`its certificate is for ${namesOf(certificate)}, and ${called} was called`)
}

/**
 * Other nodes would refuse a certificate for another node, so this is checked at start and when the
 * keys change.
 */
function assertNames({ cert }: SecureContextOptions, { nodeId, madeBy }: NodeKeysOptions): void {
  const certificate = new X509Certificate(String(cert))
  if (nodeIdsOf(certificate).has(nodeId)) return
  const names = namesOf(certificate)
  throw new Error(
    `the certificate is for ${names} and has no ${nodeName(nodeId)} among its DNS names: ` +
      `make one by samsa certs node ${madeBy ?? nodeId}`,
  )
}
