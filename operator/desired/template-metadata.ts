// Labels and annotations that a spec gives to the operator's objects. Pure. Claims, Secrets and
// pods list the keys that they got this way, so that these can be removed without touching those of
// other tools. For the other kinds, server-side apply does that.

import type { KubeObject, Metadata } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { merged } from './template.ts'

type LabelsAndAnnotations = Pick<Metadata, 'labels' | 'annotations'>

export interface MetadataTemplate {
  readonly metadata?: LabelsAndAnnotations
}

const listKeys = {
  labels: 'samsa.io/template-labels',
  annotations: 'samsa.io/template-annotations',
} as const

/** The template's labels and annotations, and the lists of their keys. */
function desiredOf({ metadata = {} }: MetadataTemplate = {}): Required<LabelsAndAnnotations> {
  const annotations = { ...metadata.annotations }
  for (const part of ['labels', 'annotations'] as const) {
    const keys = Object.keys(metadata[part] ?? {})
    if (keys.length > 0) annotations[listKeys[part]] = keys.sort().join()
  }
  return { labels: metadata.labels ?? {}, annotations }
}

/** For a new object. */
export function withTemplateMetadata(object: KubeObject, template?: MetadataTemplate): KubeObject {
  if (template === undefined) return object
  return merged(object, { metadata: desiredOf(template) }) as KubeObject
}

/** For an object that is applied in each pass. What the spec says of this one object wins. */
export function withKindMetadata({ spec }: KafkaCluster, object: KubeObject): KubeObject {
  const { service, route, networkPolicy, podDisruptionBudget, deployment } = spec.template ?? {}
  const byKind: Record<string, MetadataTemplate | undefined> = {
    Service: service,
    Ingress: route,
    TLSRoute: route,
    NetworkPolicy: networkPolicy,
    PodDisruptionBudget: podDisruptionBudget,
    Deployment: deployment,
  }
  return merged(byKind[object.kind] ?? {}, object) as KubeObject
}

/** The merge patch that makes an object follow the template; null if it does. */
export function metadataPatch(present: Metadata, template?: MetadataTemplate): object | null {
  const desired = desiredOf(template)
  const listed = (key: string) => present.annotations?.[key]?.split(',') ?? []
  const changes = (part: keyof LabelsAndAnnotations, former: readonly string[]) => {
    const [is, shall] = [entriesOf(present[part]), entriesOf(desired[part])]
    const keys = [...former, ...shall.keys()].filter((key) => is.get(key) !== shall.get(key))
    return keys.map((key) => [key, shall.get(key) ?? null] as const)
  }
  const labels = changes('labels', listed(listKeys.labels))
  const lists = Object.values(listKeys)
  const annotations = changes('annotations', [...listed(listKeys.annotations), ...lists])
  if (labels.length + annotations.length === 0) return null
  return {
    metadata: { labels: Object.fromEntries(labels), annotations: Object.fromEntries(annotations) },
  }
}

const entriesOf = (values: LabelsAndAnnotations['labels'] = {}) => new Map(Object.entries(values))
