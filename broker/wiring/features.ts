// The features of a broker as one: creates their services, and joins what they declare to the core.

import type { Feature, FeatureContext, FeatureService, RemoteStorage } from '../features/feature.ts'
import { onDemandServer } from '../network/on-demand-server.ts'
import type { ProtocolServer } from '../network/protocol-server.ts'
import type { ListenerOptions } from '../network/server.ts'
import type { BoundOperation } from '../protocols/kafka/admin/admin-operations.ts'
import type { NeededFrom } from '../queues/backlog/finished.ts'
import { assert } from '../runtime/assert.ts'
import type { Opened } from './opened.ts'
import type { SidePort } from './side-ports.ts'

export class Features {
  readonly #context: FeatureContext
  readonly #services = new Map<Feature, FeatureService>()

  constructor(context: Omit<FeatureContext, 'serviceOf'>) {
    this.#context = { ...context, serviceOf: (feature) => this.#serviceOf(feature) }
  }

  /** Call before the logs are opened, so that remote storage is closed after them. */
  async create(features: readonly Feature[], opened: Opened): Promise<void> {
    for (const feature of features) {
      const service = new (await feature.loadService())(this.#context)
      this.#services.set(feature, service)
      const { remoteStorage } = service
      if (remoteStorage !== undefined) await opened.add(() => remoteStorage.close())
    }
  }

  #serviceOf<Service extends FeatureService>(feature: Feature<Service>): Service {
    const service = this.#services.get(feature)
    assert(service !== undefined, 'a feature uses one that stands after it in the table')
    return service as Service
  }

  get services(): FeatureService[] {
    return [...this.#services.values()]
  }

  get remoteStorage(): RemoteStorage | undefined {
    return this.services.find((service) => service.remoteStorage)?.remoteStorage
  }

  readonly neededFrom: NeededFrom = async (log, expiredEnd) => {
    const asked = log.config.isKept ? this.services : []
    const starts = asked.map(
      async (service) => (await service.neededFrom?.(log, expiredEnd)) ?? expiredEnd,
    )
    return Math.min(expiredEnd, ...(await Promise.all(starts)))
  }

  readonly onPurged: NonNullable<FeatureService['onPurged']> = async (shares, ranges) => {
    for (const service of this.services) await service.onPurged?.(shares, ranges)
  }

  appendChecks() {
    const checking = this.services.filter((service) => service.checkTopic !== undefined)
    return {
      checkSchemas: this.services.find((service) => service.checkSchemas)?.checkSchemas,
      checkTopic(topic: string) {
        for (const service of checking) service.checkTopic?.(topic)
      },
    }
  }

  /** What exactly one feature gives to the protocols. */
  sole<Name extends 'acknowledgeWithReport' | 'fillTable'>(name: Name) {
    const found = this.services.find((one) => one[name])?.[name]
    assert(found !== undefined, `no feature has ${name}`)
    return found as NonNullable<FeatureService[Name]>
  }

  adminOperations(): BoundOperation[] {
    return [...this.#services].flatMap(([{ adminOperations = [] }, service]) =>
      adminOperations.map((row) => ({ row, service })),
    )
  }

  /** By the names of their protocols. */
  protocolServers(): ReadonlyMap<string, ProtocolServer> {
    const servers = new Map<string, ProtocolServer>()
    for (const [{ listeners = [] }, service] of this.#services) {
      for (const listener of listeners) {
        const [load, ready] = [() => listener.server(service), () => listener.ready?.(service)]
        servers.set(
          listener.protocol,
          onDemandServer({ load, ready, logger: this.#context.logger }),
        )
      }
    }
    return servers
  }

  /** `ports` are those that the listeners have opened, by their names. */
  sidePorts(listeners: readonly ListenerOptions[], ports: ReadonlyMap<string, number>): SidePort[] {
    const config = this.#context.config()
    const rows = [...this.#services.keys()].flatMap((feature) => feature.listeners ?? [])
    return listeners.flatMap((listener) => {
      const row = rows.find((one) => one.protocol === config.listenerProtocols.get(listener.name))
      const port = row?.sidePort?.(ports.get(listener.name) ?? 0, config) ?? 0
      return port > 0 ? { listener, port } : []
    })
  }

  /** Opens the feature that serves a call of the gateway, for the first message of another node. */
  async openForCall(name: string): Promise<void> {
    for (const service of this.services) await service.beforeCalls?.()
    for (const [feature, service] of this.#services) {
      const calls = Object.values((await feature.calls?.()) ?? {})
      if (calls.some((call) => call.name === name)) await service.open?.()
    }
  }

  notReady(): string | null {
    return this.services.map((service) => service.notReady?.()).find(Boolean) ?? null
  }
}
