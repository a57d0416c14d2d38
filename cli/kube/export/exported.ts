// The resources that an export writes, beside those that exist. It never takes the name or the
// subject of an existing one, because applying the result would replace or contest that. Pure.

import { defaultVhost } from '@samsa/controller/topology/definitions'
import { group, version } from '@samsa/operator/resources/resource'
import type { Schema } from '@samsa/operator/resources/schema'
import { schemaProblems } from '@samsa/operator/resources/schema-problems'
import {
  compact,
  type Finding,
  isPlainObject,
  type PlainObject,
} from '@samsa/operator/strimzi/fields'
import { UsageError } from '../../errors.ts'
import {
  type ClusterRef,
  derivedName,
  isObjectName,
  qualifiedNameOf,
  textIn,
  titleOf,
} from '../resource-parts.ts'

/** What a resource is for. */
export interface Subject {
  readonly kind: string
  readonly name: string
  readonly vhost?: string
  readonly isOperatorPolicy?: boolean
}

/** The field of the spec with the subject's name, where that is not `name`. */
const nameFields = new Map([
  ['KafkaTopic', 'topicName'],
  ['KafkaUser', 'username'],
  ['KafkaSchema', 'subject'],
])

const partOf = (value: unknown): PlainObject => (isPlainObject(value) ? value : {})
export const listOf = (value: unknown): PlainObject[] =>
  Array.isArray(value) ? value.map(partOf) : []

function keyOf({ kind, name, vhost = defaultVhost, isOperatorPolicy = false }: Subject): string {
  return JSON.stringify([kind, name, vhost, isOperatorPolicy])
}

export class Exported {
  readonly resources: PlainObject[] = []
  readonly findings: Finding[] = []
  /** From the KafkaCluster's status, if the input has that. */
  readonly clusterId: string | undefined
  /** The groups whose configs a resource has. */
  readonly groups = new Set<string>()
  readonly #cluster: ClusterRef
  readonly #specs = new Map<string, PlainObject>()
  readonly #names = new Set<string>()

  constructor(objects: readonly PlainObject[], chosen: ClusterRef | undefined) {
    const ours = objects.filter(({ apiVersion }) => apiVersion === `${group}/${version}`)
    const cluster = clusterIn(ours, chosen)
    const { name = '', namespace = chosen?.namespace } = qualifiedNameOf(cluster)
    const { clusterId } = partOf(cluster['status'])
    this.#cluster = { name, namespace }
    this.clusterId = typeof clusterId === 'string' ? clusterId : undefined
    for (const topic of listOf(partOf(cluster['spec'])['topics'])) {
      this.#specs.set(keyOf({ kind: 'KafkaTopic', name: String(topic['name']) }), topic)
    }
    for (const object of ours) this.#know(object)
  }

  #know(object: PlainObject): void {
    const [kind, spec] = [String(object['kind']), partOf(object['spec'])]
    const { name, namespace } = qualifiedNameOf(object)
    const reference = partOf(spec['clusterRef'])
    if (mayBeSame(namespace, this.#cluster.namespace)) this.#names.add(`${kind}/${name}`)
    const isHere = mayBeSame(reference['namespace'] ?? namespace, this.#cluster.namespace)
    if (reference['name'] !== this.#cluster.name || !isHere) return
    const subject = {
      kind,
      name: textIn(spec[nameFields.get(kind) ?? 'name']) ?? name ?? '',
      vhost: textIn(spec['vhost']) ?? defaultVhost,
      isOperatorPolicy: spec['operatorPolicy'] === true,
    }
    this.#specs.set(keyOf(subject), spec)
    for (const one of listOf(spec['groups'])) this.groups.add(String(one['name']))
  }

  /** Of the resource that has the subject, among those that exist or are written. */
  specOf(subject: Subject): PlainObject | undefined {
    return this.#specs.get(keyOf(subject))
  }

  hasName(kind: string, name: string): boolean {
    return this.#names.has(`${kind}/${name}`)
  }

  /** Does nothing if a resource has the subject. */
  add(schema: Schema, subject: Subject, fields: PlainObject): void {
    if (this.specOf(subject) !== undefined) return
    const { kind, name, vhost = defaultVhost, isOperatorPolicy = false } = subject
    const parts = [
      ...(vhost === defaultVhost ? [] : [vhost]),
      ...(isOperatorPolicy ? ['operator'] : []),
      name,
    ]
    const isPlainName = parts.length === 1 && isObjectName(name) && !this.hasName(kind, name)
    let own = isPlainName ? name : derivedName(...parts)
    while (this.hasName(kind, own)) own = derivedName(own, this.#cluster.name)
    const spec = {
      clusterRef: { name: this.#cluster.name },
      ...compact({
        [nameFields.get(kind) ?? 'name']: isPlainName ? undefined : name,
        vhost: vhost === defaultVhost ? undefined : vhost,
        operatorPolicy: isOperatorPolicy || undefined,
        ...fields,
      }),
    }
    const [problem] = schemaProblems(schema, spec, 'spec')
    if (problem !== undefined) return this.leave(`${kind} ${parts.join(' ')}`, problem)
    const metadata = compact({ name: own, namespace: this.#cluster.namespace })
    this.resources.push({ apiVersion: `${group}/${version}`, kind, metadata, spec })
    this.#names.add(`${kind}/${own}`)
    this.#specs.set(keyOf(subject), spec)
  }

  leave(resource: string, text: string): void {
    this.findings.push({ level: 'left out', resource, field: '', text })
  }

  note(resource: string, text: string): void {
    this.findings.push({ level: 'note', resource, field: '', text })
  }
}

/** Files often name no namespace, unlike kubectl's output. */
function mayBeSame(one: unknown, other: unknown): boolean {
  return one === undefined || other === undefined || one === other
}

function clusterIn(objects: readonly PlainObject[], chosen: ClusterRef | undefined): PlainObject {
  const all = objects.filter((one) => one['kind'] === 'KafkaCluster' && qualifiedNameOf(one).name)
  const [only, other] = all.filter((one) => {
    const { name, namespace } = qualifiedNameOf(one)
    return chosen === undefined || (name === chosen.name && mayBeSame(namespace, chosen.namespace))
  })
  if (only !== undefined && other === undefined) return only
  throw new UsageError(
    all.length === 0
      ? 'the input has no KafkaCluster: pipe in kubectl get samsa -A -o yaml'
      : `name one of these by --cluster: ${all.map(titleOf).join(', ')}`,
  )
}
