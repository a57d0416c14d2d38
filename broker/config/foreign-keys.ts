// Keys that people have in their files although Kafka 4 does not know them: those of older
// versions, of vendors and of plug-ins. They are known here to tell them from typing errors.

import { ConfigError } from './value.ts'

/** An entry that ends with a dot is a prefix. */
const foreignKeys: Readonly<Record<string, readonly string[]>> = {
  'Kafka 4 no longer has it': [
    'zookeeper.',
    'password.encoder.',
    'control.plane.',
    'inter.broker.protocol.version',
    'log.message.format.version',
    'log.message.downconversion.enable',
    'log.message.timestamp.difference.max.ms',
    'broker.id.generation.enable',
    'reserved.broker.max.id',
    'offsets.commit.required.acks',
    'leader.imbalance.per.broker.percentage',
    'delegation.token.master.key',
    'controlled.shutdown.max.retries',
    'controlled.shutdown.retry.backoff.ms',
    'auto.include.jmx.reporter',
    'advertised.host.name',
    'advertised.port',
    'port',
  ],
  'it belongs to Confluent Platform': ['confluent.', 'kafka.rest.'],
  'it belongs to a plug-in of Kafka': [
    'rsm.config.',
    'rlmm.config.',
    'metrics.jmx.',
    'metrics.context.',
    'cruise.control.',
    'prometheus.metrics.reporter.',
    'client.quota.callback.static.',
    'strimzi.',
  ],
  'it is a config of clients': ['max.request.size', 'max.partition.fetch.bytes'],
}

const auditFix = 'set samsa.audit.events instead'

/** Those that protect something, with what to do instead. */
const unsafeKeys: ReadonlyMap<string, string> = new Map([
  ['host.name', 'write the address in listeners instead'],
  ['zookeeper.metadata.migration.enable', 'nothing is read from ZooKeeper; remove it'],
  ['confluent.tier.enable', 'all records stay on the local disks; make room, and remove it'],
  ['confluent.log.placement.constraints', 'set broker.rack instead'],
  ['confluent.authorizer.access.rule.providers', 'give the rights as ACLs, and remove it'],
  ['confluent.security.event.logger.enable', auditFix],
  ['confluent.security.event.router.config', auditFix],
])

/** Why the key is passed over; undefined for others. Throws a ConfigError if that is not safe. */
export function foreignReason(name: string, text: string): string | undefined {
  const fix = unsafeKeys.get(name)
  if (fix !== undefined) {
    if (/^(false)?$/i.test(text.trim())) return 'it is turned off'
    throw new ConfigError(
      `${name} cannot be followed here, and to run without it is not safe: ${fix}`,
    )
  }
  const matches = (key: string) => (key.endsWith('.') ? name.startsWith(key) : name === key)
  return Object.entries(foreignKeys).find(([, keys]) => keys.some(matches))?.[0]
}
