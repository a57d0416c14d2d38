// The labels and annotations that running pods follow without a restart. Pure. Other annotations of
// a pool's template replace its pods, as in a Deployment: injectors of sidecars read theirs only
// when a pod is created, and charts put checksums there to cause a restart.

import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { NodePool } from './names.ts'
import { asObject, isRecord } from './template.ts'
import type { MetadataTemplate } from './template-metadata.ts'

/** Read from running pods by autoscalers, the descheduler, Prometheus and Velero. */
const liveKey =
  /^([\w.-]+\.)?(karpenter\.sh|(cluster-autoscaler|descheduler\.alpha)\.kubernetes\.io|prometheus\.io|velero\.io)\//

type Part = Readonly<Record<string, unknown>>

const partOf = (value: unknown): Part => (isRecord(value) ? value : {})
const only = <T>(values: Readonly<Record<string, T>>, isKept: (key: string) => boolean) =>
  Object.fromEntries(Object.entries(values).filter(([key]) => isKept(key)))

function metadataOf({ template }: NodePool) {
  const metadata = partOf(asObject(template?.pod)?.['metadata'])
  return { labels: partOf(metadata['labels']), annotations: partOf(metadata['annotations']) }
}

/** Those of the cluster's template that the pool does not set, and the pool's live annotations. */
export function liveMetadata({ spec }: KafkaCluster, pool: NodePool): MetadataTemplate {
  const own = metadataOf(pool)
  const { labels = {}, annotations = {} } = spec.template?.pod?.metadata ?? {}
  // Kubernetes refuses a value that is no string.
  const live = only(own.annotations, (key) => liveKey.test(key)) as Record<string, string>
  return {
    metadata: {
      labels: only(labels, (key) => !(key in own.labels)),
      annotations: { ...only(annotations, (key) => !(key in own.annotations)), ...live },
    },
  }
}

/** The pool's template as if it had never had a live annotation. */
export function restartingTemplate(pool: NodePool): Part | undefined {
  const template = asObject(pool.template?.pod)
  const { annotations } = metadataOf(pool)
  if (!Object.keys(annotations).some((key) => liveKey.test(key))) return template
  const rest = only(annotations, (key) => !liveKey.test(key))
  const metadata = replaced(partOf(template?.['metadata']), 'annotations', rest)
  const whole = replaced(partOf(template), 'metadata', metadata)
  return Object.keys(whole).length === 0 ? undefined : whole
}

/** Keeps the order of the keys, and leaves out an empty value. */
function replaced(part: Part, key: string, value: Part): Part {
  return Object.keys(value).length === 0
    ? only(part, (one) => one !== key)
    : { ...part, [key]: value }
}
