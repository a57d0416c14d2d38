// The gRPC services for applications, with health and reflection, and the three ways to them: the
// client listeners, the port for nodes where it is open to clients, and other brokers' relays.
// To add a service, declare it as in calls/methods.ts, as the `grpcService` of a feature.

import type { Client, ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js'
import { grpcListenerName } from '@samsa/controller/image'
import { clientIdKey } from '@samsa/proto/grpc/metadata'
import type { ProtocolServer } from '../../network/protocol-server.ts'
import { callerHost } from '../../runtime/address.ts'
import type { MetricsRegistry } from '../../runtime/prometheus.ts'
import { Dispatcher } from './calls/dispatcher.ts'
import type { ApiService, ServedMethod } from './calls/methods.ts'
import { Relay, relayedOf, relayPath } from './calls/relay.ts'
import { GrpcJsWire, type RawCall, rawMethod } from './calls/wire.ts'
import { StorageError, statusOf } from './failure.ts'
import { HealthService } from './health.ts'
import { clientIdCharsMax } from './limits.ts'
import { registerGrpcMetrics } from './metrics.ts'
import { reflectionServices } from './reflection.ts'
import type { Services } from './services.ts'
import { StorageService } from './storage-service.ts'

/** The part of GrpcServer that is used. */
export interface ServiceHost {
  add(methods: ServiceDefinition, handlers: UntypedServiceImplementation): void
  addPublic(methods: ServiceDefinition, handlers: UntypedServiceImplementation): void
}

export interface PublicServicesOptions {
  readonly services: Services
  /** Beside the storage API. */
  readonly ofFeatures: readonly ApiService[]
  readonly registry: MetricsRegistry
  /** The connection to another broker's port for nodes. Throws if it has none. */
  readonly clientOf: (nodeId: number) => Client
  /** Whether the node is ready, as in /readyz. */
  readonly isReady: () => boolean
  /** Called for internal errors. */
  readonly onFault: (error: unknown) => void
}

export class PublicServices {
  readonly #options: PublicServicesOptions
  readonly #applications: readonly ApiService[]
  readonly #health: HealthService
  readonly #dispatcher: Dispatcher

  constructor(options: PublicServicesOptions) {
    const { services, clientOf, isReady, onFault } = options
    const relay = new Relay(clientOf)
    this.#options = options
    this.#applications = [new StorageService(services, relay), ...options.ofFeatures]
    const names = this.#applications.map(({ name }) => name)
    this.#health = new HealthService({ services: names, isReady, timers: services.timers })
    const all = this.#describing(this.#applications)
    this.#dispatcher = new Dispatcher(all, { services, relay, onFault })
    registerGrpcMetrics(options.registry, this.#dispatcher)
  }

  #describing(applications: readonly ApiService[]): ApiService[] {
    const described = [...applications, this.#health]
    return [...described, ...reflectionServices(described.map(({ name }) => name))]
  }

  /** For the client listeners. Loads their code. */
  async listenerServer(): Promise<ProtocolServer> {
    const { ListenerServer } = await import('./listener/server.ts')
    const onDrain = () => this.close()
    return new ListenerServer({ ...this.#options, dispatcher: this.#dispatcher, onDrain })
  }

  /** Serves the calls that other brokers relay. */
  addRelayTo(host: ServiceHost): void {
    const relayed = (call: RawCall) => {
      const wire = new GrpcJsWire(call)
      const { path = '', identity } = relayedOf(wire) ?? {}
      const method = this.#dispatcher.methodAt(path)
      if (method && identity) this.#dispatcher.dispatch(method, wire, identity)
      else wire.end(statusOf(new StorageError('UNSUPPORTED_VERSION', 'there is no such method')))
    }
    host.add({ relayed: rawMethod(relayPath) }, { relayed })
  }

  /** Callers do not log in there, so unless `isOpen` they get only health and reflection. */
  addTo(host: ServiceHost, isOpen: boolean): void {
    const served = this.#describing(isOpen ? this.#applications : [])
    for (const method of served.flatMap(({ methods }) => methods)) {
      if (this.#dispatcher.methodAt(method.path) === undefined) continue
      const call = (raw: RawCall) => this.#serveAnonymous(method, raw)
      host.addPublic({ call: rawMethod(method.path) }, { call })
    }
  }

  #serveAnonymous(method: ServedMethod, call: RawCall): void {
    const wire = new GrpcJsWire(call)
    const peer = call.getPeer()
    this.#dispatcher.dispatch(method, wire, {
      principal: 'User:ANONYMOUS',
      host: callerHost({ remoteAddress: peer.slice(0, peer.lastIndexOf(':')) }),
      listener: grpcListenerName,
      clientId: wire.header(clientIdKey).slice(0, clientIdCharsMax) || null,
    })
  }

  /** Call after every change of the metadata. */
  onMetadata(): void {
    this.#dispatcher.onMetadata()
  }

  /** Ends open streams before the servers close, so that callers switch to another broker. */
  close(): void {
    for (const service of [this.#health, ...this.#applications]) service.close?.()
    this.#dispatcher.close()
  }
}
