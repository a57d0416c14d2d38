// This node's gRPC server, for other nodes and for clients of the storage API. Owns the listening
// socket, and knows which nodes each connection has proven to be. The node's wiring adds the
// services before the start. gRPC is loaded only with the first connection or by `prepare`, because
// a single node does not need it.

import type { Socket } from 'node:net'
import type { Server, ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js'
import { setTimeout } from '@samsa/base/timers'
import type { Address } from '@samsa/proto/address'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { brokerServerOptions } from '@samsa/proto/grpc/options'
import { status } from '@samsa/proto/grpc/status-codes'
import type { NodeProof, Proven } from '../access/security/tls/node-proof.ts'
import { type BoundServer, listen } from '../network/accept.ts'
import { callerHost } from '../runtime/address.ts'

/** A gRPC server without a listening socket, which is passed accepted connections. */
interface Served {
  readonly server: Server
  take(socket: Socket): void
}

/** The part of a gRPC call that identifies its connection. */
export interface PeerCall {
  getPeer(): string
}

/** Serves a node's connection without grpc-js, or calls `giveBack` with all its bytes unread. */
export type DirectService = (socket: Socket, giveBack: () => void) => void

/**
 * Most simultaneous TLS handshakes. Nodes are few, and clients of the storage API rarely connect
 * together.
 */
const handshakesMax = 256
/** Most connections that wait to be accepted: Node's default. */
const backlog = 511

type Handler = UntypedServiceImplementation[string]
type UntypedHandler = (call: UntypedCall, respond?: (error: object) => void) => void
interface UntypedCall extends PeerCall {
  emit(event: 'error', error: object): unknown
}

export class GrpcServer {
  readonly #services: [ServiceDefinition, UntypedServiceImplementation][] = []
  #listener: BoundServer | null = null
  /** By the remote address of each open connection. */
  readonly #proven = new Map<string, Proven>()
  readonly #handshakes = new Set<Socket>()
  /** Null if every caller counts as a node. */
  #proof: NodeProof | null = null
  /** Whether some service is open to clients that are not nodes. */
  #isPublic = false
  #served: Served | null = null
  readonly #direct: DirectService[] = []
  readonly #directSockets = new Set<Socket>()
  readonly #onRefused: (host: string, reason: string) => void
  #closed = false

  /** `onRefused` learns of every connection or call that lacks its proof; the log gets some. */
  constructor(onRefused: (host: string, reason: string) => void = () => {}) {
    this.#onRefused = onRefused
  }

  /** Adds a service for nodes only. */
  add<Methods extends ServiceDefinition>(
    methods: Methods,
    handlers: NoInfer<Record<keyof Methods, Handler>>,
  ): void {
    const guarded = Object.entries<Handler>(handlers).map(([name, handler]) => [
      name,
      this.#guard(handler),
    ])
    this.#services.push([methods, Object.fromEntries(guarded) as UntypedServiceImplementation])
  }

  /** Adds a service for all clients; with TLS, they need a trusted certificate. */
  addPublic(methods: ServiceDefinition, handlers: UntypedServiceImplementation): void {
    this.#isPublic = true
    this.#services.push([methods, handlers])
  }

  /** Offers each connection of a node to this service before grpc-js. */
  addDirect(service: DirectService): void {
    this.#direct.push(service)
  }

  /** Resolves with the port; rejects if the address cannot be bound. */
  async start({ host, port }: Address, proof: NodeProof | null = null): Promise<number> {
    this.#proof = proof
    this.#listener = await listen({ host, port, backlog, onSocket: (socket) => this.#take(socket) })
    if (this.#closed) this.#listener.stop()
    return this.#listener.port
  }

  #take(socket: Socket): void {
    if (this.#closed) socket.destroy()
    else if (this.#proof !== null) this.#handshake(socket, this.#proof)
    else this.#route(socket)
  }

  #route(socket: Socket): void {
    const isOfNode = this.#isOfNode(`${socket.remoteAddress}:${socket.remotePort}`)
    if (this.#direct.length === 0 || !isOfNode) {
      // Node's HTTP/2 does not start to read a plaintext socket that nothing has read from.
      return this.#serve().take(this.#proof === null ? socket.resume() : socket)
    }
    this.#directSockets.add(socket)
    socket.once('close', () => this.#directSockets.delete(socket))
    this.#offer(socket, this.#direct)
  }

  #offer(socket: Socket, [service, ...others]: readonly DirectService[]): void {
    if (service !== undefined) return service(socket, () => this.#offer(socket, others))
    this.#directSockets.delete(socket)
    this.#serve().take(socket)
  }

  #isOfNode(peer: string): boolean {
    return this.#proof === null || this.#proven.get(peer)?.noNode === null
  }

  /** Loads gRPC, so that the first connection does not wait for it. */
  prepare(): void {
    if (!this.#closed) this.#serve()
  }

  /** Whether the caller may act as that node. */
  isNode(call: PeerCall, nodeId: number): boolean {
    if (this.#proof === null || this.#proven.get(call.getPeer())?.mayActAs(nodeId)) return true
    this.#refuseCall(call, `its certificate is not for node ${nodeId}`)
    return false
  }

  #refuseCall(call: PeerCall, reason: string): void {
    const peer = call.getPeer()
    const proven = this.#proven.get(peer)
    // The proof of a closed connection is not known any more.
    if (proven === undefined) return
    const host = callerHost({ remoteAddress: peer.slice(0, peer.lastIndexOf(':')) })
    if (proven.noNode !== null) this.#proof?.refused(host, new Error(proven.noNode))
    this.#onRefused(host, proven.noNode ?? reason)
  }

  #guard(handler: Handler | undefined): Handler {
    const guarded: UntypedHandler = (call, respond) => {
      if (this.#isOfNode(call.getPeer())) return (handler as UntypedHandler)(call, respond)
      this.#refuseCall(call, 'its certificate is for no node')
      const refusal = { code: status.PERMISSION_DENIED, details: 'only nodes may ask for this' }
      if (respond === undefined) call.emit('error', refusal)
      else respond(refusal)
    }
    return guarded as Handler
  }

  #handshake(socket: Socket, proof: NodeProof): void {
    // Closes the oldest handshake, so that idle connections cannot keep nodes out.
    const [oldest] = this.#handshakes
    if (this.#handshakes.size >= handshakesMax) oldest?.destroy()
    const host = callerHost(socket)
    this.#handshakes.add(socket)
    socket.once('close', () => this.#handshakes.delete(socket))
    const refused = (error: Error) => {
      proof.refused(host, error)
      if (!this.#closed) this.#onRefused(host, error.message)
    }
    proof.accept(socket, {
      onProven: (secured, proven) => {
        this.#handshakes.delete(socket)
        const problem = this.#admit(secured, proven)
        if (problem === null) return this.#route(secured)
        secured.destroy()
        refused(new Error(problem))
      },
      onFailed: (error) => {
        // Probes only check that the port accepts connections (raft/grpc/probe.ts): not a failure.
        const isGone = socket.destroyed && !/certificate|secret|ssl|tls_/i.test(error.message)
        if (!isGone) refused(error)
      },
    })
  }

  /** The reason to refuse a connection; null to accept it. */
  #admit(socket: Socket, proven: Proven): string | null {
    if (this.#closed) return 'the node is stopping'
    if (proven.noNode !== null && !this.#isPublic) return proven.noNode
    const peer = `${socket.remoteAddress}:${socket.remotePort}`
    // Two connections from one port, to two addresses of this node: calls could not tell them
    // apart.
    if (this.#proven.has(peer)) return `another connection comes from ${peer}`
    this.#proven.set(peer, proven)
    socket.once('close', () => this.#proven.delete(peer))
    return null
  }

  #serve(): Served {
    this.#served ??= makeServed(this.#services)
    return this.#served
  }

  /** Calls in progress get `graceMs` to finish. Idempotent. */
  async close(graceMs: number): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#listener?.stop()
    for (const socket of [...this.#handshakes, ...this.#directSockets]) socket.destroy()
    const server = this.#served?.server
    if (server === undefined) return
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => {
        server.forceShutdown()
        resolve()
      }, graceMs)
      server.tryShutdown(() => {
        clearTimeout(timer)
        resolve()
      })
    })
  }
}

function makeServed(
  services: Iterable<readonly [ServiceDefinition, UntypedServiceImplementation]>,
): Served {
  const { logVerbosity, Server: GrpcJsServer, ServerCredentials, setLogVerbosity } = grpcJs()
  // Errors are reported by the callers and handlers; grpc-js would log them again.
  setLogVerbosity(logVerbosity.NONE)
  const server = new GrpcJsServer(brokerServerOptions)
  for (const [methods, handlers] of services) server.addService(methods, handlers)
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure())
  return { server, take: (socket) => injector.injectConnection(socket) }
}
