// Kafka's rules for topic names: which are valid, and which collide in metric names. Also the names
// of the topics that brokers create; broker/config/internal-topics.ts has their rules.

export const nameCharsMax = 249
const legalName = /^[a-zA-Z0-9._-]+$/

export const offsetsTopic = '__consumer_offsets'
export const transactionTopic = '__transaction_state'
export const shareStateTopic = '__share_group_state'
/** The topic of the audit log, if samsa.audit.topic.enable is set. */
export const auditTopic = '__samsa_audit'
/** The topic with the events of traced records (queue.trace.sample). */
export const traceTopic = '__message_trace'
/** Holds the messages of delayed exchanges. */
export const delayedTopic = '__delayed_messages'
/** Gets the MQTT messages that match no rule. It is not internal. */
export const mqttTopic = 'mqtt'
export const mqttSessionsTopic = '__mqtt_sessions'
export const mqttRetainedTopic = '__mqtt_retained'
/** Gets the questions about RocketMQ's transactional messages. */
export const rocketMqChecksTopic = '__rocketmq_checks'
/** For RocketMQ's %DLQ%. Share groups may use it besides the brokers' prefix for dead letters. */
export const rocketMqDeadLetterPrefix = 'rocketmq.dlq.'
/** The topic config that says what RocketMQ's clients may do. */
export const rocketMqPermissionConfig = 'samsa.rocketmq.permission'
/** A topic's config: if false, nothing moves its leaders or replicas to even out a load. */
export const balanceConfig = 'samsa.balance.enable'
/** The schema registry's. It is not internal: another registry may own it, and mirrors copy it. */
export const schemasTopic = '_schemas'
export const clusterMetadataTopic = '__cluster_metadata'

/** Kafka's message for an invalid name; null for a valid one. */
export function topicNameProblem(name: string): string | null {
  const why = reason(name)
  return why === null ? null : `Topic name is invalid: ${why}`
}

function reason(name: string): string | null {
  if (name === '') return 'the empty string is not allowed'
  if (name === '.') return "'.' is not allowed"
  if (name === '..') return "'..' is not allowed"
  if (name.length > nameCharsMax) {
    return `the length of '${name}' is longer than the max allowed length ${nameCharsMax}`
  }
  if (!legalName.test(name)) {
    return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
  }
  return null
}

export function hasCollisionChars(name: string): boolean {
  return name.includes('_') || name.includes('.')
}

/**
 * The form of a topic name in metrics, where '.' becomes '_'; topics with the same form collide.
 */
export function unifiedName(name: string): string {
  return name.replaceAll('.', '_')
}

export function isNameForDeadLetters(topic: string, prefix: string): boolean {
  return topic.startsWith(prefix) || topic.startsWith(rocketMqDeadLetterPrefix)
}
