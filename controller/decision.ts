// A decision: the records that carry it out, and the response. Decision functions are pure: time,
// randomness and rules are passed in by the context.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { ConfigOverrides, ConfigResource } from './image.ts'
import type { NewRecord } from './records/record.ts'
import type { ConfigEntry, IncrementalConfigChange, Outcome } from './requests.ts'

export interface Decision<T> {
  readonly records: readonly NewRecord[]
  readonly response: T
}

export type ConfigOutcome =
  | { readonly type: 'accepted'; readonly overrides: ConfigOverrides }
  | { readonly type: 'refused'; readonly error: KafkaErrorName; readonly message: string }

/** Validates configs for the controller; the broker defines which names and values exist. */
export interface ConfigRules {
  /**
   * Applies the changes to the overrides in `before`; the outcome has the new overrides or the
   * reason for refusal.
   */
  change(
    resource: ConfigResource,
    before: ConfigOverrides,
    changes: readonly IncrementalConfigChange[],
  ): ConfigOutcome
  /** Validates the entries as the complete overrides of the resource. */
  replace(resource: ConfigResource, entries: readonly ConfigEntry[]): ConfigOutcome
  /** Whether only brokers write to the topic. */
  isInternalTopic(name: string): boolean
}

export interface DecideContext {
  /** Returns a new random UUID as 22 characters of base64. */
  readonly newUuid: () => string
  /** Returns a random integer from 0 to bound - 1. */
  readonly random: (bound: number) => number
  /** The first leader epoch for new partitions of the topic. */
  readonly firstLeaderEpoch: (topic: string) => number
  readonly configRules: ConfigRules
  readonly numPartitionsDefault: number
  readonly replicationFactorDefault: number
  readonly topicDefaults: TopicDefaults
}

/** Topic defaults from this node's own configuration. */
export interface TopicDefaults {
  /**
   * Becomes the cluster's value when this node founds the cluster, or when eligible leader replicas
   * are turned on and the cluster has no value.
   */
  readonly minInsyncReplicas: number
  /** Applies where neither the topic nor the cluster's dynamic configs set it. */
  readonly uncleanLeaderElection: boolean
}

export const noError: Outcome = { error: 'NONE', message: null }

/** Refuses one item of a request; `outcomeOf` turns it into that item's outcome. */
export class Refusal extends Error {
  override readonly name = 'Refusal'
  readonly kafkaError: KafkaErrorName
  /** null: the error's own text is enough. */
  readonly explanation: string | null

  constructor(kafkaError: KafkaErrorName, explanation: string | null) {
    super(explanation ?? kafkaError)
    this.kafkaError = kafkaError
    this.explanation = explanation
  }
}

/** Runs the decision about one item; returns its Refusal as the outcome, or no error. */
export function outcomeOf(decide: () => void): Outcome {
  try {
    decide()
    return noError
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    return { error: error.kafkaError, message: error.explanation }
  }
}

/** The decision about a request of one item: its records, or its Refusal. */
export function decided(decide: () => readonly NewRecord[]): Decision<Outcome> {
  let records: readonly NewRecord[] = []
  const response = outcomeOf(() => {
    records = decide()
  })
  return { records, response }
}

export function duplicatesOf(names: readonly string[]): ReadonlySet<string> {
  const seen = new Set<string>()
  const duplicates = new Set<string>()
  for (const name of names) {
    if (seen.has(name)) duplicates.add(name)
    seen.add(name)
  }
  return duplicates
}
