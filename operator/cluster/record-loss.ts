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
  const drops = String(topic['queue.overflow']).trim() === 'drop-head'
  const length = (name: string) => (drops ? limit(topic[name] ?? -1) : Infinity)
  const groups = String(topic['queue.groups'] ?? '').split(',')
  return {
    groups: groups.map((group) => group.trim()).filter((group) => group !== ''),
    isTiered: isOn('remote.storage.enable'),
    // Without it, brokers refuse to turn tiering off.
    mayDropTier: isOn('remote.log.delete.on.disable'),
    isCompacted: policy.includes('compact'),
    'retention.ms': retention(topic['retention.ms'] ?? brokerMs),
    'retention.bytes': retention(topic['retention.bytes'] ?? broker['log.retention.bytes'] ?? -1),
    'message.ttl.ms': limit(topic['message.ttl.ms'] ?? -1),
    'queue.length.max': length('queue.length.max'),
    'queue.length.max.bytes': length('queue.length.max.bytes'),
  }
}

const limitNames = [
  'retention.ms',
  'retention.bytes',
  'message.ttl.ms',
  'queue.length.max',
  'queue.length.max.bytes',
] as const

export interface ConfigState {
  readonly topic: Configs
  readonly broker: Configs
}

/** What becomes stricter; null if nothing does. */
export function recordLoss(before: ConfigState, after: ConfigState): string | null {
  const [from, to] = [limitsOf(before.topic, before.broker), limitsOf(after.topic, after.broker)]
  const shown = (value: number) => (value === Infinity ? 'no limit' : value)
  const stricter = limitNames
    .filter((name) => to[name] < from[name])
    .map((name) => `${name} falls from ${shown(from[name])} to ${to[name]}`)
  for (const group of from.groups) {
    if (!to.groups.includes(group)) stricter.push(`retention no longer waits for group ${group}`)
  }
  if (to.isCompacted && !from.isCompacted) stricter.push('only the last record of a key is kept')
  if (from.isTiered && !to.isTiered && to.mayDropTier) {
    stricter.push('records that only the bucket has are deleted')
  }
  return stricter.length === 0 ? null : stricter.join(', ')
}
