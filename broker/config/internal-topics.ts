// The table of the topics that brokers create for themselves: how each is created, who may read and
// write it, and whether it is backed up and mirrored. Features add their rows to those of the core.

import type { MetadataImage } from '@samsa/controller/image'
import type { NewTopic } from '@samsa/controller/requests'
import { nodeCount } from '@samsa/proto/node-brokers'
import { assert } from '../runtime/assert.ts'
import type { TypedValues } from './typed-values.ts'

export interface TopicSettings {
  readonly partitions: number
  /** A topic is created with fewer if there are too few brokers. */
  readonly replicationFactor: number
  readonly configs: Readonly<Record<string, string | number | boolean>>
}

/** The part of a broker's configuration that the settings of a topic follow from. */
export interface TopicDefaults {
  readonly values: Pick<TypedValues, 'number'>
  readonly listenerProtocols: ReadonlyMap<string, string>
}

/** A topic that clients use like any other, but that is created with settings of its own. */
export interface PresetTopic {
  readonly name: string
  /** Null if the defaults of all topics apply. */
  settings(defaults: TopicDefaults): TopicSettings | null
  /** An acknowledgement means two replicas, or with only one that the record is on its disk. */
  readonly syncsWithOneReplica?: true
}

/** A topic that only brokers write to, and that clients cannot delete. */
export interface InternalTopic extends PresetTopic {
  settings(defaults: TopicDefaults): TopicSettings
  /** What it holds, for messages to users. */
  readonly contents: string
  /**
   * `explicit`: allow.everyone.if.no.acl.found does not open it. `explicit, or no denial`: it holds
   * copies of any message, so a caller who is denied some topic needs an ACL that names it.
   */
  readonly readRight: 'ordinary' | 'explicit' | 'explicit, or no denial'
  /** `leader`: only the leader's own code. `any broker`: also other brokers, through the leader. */
  readonly writer: 'leader' | 'any broker'
  /** Whether Produce is open to Kafka's repair tools, whose client id is `__admin_client`. */
  readonly isRepairable: boolean
  readonly hasFixedPartitions?: true
  /** Any topic may ask its questions here: they are passed only to that topic's writers. */
  readonly routesQuestions?: true
  /** Its coordinators need all of it on the disk. */
  readonly refusesTiering?: true
  /** `like others`: if it is compacted, or if all topics are backed up. */
  readonly backup: 'always' | 'never' | 'like others' | 'once all brokers can'
  readonly isMirrored: boolean
}

export class InternalTopics {
  readonly #presets: ReadonlyMap<string, PresetTopic>
  readonly #internal: ReadonlyMap<string, InternalTopic>

  constructor(rows: readonly (InternalTopic | PresetTopic)[]) {
    this.#presets = new Map(rows.map((row) => [row.name, row]))
    this.#internal = new Map(rows.flatMap((row) => ('writer' in row ? [[row.name, row]] : [])))
    // The authorizer looks up only such names.
    for (const name of this.#internal.keys()) assert(name.startsWith('__'), `${name} lacks __`)
  }

  has(name: string): boolean {
    return this.#internal.has(name)
  }

  get(name: string): InternalTopic | undefined {
    return this.#internal.get(name)
  }

  all(): InternalTopic[] {
    return [...this.#internal.values()]
  }

  /** Null for a topic that is created like any other. */
  newTopic(name: string, defaults: TopicDefaults, image: MetadataImage): NewTopic | null {
    const row = this.#presets.get(name)
    const settings = row?.settings(defaults)
    return row && settings ? newTopic(row, settings, image) : null
  }
}

export function newTopic(
  row: PresetTopic,
  settings: TopicSettings,
  image: MetadataImage,
): NewTopic {
  const replicationFactor = initialReplicationFactor(settings.replicationFactor, image)
  const syncs = row.syncsWithOneReplica === true && replicationFactor === 1
  const configs = { ...settings.configs, ...(syncs && { 'flush.messages': 1 }) }
  return {
    name: row.name,
    numPartitions: settings.partitions,
    replicationFactor,
    assignments: [],
    configs: Object.entries(configs).map(([name, value]) => ({ name, value: String(value) })),
  }
}

/**
 * At most as many replicas as there are nodes now, so that clients that need a coordinator do not
 * wait for further nodes. The controller adds the other replicas when more nodes join.
 */
export function initialReplicationFactor(
  replicationFactor: number,
  { brokers }: MetadataImage,
): number {
  return Math.max(1, Math.min(replicationFactor, nodeCount(brokers.values())))
}
