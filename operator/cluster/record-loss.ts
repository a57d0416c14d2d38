// Tells whether a change of configs makes brokers delete records that they keep today. Pure.

type Configs = Readonly<Record<string, number | string>>

/** The limits that apply to a topic, from its own configs and those of the brokers. */
function limitsOf(topic: Configs, broker: Configs) {
  const brokerMs =
    broker['log.retention.ms'] ??
    Number(broker['log.retention.minutes'] ?? 60 * Number(broker['log.retention.hours'] ?? 168)) *
      60_000
  const policy = String(topic['cleanup.policy'] ?? broker['log.cleanup.policy'] ?? 'delete')
  const limit = (value: number | string) => (Number(value) < 0 ? Infinity : Number(value))
  const retention = (value: number | string) =>
    policy.includes('delete') ? limit(value) : Infinity
  const isOn = (name: string) => String(topic[name]).trim().toLowerCase() === 'true'
  return {
    isTiered: isOn('remote.storage.enable'),
    // Without it, brokers refuse to turn tiering off.
    mayDropTier: isOn('remote.log.delete.on.disable'),
    isCompacted: policy.includes('compact'),
    'retention.ms': retention(topic['retention.ms'] ?? brokerMs),
    'retention.bytes': retention(topic['retention.bytes'] ?? broker['log.retention.bytes'] ?? -1),
    'message.ttl.ms': limit(topic['message.ttl.ms'] ?? -1),
  }
}

export interface ConfigState {
  readonly topic: Configs
  readonly broker: Configs
}

/** What becomes stricter; null if nothing does. */
export function recordLoss(before: ConfigState, after: ConfigState): string | null {
  const [from, to] = [limitsOf(before.topic, before.broker), limitsOf(after.topic, after.broker)]
  const shown = (value: number) => (value === Infinity ? 'no limit' : value)
  const stricter = (['retention.ms', 'retention.bytes', 'message.ttl.ms'] as const)
    .filter((name) => to[name] < from[name])
    .map((name) => `${name} falls from ${shown(from[name])} to ${to[name]}`)
  if (to.isCompacted && !from.isCompacted) stricter.push('only the last record of a key is kept')
  if (from.isTiered && !to.isTiered && to.mayDropTier) {
    stricter.push('records that only the bucket has are deleted')
  }
  return stricter.length === 0 ? null : stricter.join(', ')
}
