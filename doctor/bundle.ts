// Collects what a bug report needs, as one JSON text. It must never contain records, users,
// credentials, or the metadata of committed offsets, in which clients may keep anything.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { listGroups } from '@samsa/kafka-client/groups/groups'
import { configResourcesMax } from '@samsa/kafka-client/limits'
import { describeConfigs, resourceTypes } from '@samsa/kafka-client/topics/configs'
import { version } from '@samsa/kafka-client/version'
import { attempt } from './attempt.ts'
import { redactConfig, redactedJson } from './redact.ts'
import { type ScrapeOptions, scrape } from './scrape.ts'
import { type Part, type Snapshot, unknown, valueOr } from './snapshot.ts'
import type { Diagnosis } from './types.ts'

export interface ExtrasOptions extends Omit<ScrapeOptions, 'signal'> {
  readonly timeoutMs: number
}

export type Extras = Awaited<ReturnType<typeof collectExtras>>

/** What no check needs. Call it before `collectSnapshot`, whose last requests may block others. */
export async function collectExtras(cluster: Cluster, { timeoutMs, ...access }: ExtrasOptions) {
  await cluster.retrying(() => cluster.refresh([]))
  const responses = cluster.brokers.map(async ({ id, host }) => {
    const resource = { type: 'broker', name: String(id) } as const
    const configs = await attempt(timeoutMs, () => describeConfigs(cluster, resource, null))
    const signal = AbortSignal.any([cluster.signal, AbortSignal.timeout(timeoutMs)])
    const metrics =
      configs.kind === 'known'
        ? await attempt(timeoutMs, () => scrape(host, configs.value, { ...access, signal }))
        : configs
    return [id, { configs, metrics }] as const
  })
  const brokers = new Map(await Promise.all(responses))
  const silent = [...brokers]
    .filter(([, { configs }]) => configs.kind === 'unknown' && configs.cause === 'no-answer')
    .map(([id]) => id)
  const [topicConfigs, groups] = await Promise.all([
    attempt(timeoutMs, () => overridesOfTopics(cluster)),
    attempt(timeoutMs, () => listGroups(cluster, new Set(silent))),
  ])
  return { brokers, topicConfigs, groups }
}

/** The protocol's code for a config that is set on the topic itself. */
const topicSource = 1

/** Lacks the topics whose configs the user may not read. */
async function overridesOfTopics(cluster: Cluster) {
  const topics = await cluster.listTopics()
  const overrides = new Map<string, Record<string, string | null>>()
  for (let from = 0; from < topics.length; from += configResourcesMax) {
    const resources = topics.slice(from, from + configResourcesMax).map(({ name }) => ({
      resourceType: resourceTypes.topic,
      resourceName: name,
      configurationKeys: null,
    }))
    const body = { resources, includeSynonyms: false, includeDocumentation: false }
    const { response } = await cluster.retrying(() => cluster.toAny('describeConfigs', body))
    for (const { resourceName, errorCode, configs } of response.results) {
      if (errorCode !== 0) continue
      const own = configs.filter(({ configSource }) => configSource === topicSource)
      overrides.set(resourceName, Object.fromEntries(own.map((c) => [c.name, redactConfig(c)])))
    }
  }
  return overrides
}

/** `missing` names the parts that could not be collected; each of them is null in the bundle. */
export function bundleOf(
  diagnosis: Diagnosis,
  snapshot: Snapshot,
  extras: Extras,
): { text: string; missing: readonly string[] } {
  const missing: string[] = []
  const take = <T>(what: string, part: Part<T>): T | null => {
    if (part.kind === 'unknown') missing.push(`${what}: ${part.reason}`)
    return valueOr(part, null)
  }
  const nodes = snapshot.brokers.map(({ id, description, features, disks }) => {
    const down = unknown('no-answer', 'it is down')
    const { configs = down, metrics = down } = extras.brokers.get(id) ?? {}
    return {
      ...snapshot.state.brokers.find((one) => one.id === id),
      ...take(`release of broker ${id}`, description),
      supportedFeatures: take(`features of broker ${id}`, features),
      disks: take(`disks of broker ${id}`, disks),
      configs:
        take(`configs of broker ${id}`, configs)
          ?.filter(({ isDefault }) => !isDefault)
          .map((one) => ({ name: one.name, value: redactConfig(one), source: one.source })) ?? null,
      metrics: take(`metrics of broker ${id}`, metrics),
    }
  })
  const configs = take('configs of topics', extras.topicConfigs)
  const partitions = take('topics', snapshot.partitions)
  const lags = new Map(take('lag of groups', snapshot.groups)?.groups.map((g) => [g.groupId, g]))
  const bundle = {
    format: 1,
    writtenBy: `samsa ${version()}`,
    ...diagnosis,
    // ACLs tell who may do what, so only their number is included.
    findings: diagnosis.findings.map((one) =>
      one.check === 'acls' ? { ...one, subjects: [] } : one,
    ),
    features: snapshot.state.features,
    quorum: take('quorum', snapshot.quorum),
    nodes,
    topics:
      partitions &&
      [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, own]) => ({
        name,
        configs: configs?.get(name) ?? null,
        partitions: own.map(({ index, leader, leaderEpoch, replicas, isr, elr, offline }) => {
          return { index, leader, leaderEpoch, replicas, isr, elr, offline }
        }),
      })),
    reassignments: take('reassignments', snapshot.reassignments),
    groups:
      take('groups', extras.groups)?.map((group) => ({
        ...group,
        committedLagRecords: lags.get(group.groupId)?.lagRecords ?? null,
      })) ?? null,
    openTransactions: take('transactions', snapshot.transactions)?.open ?? null,
    ...(snapshot.isSamsa && {
      backup: take('backup', snapshot.backup),
      mirrors: take('mirrors', snapshot.mirrors),
      mqttRules: take('MQTT rules', snapshot.rules),
    }),
  }
  if (snapshot.hiddenTopics !== null) missing.push(snapshot.hiddenTopics)
  return { text: redactedJson({ ...bundle, missing }), missing }
}
