// The public services of a broker's gRPC server: storage API, health and reflection.

import type { ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { HealthService, healthDefinition } from './health.ts'
import {
  reflectionDefinition,
  reflectionHandlers,
  reflectionV1AlphaDefinition,
} from './reflection.ts'
import type { Services } from './services.ts'
import { StorageService, storageDefinition } from './storage-service.ts'

/** The part of GrpcServer that is used. */
export interface ServiceHost {
  addPublic(methods: ServiceDefinition, handlers: UntypedServiceImplementation): void
}

export interface PublicServicesOptions {
  readonly services: Services
  /** For requests to other brokers. */
  readonly credentials: NodeCredentials
  /** Whether the node is ready, as in /readyz. */
  readonly isReady: () => boolean
  /** Called for internal errors. */
  readonly onFault: (error: unknown) => void
}

const storageName = 'samsa.storage.v1.Storage'
const healthName = 'grpc.health.v1.Health'
const reflectionNames = [
  'grpc.reflection.v1.ServerReflection',
  'grpc.reflection.v1alpha.ServerReflection',
]

export class PublicServices {
  readonly #storage: StorageService
  readonly #health: HealthService
  /** Callers do not log in here, so the storage API is disabled if an authorizer is configured. */
  readonly #isOpen: boolean

  constructor({ services, credentials, isReady, onFault }: PublicServicesOptions) {
    this.#isOpen = services.authorizer() === null
    this.#storage = new StorageService({ services, credentials, onFault })
    this.#health = new HealthService({
      services: [storageName],
      isReady,
      timers: services.timers,
    })
  }

  addTo(host: ServiceHost): void {
    if (this.#isOpen) host.addPublic(storageDefinition, this.#storage.handlers())
    host.addPublic(healthDefinition, this.#health.handlers())
    const names = [...(this.#isOpen ? [storageName] : []), healthName, ...reflectionNames]
    const reflection = reflectionHandlers(names)
    host.addPublic(reflectionDefinition, reflection)
    host.addPublic(reflectionV1AlphaDefinition, reflection)
  }

  /** Ends open streams before the server closes, so that callers switch to another broker. */
  close(): void {
    this.#health.close()
    this.#storage.close()
  }
}
