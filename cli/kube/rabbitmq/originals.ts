// The resources of RabbitMQ's operators that are to be converted. Owns findings and results.

import { MessagingError } from '@samsa/broker/features/rabbitmq/errors'
import type { Schema } from '@samsa/operator/resources/schema'
import { schemaProblems } from '@samsa/operator/resources/schema-problems'
import {
  compact,
  Fields,
  type Finding,
  isPlainObject,
  type PlainObject,
} from '@samsa/operator/strimzi/fields'
import { resourceOf } from '@samsa/operator/strimzi/metadata'
import type { Source } from '@samsa/operator/strimzi/sources'
import { DecodeError } from '@samsa/proto/wire/errors'
import {
  type ClusterRef,
  derivedName,
  isObjectName,
  qualifiedNameOf,
  textIn,
  titleOf,
} from '../resource-parts.ts'

export interface Choices {
  /** For the names of clusters and Secrets, with its hyphen; may be empty. */
  readonly suffix: string
  /** Without it, a KafkaCluster has the name of the RabbitmqCluster. */
  readonly cluster: ClusterRef | undefined
}

export interface Original extends Source {
  /** Its KafkaCluster. */
  readonly home: ClusterRef
}

const kinds = [
  'Vhost',
  'Queue',
  'Exchange',
  'Binding',
  'Policy',
  'OperatorPolicy',
  'User',
  'Permission',
  'TopicPermission',
]

const advice = new Map([
  ['RabbitmqCluster', 'write a KafkaCluster with a listener of protocol amqp, and authorization'],
  ['Shovel', 'Samsa has no shovels: run it in a RabbitMQ'],
  ['Federation', 'Samsa has no federation: a KafkaMirror copies topics of another cluster'],
  ['SchemaReplication', 'a KafkaMirror keeps a second cluster ready'],
  ['SuperStream', 'Samsa has no super streams: use a KafkaTopic with partitions'],
])

export const isFromRabbitMq = ({ apiVersion }: PlainObject) =>
  String(apiVersion).startsWith('rabbitmq.com/')

/** Two resources with the same key mean the same thing in one cluster. */
export function keyOf({ home }: Original, ...names: readonly string[]): string {
  return JSON.stringify([home.namespace, home.name, ...names])
}

export class Originals {
  readonly choices: Choices
  readonly resources: PlainObject[] = []
  readonly #findings: Finding[] = []
  readonly #all: Original[] = []
  readonly #secrets: readonly PlainObject[]
  readonly #owners = new Map<string, Original>()
  readonly #names = new Set<string>()
  #firstReference: string | undefined

  constructor(objects: readonly PlainObject[], choices: Choices) {
    this.choices = choices
    this.#secrets = objects.filter(({ kind }) => kind === 'Secret')
    for (const object of objects.filter(isFromRabbitMq)) this.#add(object)
  }

  #add(object: PlainObject): void {
    const kind = String(object['kind'])
    const { name = '', namespace } = qualifiedNameOf(object)
    const resource = titleOf(object)
    const root = new Fields(object, (finding) => this.#findings.push({ resource, ...finding }))
    root.take('kind')
    const instead = advice.get(kind)
    if (instead !== undefined) return root.leaveAll(instead)
    if (!kinds.includes(kind))
      return root.report('error', 'kind', `must be one of ${kinds.join(', ')}`)
    if (root.text('apiVersion') !== 'rabbitmq.com/v1beta1') {
      return root.report('error', 'apiVersion', 'must be rabbitmq.com/v1beta1')
    }
    if (root.part('metadata').has('deletionTimestamp')) return root.leaveAll('it is being deleted')
    if (!isObjectName(name)) return root.report('error', 'metadata.name', 'must be a valid name')
    const spec = root.part('spec')
    const home = this.#homeOf(spec.part('rabbitmqClusterReference'), namespace)
    if (home === undefined) return
    const original = { kind, name, namespace, cluster: home.name, home, root, spec }
    if (this.claim(original, JSON.stringify([resource]))) this.#all.push(original)
  }

  #homeOf(reference: Fields, own: string | undefined): ClusterRef | undefined {
    const [name, namespace = own] = [reference.text('name'), reference.text('namespace')]
    const secret = reference.part('connectionSecret').text('name')
    const { cluster, suffix } = this.choices
    if (cluster === undefined) {
      if (name) return { name: name + suffix, namespace }
      return reference.report('error', '', 'names no cluster: name the KafkaCluster by --cluster')
    }
    const provided = JSON.stringify([name, secret, namespace])
    this.#firstReference ??= provided
    if (provided === this.#firstReference)
      return { ...cluster, namespace: cluster.namespace ?? namespace }
    return reference.report(
      'error',
      '',
      'names a second cluster: with --cluster, convert one at a time',
    )
  }

  ofKind(kind: string): Original[] {
    return this.#all.filter((one) => one.kind === kind)
  }

  /** Decoded; null if the input lacks it. */
  secret({ namespace }: Original, name: string): ReadonlyMap<string, string> | null {
    const found = this.#secrets.find((one) => {
      const location = qualifiedNameOf(one)
      const namespaces = [location.namespace, namespace]
      return (
        location.name === name &&
        (location.namespace === namespace || namespaces.includes(undefined))
      )
    })
    if (found === undefined) return null
    const entries = (field: string, encoding: BufferEncoding) =>
      Object.entries(isPlainObject(found[field]) ? found[field] : {}).map(
        ([key, value]) => [key, Buffer.from(textIn(value) ?? '', encoding).toString()] as const,
      )
    return new Map([...entries('data', 'base64'), ...entries('stringData', 'utf8')])
  }

  /** False, with an error, if another original has the key. */
  claim(original: Original, key: string): boolean {
    const owner = this.#owners.get(key)
    if (owner === undefined) this.#owners.set(key, original)
    else
      original.root.report(
        'error',
        '',
        `declares the same as ${owner.kind} ${owner.name}: remove one`,
      )
    return owner === undefined
  }

  /** The original's name, unless a result of that kind has it. */
  freeName(original: Original, kind: string, desired = original.name): string {
    const isFree = !this.#names.has(JSON.stringify([kind, original.namespace, desired]))
    return isFree && isObjectName(desired) ? desired : derivedName(original.kind, original.name)
  }

  add(
    original: Original,
    as: { kind: string; spec: Schema },
    name: string,
    fields: PlainObject,
  ): void {
    const { home, namespace, root } = original
    const clusterRef = compact({
      name: home.name,
      namespace: home.namespace === namespace ? undefined : home.namespace,
    })
    const resource = resourceOf(original, as.kind, name, { clusterRef, ...fields })
    for (const problem of schemaProblems(as.spec, resource['spec'], 'spec')) {
      root.report('error', '', `in the result, ${problem}`)
    }
    this.#names.add(JSON.stringify([as.kind, namespace, name]))
    this.resources.push(resource)
  }

  /** Call it last: it adds the fields that were not read. */
  findings(): Finding[] {
    for (const { root } of this.#all) {
      root.part('metadata').ignore()
      root.part('status').ignore()
      root.reportUnread()
    }
    return this.#findings
  }
}

/** Runs a check of the brokers, and reports their refusal as an error. */
export function checked({ root }: Original, check: () => void): void {
  try {
    check()
  } catch (error) {
    if (!(error instanceof MessagingError || error instanceof DecodeError)) throw error
    root.report('error', '', `Samsa would refuse it: ${error.message.replace(/^\w+ - /, '')}`)
  }
}
