// The objects that are to be converted, and how they refer to each other. Owns the findings.

import { Fields, type Finding, isPlainObject, type PlainObject } from './fields.ts'

export interface Source {
  readonly kind: string
  readonly name: string
  readonly namespace: string | undefined
  /** The name of the Kafka that it belongs to. */
  readonly cluster: string | undefined
  readonly root: Fields
  readonly spec: Fields
}

export interface Choices {
  /** For the names of clusters and Secrets, with its hyphen; may be empty. */
  readonly suffix: string
  readonly zones: readonly string[]
  readonly keepsSecrets: boolean
}

const kinds = ['Kafka', 'KafkaNodePool', 'KafkaTopic', 'KafkaUser']

export class Sources {
  readonly choices: Choices
  readonly #findings = new Map<string, Finding>()
  readonly #all: Source[] = []
  readonly #named = new Map<string, Source[]>()

  constructor(objects: readonly PlainObject[], choices: Choices) {
    this.choices = choices
    for (const object of objects) this.#add(object)
  }

  #add(object: PlainObject): void {
    const metadata = isPlainObject(object['metadata']) ? object['metadata'] : {}
    const [kind = '', name = '', namespace] = [
      object['kind'],
      metadata['name'],
      metadata['namespace'],
    ].map((value) => (typeof value === 'string' && value !== '' ? value : undefined))
    const resource = `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`
    const root = new Fields(object, (reported) => {
      // Pools share the Kafka's template, whose findings are told once.
      const finding = { resource, ...reported }
      this.#findings.set(JSON.stringify(finding), finding)
    })
    if (!isConverted(root)) return
    const duplicates = this.named(kind, name)
    if (name === '') return root.report('error', 'metadata.name', 'must be a string')
    if (duplicates.some((one) => one.namespace === namespace)) {
      return root.report('error', '', 'is in the input twice: remove one')
    }
    const cluster = root.part('metadata').part('labels').text('strimzi.io/cluster')
    if (cluster === undefined && kind !== 'Kafka' && kind !== 'Secret') {
      return root.report('error', 'metadata.labels', 'must name its Kafka in strimzi.io/cluster')
    }
    const source = { kind, name, namespace, cluster, root, spec: root.part('spec') }
    this.#all.push(source)
    this.#named.set(`${kind}/${name}`, [...duplicates, source])
  }

  ofKind(kind: string): Source[] {
    return this.#all.filter((one) => one.kind === kind)
  }

  named(kind: string, name: string): readonly Source[] {
    return this.#named.get(`${kind}/${name}`) ?? []
  }

  /** Files often name no namespace, unlike kubectl's output: then the name must be unique. */
  find(kind: string, name: string, namespace: string | undefined): Source | undefined {
    const all = this.named(kind, name)
    const only = all.length === 1 ? all[0] : undefined
    if (only !== undefined && (namespace === undefined || only.namespace === undefined)) return only
    return all.find((one) => one.namespace === namespace)
  }

  /** The Kafka of a pool, topic or user, if it is in the input. */
  kafkaOf({ kind, cluster = '', namespace }: Source): Source | undefined {
    const watches = (kafka: Source) =>
      namespace !== undefined &&
      kind !== 'KafkaNodePool' &&
      watchedNamespace(kafka, kind === 'KafkaUser' ? 'user' : 'topic') === namespace
    return this.named('Kafka', cluster).find(watches) ?? this.find('Kafka', cluster, namespace)
  }

  /** Call it last: it adds the fields that were not read. */
  findings(): Finding[] {
    for (const { kind, root } of this.#all) {
      if (kind === 'Secret') continue
      root.part('metadata').ignore()
      root.part('status').ignore()
      root.reportUnread()
    }
    return [...this.#findings.values()]
  }
}

function isConverted(root: Fields): boolean {
  const kind = root.text('kind') ?? ''
  const [group, version = ''] = (root.text('apiVersion') ?? '').split('/')
  if (kind === 'Secret' && group === 'v1') return true
  if (group !== 'kafka.strimzi.io' || !kinds.includes(kind)) {
    root.leaveAll(`only Strimzi's ${kinds.join(', ')} and RabbitMQ's topology are converted`)
  } else if (!['v1', 'v1beta2'].includes(version)) {
    root.report('error', 'apiVersion', 'must be v1 or v1beta2: export it with kubectl get -o yaml')
  } else if (root.part('metadata').has('deletionTimestamp')) root.leaveAll('it is being deleted')
  else return true
  return false
}

export function watchedNamespace({ spec }: Source, of: 'topic' | 'user'): string | undefined {
  return spec.part('entityOperator').part(`${of}Operator`).text('watchedNamespace')
}
