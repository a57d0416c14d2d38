// What the mirrors of a broker use of it.

import type { Logger } from '@samsa/base/logger'
import type { Controller } from '@samsa/controller/controller'
import type { MetadataImage } from '@samsa/controller/image'
import type { Definition } from '@samsa/controller/topology/definitions'
import type { BrokerConfig } from '../../config/broker-config.ts'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import type { Persister } from '../../coordinator/share/persister.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { EndOffsets } from '../../peer/end-offsets.ts'
import type { Clock } from '../../runtime/clock.ts'
import type { MatchPattern } from '../../runtime/pattern-thread/patterns.ts'

export interface MirrorContext {
  readonly nodeId: number
  config(): BrokerConfig
  metadata(): MetadataImage
  readonly controller: Controller
  readonly replicas: ReplicaManager
  readonly groups: GroupCoordinator
  readonly sharePersister: Persister
  readonly endOffsets: EndOffsets
  readonly matchPattern: MatchPattern
  /** Unless it exists. */
  readonly createOffsetsTopic: () => Promise<unknown>
  /** Creates MQTT's own topics, unless they exist. */
  readonly startMqtt: () => Promise<void>
  /** The check throws for a definition that brokers could not read. */
  readonly loadDefinitionCheck: () => Promise<(definition: Definition) => void>
  readonly loadResourceNames: () => Promise<(definition: Definition) => string[]>
  readonly onBytes: (mirror: string, count: number) => void
  readonly clock: Clock
  readonly logger: Logger
}
