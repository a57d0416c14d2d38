// The keys and trusted certificates for connections between nodes, both outgoing and incoming. New
// connections use the current files; established ones stay open. A certificate is valid only for
// the nodes that it names.

import { X509Certificate } from 'node:crypto'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import { TlsAcceptor } from '../../../network/tls-acceptor.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { nodeIdsOf, nodeName } from './node-names.ts'
import { WatchedKeys, type WatchedKeysOptions } from './watched-keys.ts'

const handshakeTimeoutMs = 10_000
/** The ALPN name of gRPC; some implementations require it. */
const applicationProtocols = ['h2']
/** Log interval: a refused node retries several times a second. */
const logIntervalMs = 10_000

export interface NodeKeysOptions extends WatchedKeysOptions {
  readonly nodeId: number
  readonly clock: Clock
}

/** This node's own keys do not match its configuration. */
export class NodeKeysError extends Error {
  override readonly name = 'NodeKeysError'
}

export class NodeKeys {
  readonly #options: NodeKeysOptions
  readonly #keys: WatchedKeys
  readonly #acceptors: TlsAcceptor[] = []
  #material: SecureContextOptions
  #context: SecureContext
  #loggedAtMs = Number.NEGATIVE_INFINITY
  #suppressedCount = 0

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
    keys.watch((material) => this.#replace(material))
  }

  /** Creates an acceptor for a server; it requests a certificate from each connection. */
  newAcceptor(): TlsAcceptor {
    // Only `requested`, so that the refusal can state the reason: GrpcServer refuses connections
    // without a certificate.
    const context = { material: this.#material, clientAuth: 'requested' } as const
    const acceptor = new TlsAcceptor({ context, handshakeTimeoutMs, applicationProtocols })
    this.#acceptors.push(acceptor)
    return acceptor
  }

  get listener(): string {
    return this.#options.listener
  }

  /** Those that new connections use. */
  get certificates(): Pick<SecureContextOptions, 'cert' | 'ca'> {
    return { cert: this.#material.cert, ca: this.#material.ca }
  }

  /** For the next outgoing connection. */
  get context(): SecureContext {
    return this.#context
  }

  #replace(material: SecureContextOptions): void {
    assertNames(material, this.#options)
    const context = createSecureContext(material)
    for (const acceptor of this.#acceptors) acceptor.replace(material)
    this.#material = material
    this.#context = context
  }

  /**
   * Logs a connection that was refused or failed in its TLS handshake, at most once per interval.
   */
  refused(remoteHost: string, error: Error): void {
    const { clock, logger, listener } = this.#options
    const nowMs = clock.monotonicMs()
    if (nowMs - this.#loggedAtMs < logIntervalMs) {
      this.#suppressedCount++
      return
    }
    const { message: reason } = error
    const fields = { listener, remoteHost, reason, untold: this.#suppressedCount }
    logger.warn(fields, 'a connection between nodes was refused')
    this.#loggedAtMs = nowMs
    this.#suppressedCount = 0
  }

  close(): void {
    this.#keys.close()
  }
}

/**
 * Other nodes would refuse a certificate for another node, so this is checked at start and when the
 * keys change.
 */
function assertNames({ cert }: SecureContextOptions, { nodeId }: NodeKeysOptions): void {
  const certificate = new X509Certificate(String(cert))
  if (nodeIdsOf(certificate).has(nodeId)) return
  const names = certificate.subjectAltName ?? certificate.subject
  throw new Error(
    `the certificate is for ${names} and has no ${nodeName(nodeId)} among its DNS names: ` +
      `make one by samsa certs node ${nodeId}`,
  )
}
