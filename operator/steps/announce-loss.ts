// Announces a change of spec.config after which topics keep fewer records.

import { parseProperties } from '@samsa/broker/config/properties'
import { recordLoss } from '../cluster/record-loss.ts'
import { configTexts } from '../config-texts.ts'
import { podName } from '../desired/names.ts'
import { deletingRecords } from '../kube/event-recorder.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import { decoded } from '../pki/authority.ts'
import { isDynamicConfig } from './node-config.ts'
import type { Pass } from './step.ts'

/** Call before the dynamic defaults, which are `present` now, are changed. */
export function announceDynamicLoss(
  pass: Pass,
  present: Readonly<Record<string, string>>,
): Promise<void> {
  const fixed = specConfigs(pass).filter(([name]) => !isDynamicConfig(name))
  return announce(pass, { ...Object.fromEntries(fixed), ...present })
}

/** For configs that take a restart. Call before the files of the nodes are written. */
export async function announceFixedLoss(pass: Pass): Promise<void> {
  const { cluster, nodes, clusterId, client, signal } = pass
  const { name, namespace, generation } = cluster.metadata
  const seen = cluster.status?.conditions?.find(({ type }) => type === 'PodsReady')
  const [node] = nodes
  if (node === undefined || clusterId === null || seen?.observedGeneration === generation) return
  const secret = await client.get<Secret>(kinds.secret, namespace, podName(name, node), signal)
  const text = decoded(secret?.data)['server.properties']
  if (text === undefined) return
  const fixed = parseProperties(text)
    .filter(({ key }) => !isDynamicConfig(key))
    .map(({ key, value }) => [key, value] as const)
  const dynamic = specConfigs(pass).filter(([key]) => isDynamicConfig(key))
  await announce(pass, Object.fromEntries([...fixed, ...dynamic]))
}

const specConfigs = ({ cluster }: Pass) => Object.entries(configTexts(cluster.spec.config))

async function announce(
  { cluster, events }: Pass,
  before: Readonly<Record<string, number | string>>,
): Promise<void> {
  const after = configTexts(cluster.spec.config)
  const loss = recordLoss({ topic: {}, broker: before }, { topic: {}, broker: after })
  if (loss === null) return
  await events.record(cluster, deletingRecords(`topics without a setting of their own: ${loss}`))
}
