// Step: sets the spec's broker configs that need no restart as cluster-wide dynamic configs, and
// removes those that the spec no longer has. Reports what in the spec is invalid or has no effect.

import { minInsyncReplicasUnset } from '@samsa/controller/features'
import { formatRules, RuleError, rulesConfig } from '@samsa/proto/mqtt/rules'
import { AdminError } from '../cluster/admin.ts'
import { configTexts } from '../config-texts.ts'
import { balanceConfigs } from '../desired/balance.ts'
import { withoutEffect } from '../desired/without-effect.ts'
import { bad, type Finding, good } from '../status/conditions.ts'
import { announceDynamicLoss } from './announce-loss.ts'
import { ignoredRestore } from './backup.ts'
import { checkConfig, isDynamicConfig } from './node-config.ts'
import type { Pass, Step } from './step.ts'

const requeueAfterMs = 5_000
const minInsync = 'min.insync.replicas'

export const dynamicConfig: Step = {
  condition: 'ConfigApplied',
  async run(pass) {
    const { problem, ignored } = checkConfig(pass)
    if (problem !== null) return { finding: bad('InvalidConfig', problem), requeueAfterMs: null }
    const rules = mqttRules(pass)
    if (rules instanceof RuleError) {
      return {
        finding: bad('InvalidConfig', `spec.mqtt.rules: ${rules.message}`),
        requeueAfterMs: null,
      }
    }
    if (pass.live === null) {
      return { finding: bad('ClusterUnreachable', pass.adminProblem ?? ''), requeueAfterMs }
    }
    const desired = desiredDefaults(pass)
    if (rules !== '') desired[rulesConfig] = rules
    const present = await pass.admin.brokerDefaults(pass.signal)
    // The brokers refuse to remove it (KIP-966), so it is set to what it is without the config.
    if (minInsync in present) desired[minInsync] ??= String(minInsyncReplicasUnset)
    const changes: Record<string, string | null> = {}
    for (const [name, value] of Object.entries(desired)) {
      if (present[name] !== value) changes[name] = value
    }
    for (const name of Object.keys(present)) if (!(name in desired)) changes[name] = null
    if (Object.keys(changes).length > 0) {
      if (pass.live.partitions.length > 0) await announceDynamicLoss(pass, present)
      const refused = await applyAllowed(pass, changes)
      if (refused.length > 0) return { finding: bad('Refused', refused.join('; ')), requeueAfterMs }
    }
    const fields = [...withoutEffect(pass.cluster), ...ignoredRestore(pass), ...idleRules(pass)]
    const finding = await applied(pass, [...fields, ...ignored])
    return { finding, requeueAfterMs: null }
  },
}

/** All at once, because some depend on each other; else one by one. Returns the refusals. */
async function applyAllowed(
  { admin, cluster, events, signal }: Pass,
  changes: Readonly<Record<string, string | null>>,
): Promise<string[]> {
  const refusalOf = (some: typeof changes) =>
    admin.setBrokerDefaults(some, signal).then(
      () => null,
      (error: unknown) => {
        if (!(error instanceof AdminError) || error.code === 'UNREACHABLE') throw error
        return error.message
      },
    )
  const refused = new Map<string, string>()
  if ((await refusalOf(changes)) !== null) {
    for (const [name, value] of Object.entries(changes)) {
      const refusal = await refusalOf({ [name]: value })
      if (refusal !== null) refused.set(name, `${name}: ${refusal}`)
    }
  }
  const names = Object.keys(changes).filter((name) => !refused.has(name))
  if (names.length > 0) {
    const note = `changed without a restart: ${names.join(', ')}`
    await events.record(cluster, {
      type: 'Normal',
      reason: 'ConfigChanged',
      action: 'Configure',
      note,
    })
  }
  return [...refused.values()]
}

async function applied({ cluster, events }: Pass, ignored: readonly string[]): Promise<Finding> {
  if (ignored.length === 0) return good('ConfigApplied')
  const note = ignored.join('; ')
  if (cluster.status?.conditions?.some(({ message }) => message === note) !== true) {
    await events.record(cluster, { type: 'Warning', reason: 'NoEffect', action: 'Configure', note })
  }
  return good('NoEffect', note)
}

/** A rule creates no topic. Those of `spec.topics` are created later in the pass. */
function idleRules({ cluster: { spec }, live }: Pass): string[] {
  const desired = new Set(spec.mqtt?.rules?.map(({ topic }) => topic))
  if (desired.size === 0) return []
  for (const { topic } of live?.partitions ?? []) desired.delete(topic)
  for (const { name } of spec.topics ?? []) desired.delete(name)
  return [...desired].map(
    (topic) => `the MQTT rule for ${topic} has no effect: it needs that topic`,
  )
}

function mqttRules({ cluster }: Pass): string | RuleError {
  const rules = cluster.spec.mqtt?.rules ?? []
  try {
    return formatRules(rules.map((rule) => ({ ...rule, levels: rule.levels ?? [] })))
  } catch (error) {
    if (error instanceof RuleError) return error
    throw error
  }
}

function desiredDefaults({ cluster }: Pass): Record<string, string> {
  const configured = Object.entries({
    ...configTexts(cluster.spec.config),
    ...balanceConfigs(cluster),
  })
  return Object.fromEntries(configured.filter(([name]) => isDynamicConfig(name)))
}
