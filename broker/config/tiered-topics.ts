// Kafka's rules for the configs of a tiered topic (KIP-405, KIP-950), with its messages. The rule
// for turning tiering off is the controller's, which knows the configs before the change.

import { toNumber } from './layers.ts'
import { ConfigError, type ConfigValue } from './value.ts'

type ValueOf = (name: string) => ConfigValue

export interface TopicTiering {
  /** False with remote.log.copy.disable. */
  readonly copies: boolean
  /** -1: no limit. */
  readonly localRetentionMs: number
  readonly localRetentionBytes: number
}

const likeWhole = -2

function retentions(value: ValueOf, unit: 'ms' | 'bytes') {
  const whole = toNumber(value(`retention.${unit}`)) ?? -1
  const own = toNumber(value(`local.retention.${unit}`)) ?? likeWhole
  return { whole, local: own === likeWhole ? whole : own }
}

export function topicTiering(value: ValueOf): TopicTiering | null {
  if (value('remote.storage.enable') !== true) return null
  return {
    copies: value('remote.log.copy.disable') !== true,
    localRetentionMs: retentions(value, 'ms').local,
    localRetentionBytes: retentions(value, 'bytes').local,
  }
}

export function checkTiering(value: ValueOf, isAvailable: boolean): void {
  const tiering = topicTiering(value)
  if (tiering === null) return
  if (!isAvailable) {
    throw new ConfigError(
      'Tiered Storage functionality is disabled in the broker. ' +
        'Topic cannot be configured with remote log storage.',
    )
  }
  if ((value('cleanup.policy') as readonly string[]).includes('compact')) {
    throw new ConfigError(
      'Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy ' +
        'being an empty list. Compacted topics are backed up without it.',
    )
  }
  for (const unit of ['bytes', 'ms'] as const) {
    const { whole, local } = retentions(value, unit)
    const name = `retention.${unit}`
    if (whole >= 0 && (local < 0 || local > whole)) {
      throw new ConfigError(
        `Invalid value ${local} for configuration local.${name}: ` +
          `Value must not be more than ${name} property value: ${whole}`,
      )
    }
    if (tiering.copies || local === whole) continue
    throw new ConfigError(
      `When \`remote.log.copy.disable\` is set to true, the \`local.${name}\` and \`${name}\` ` +
        'must be set to the identical value because there will be no more logs copied to the ' +
        'remote storage.',
    )
  }
}
