// Whether this registry may serve `_schemas`, and whether this node's view of it is current. Asks
// the other brokers for both, and claims the topic before the first write.

import type { Controller } from '@samsa/controller/controller'
import { configOverrides, isMirrored, type MetadataImage } from '@samsa/controller/image'
import {
  claimConfig,
  claimedConfigs,
  claimIn,
  isClaimed,
  schemasReplicas,
} from '@samsa/controller/schemas-topic'
import { offsetsTopic, schemasTopic } from '@samsa/controller/topic-names'
import type { BrokerConfig } from '../../config/broker-config.ts'
import { initialReplicationFactor } from '../../config/internal-topics.ts'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { Gateway, LinksOf } from '../../peer/gateway/service.ts'
import type { TypeOf } from '../../peer/gateway/shapes.ts'
import { createTopics } from '../../protocols/shared/rules/topics.ts'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { calls } from './calls.ts'
import { refuse } from './errors.ts'
import { surveyTimeoutMs } from './limits.ts'

export interface OwnershipOptions {
  readonly image: () => MetadataImage
  readonly config: () => BrokerConfig
  readonly timers: Timers
  readonly controller: Pick<Controller, 'createTopics' | 'incrementalAlterConfigs'>
  readonly groups: Pick<GroupCoordinator, 'listGroups' | 'led'>
  readonly gateway: Gateway
}

type View = TypeOf<typeof calls.survey.response>

export class Ownership {
  readonly #options: OwnershipOptions
  readonly #links: LinksOf<typeof calls.survey>

  constructor(options: OwnershipOptions) {
    this.#options = options
    this.#links = options.gateway.serve(calls.survey, {
      onCall: (_, { withGroups }) => this.#view(withGroups),
    })
  }

  get isClaimed(): boolean {
    return isClaimed(this.#options.image(), schemasTopic)
  }

  get isMirror(): boolean {
    return isMirrored(this.#options.image(), schemasTopic)
  }

  /** Whether another registry could be at work. */
  get isOpen(): boolean {
    return !this.isClaimed && !this.isMirror
  }

  /** The validation of records also reads a topic that another registry owns. */
  refuseIfOff({ isValidation }: { isValidation: boolean }): void {
    const image = this.#options.image()
    if ((image.topicsByName.get(schemasTopic)?.partitions.length ?? 1) > 1) {
      refuse('off', `The schema registry is off: ${schemasTopic} must have one partition.`)
    }
    if (!isValidation && claimIn(configOverrides(image, 'topic', schemasTopic)) === false) {
      refuse('off', `The schema registry is off: topic ${schemasTopic} has ${claimConfig}=false.`)
    }
  }

  /**
   * Refuses if a broker knows of a later leader than `leading`, or without one, of the topic. Such
   * a leader would be one of the replicas, so only the search for other registries needs all.
   */
  async confirm(leading: Leading | null, { withGroups }: { withGroups: boolean }): Promise<View[]> {
    const { brokers, topicsByName } = this.#options.image()
    const replicas = topicsByName.get(schemasTopic)?.partitions[0]?.replicas
    const peers = [...brokers.values()].filter(
      ({ id, fenced }) => !fenced && (withGroups || (replicas?.includes(id) ?? true)),
    )
    const views = await Promise.all(
      peers.map(({ id }) => this.#links.linkTo(id).call({ withGroups }, surveyTimeoutMs)),
    )
    for (const { topicId, leaderEpoch, rival } of views) {
      if (rival !== undefined) {
        refuse(
          'off',
          `The built-in schema registry is off while another registry runs (group ${rival}). ` +
            `Stop it, or if it does not use ${schemasTopic}, give that topic ${claimConfig}=true.`,
        )
      }
      if (topicId !== leading?.topicId || leaderEpoch > (leading?.leaderEpoch ?? -1)) {
        refuse('noLeader', `The leader of ${schemasTopic} is changing.`)
      }
    }
    return views
  }

  /** Creates the topic if `leading` is null. From then on clients cannot write to it. */
  async claim(leading: Leading | null): Promise<void> {
    const views = await this.confirm(leading, { withGroups: true })
    const searched = new Set(views.flatMap((view) => view.searched ?? []))
    if (searched.size < this.#groupPartitions().length) {
      refuse('noLeader', `Another registry may be running: ${offsetsTopic} is not fully served.`)
    }
    this.refuseIfOff({ isValidation: false })
    const [outcome] = await (leading === null ? this.#create() : this.#adopt())
    if (outcome === undefined || ['NONE', 'TOPIC_ALREADY_EXISTS'].includes(outcome.error)) return
    throw new BrokerError(outcome.error, outcome.message ?? outcome.error)
  }

  #create() {
    const { config, image } = this.#options
    const required = Math.max(schemasReplicas, config().defaultReplicationFactor)
    const topic = {
      name: schemasTopic,
      numPartitions: 1,
      replicationFactor: initialReplicationFactor(required, image()),
      assignments: [],
      configs: this.#configs(),
    }
    return createTopics({ ...this.#options, metadata: image }, [topic])
  }

  #adopt() {
    const changes = this.#configs().map((entry) => ({ ...entry, operation: 'set' as const }))
    const resources = [{ type: 'topic' as const, name: schemasTopic, changes }]
    return this.#options.controller.incrementalAlterConfigs({ resources, validateOnly: false })
  }

  #configs() {
    const key = 'min.insync.replicas'
    const inSync = Math.max(claimedConfigs[key], this.#options.config().minInsyncReplicas)
    const configs = { ...claimedConfigs, [key]: inSync }
    return Object.entries(configs).map(([name, value]) => ({ name, value: String(value) }))
  }

  #view(withGroups: boolean): View {
    const { image, groups } = this.#options
    const topic = image().topicsByName.get(schemasTopic)
    const view = { topicId: topic?.id, leaderEpoch: topic?.partitions[0]?.leaderEpoch ?? -1 }
    if (!withGroups) return view
    const listed = groups.listGroups({ statesFilter: [], typesFilter: ['classic'] })
    if (listed.errorCode) return view
    const rival = listed.groups.find(
      (one) => one.protocolType === 'sr' && one.groupState !== 'Empty',
    )
    const searched = this.#groupPartitions().filter((index) => groups.led.isServing(index))
    return { ...view, rival: rival?.groupId, searched }
  }

  #groupPartitions(): number[] {
    return [...(this.#options.image().topicsByName.get(offsetsTopic)?.partitions.keys() ?? [])]
  }
}
