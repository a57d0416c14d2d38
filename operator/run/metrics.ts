// The operator's metrics: passes and their duration, resources and their state, queues, and whether
// this replica is the leader.

import {
  Counter,
  gaugesIn,
  Histogram,
  type MetricsRegistry,
  Registry,
  type Sample,
} from '@samsa/broker/runtime/prometheus'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaMirror } from '../resources/kafka-mirror.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'
import { PreemptedError } from '../watch/work-queue.ts'
import type { Declared } from './definition-index.ts'

export interface MetricsSources {
  readonly clusters: () => Iterable<KafkaCluster>
  readonly topics: () => Iterable<KafkaTopic>
  readonly users: () => Iterable<KafkaUser>
  readonly mirrors: () => Iterable<KafkaMirror>
  readonly definitions: () => Iterable<Declared>
  readonly isLeader: () => boolean
  readonly depths: () => ReadonlyMap<string, { readonly queued: number; readonly running: number }>
}

export class OperatorMetrics {
  readonly registry = new Registry()
  readonly #passes = new Counter({
    name: 'samsa_operator_reconciliations_total',
    help: 'Passes over a resource, by how they ended.',
    labelNames: ['kind', 'result'],
    registers: [this.registry],
  })
  readonly #seconds = new Histogram({
    name: 'samsa_operator_reconciliation_duration_seconds',
    help: 'How long a pass over a resource takes.',
    labelNames: ['kind'],
    buckets: [0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 120],
    registers: [this.registry],
  })
  readonly #watchTroubles = new Counter({
    name: 'samsa_operator_watch_troubles_total',
    help: 'Times that a list or a watch had to begin anew.',
    labelNames: ['kind'],
    registers: [this.registry],
  })

  constructor(sources: MetricsSources) {
    registerGauges(this.registry, sources)
  }

  async timed<T>(kind: string, pass: () => Promise<T>): Promise<T> {
    const startMs = performance.now()
    const count = (result: string) => {
      this.#passes.inc({ kind, result })
      this.#seconds.observe({ kind }, (performance.now() - startMs) / 1000)
    }
    try {
      const value = await pass()
      count('successful')
      return value
    } catch (error) {
      count(error instanceof PreemptedError ? 'preempted' : 'failed')
      throw error
    }
  }

  watchErrors(kind: string): void {
    this.#watchTroubles.inc({ kind })
  }
}

function registerGauges(registry: MetricsRegistry, sources: MetricsSources): void {
  const { clusters, topics, users, mirrors, definitions, isLeader, depths } = sources
  const resources = function* () {
    for (const resource of clusters()) yield ['KafkaCluster', resource] as const
    for (const resource of topics()) yield ['KafkaTopic', resource] as const
    for (const resource of users()) yield ['KafkaUser', resource] as const
    for (const resource of mirrors()) yield ['KafkaMirror', resource] as const
    for (const { row, resource } of definitions()) yield [row.kind.kind, resource] as const
  }
  const gauge = (name: string, help: string, labels: string[], read: () => Iterable<Sample>) =>
    gaugesIn(registry)(`samsa_operator_${name}`, help, labels, read)
  const ofResources = (name: string, help: string, test: (resource: Resource) => boolean) =>
    gauge(name, help, ['kind', 'namespace'], () =>
      resources().map(([kind, one]) => [kind, one.metadata.namespace, Number(test(one))]),
    )
  const ofClusters = (name: string, help: string, test: (cluster: KafkaCluster) => boolean) =>
    gauge(name, help, ['namespace', 'name'], () =>
      [...clusters()].map((one) => [one.metadata.namespace, one.metadata.name, Number(test(one))]),
    )
  gauge('leader', '1 while this replica acts.', [], () => [[Number(isLeader())]])
  ofResources('resources', 'Resources that the operator looks after.', () => true)
  ofResources('resources_ready', 'Those of them that are as their spec says.', isReady)
  ofClusters('cluster_ready', '1 while a KafkaCluster is Ready.', isReady)
  ofClusters(
    'cluster_paused',
    '1 while a KafkaCluster is left alone.',
    ({ spec }) => spec.paused ?? false,
  )
  ofClusters(
    'cluster_hibernated',
    '1 while a KafkaCluster is to have no pods.',
    ({ spec }) => spec.hibernated ?? false,
  )
  gauge('queue', 'Resources that wait for a pass, and those in one.', ['kind', 'state'], () =>
    [...depths()].flatMap(([kind, { queued, running }]): Sample[] => [
      [kind, 'queued', queued],
      [kind, 'running', running],
    ]),
  )
}

type Resource = KafkaCluster | KafkaTopic | KafkaUser | KafkaMirror | Declared['resource']

function isReady({ status }: Resource): boolean {
  return status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') ?? false
}
