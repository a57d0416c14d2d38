// Access control entries: the protocol's codes for their fields. Pure.

import type { InternalTopics } from '../../config/internal-topics.ts'

export const resourceTypes = {
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const
export type ResourceType = Exclude<keyof typeof resourceTypes, 'ANY'>

export const operations = {
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const
/** In a field of authorized operations: not requested (KIP-430). */
export const operationsNotRequested = -2_147_483_648
/** An operation of a client that an entry allows or denies. */
export type Operation = Exclude<keyof typeof operations, 'ANY' | 'ALL'>

export const patternTypes = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const
export const permissionTypes = { ANY: 1, DENY: 2, ALLOW: 3 } as const

/** The one resource of type CLUSTER. */
export const clusterResource = 'kafka-cluster'
/** As a resource name: all resources of the type. As a host: all addresses. */
export const wildcard = '*'
export const wildcardPrincipal = 'User:*'

/** Topic configs that make brokers write to another topic: setting one needs WRITE on that topic. */
export const deliveryTargetConfigs = ['delivery.target', 'delivery.questions.topic']

/** The topic that a config of `topic` makes the brokers write to; null if there is none. */
export function topicWrittenBy(
  topic: string,
  { name, value }: { readonly name: string; readonly value: string | null },
  internalTopics: Pick<InternalTopics, 'get'>,
): string | null {
  if (!value) return null
  if (name === 'queue.schedules') return topic
  if (name === 'delivery.questions.topic' && internalTopics.get(value)?.routesQuestions) return null
  return deliveryTargetConfigs.includes(name) ? value : null
}
