// The node pools of a Kafka: its KafkaNodePools, or else its own replicas, and controllers in place
// of ZooKeeper. Also tells which of our brokers follows which of Strimzi's.

import { brokersPerNodeMax } from '@samsa/proto/node-brokers'
import { quantityMillis } from '../observe/volumes.ts'
import { nodePools } from '../resources/node-pools.ts'
import { compact, type Fields, isPlainObject, type PlainObject } from './fields.ts'
import { labelsOf, leaveAnnotations, templateOf } from './metadata.ts'
import { podTemplateOf } from './pod-template.ts'
import type { Source, Sources } from './sources.ts'

export interface Broker {
  readonly id: number
  readonly formerId: number
  readonly formerPod: string
}

interface Pool {
  readonly name: string
  readonly roles: readonly string[]
  readonly spec: Fields
  /** Has the resources and templates that the pool lacks. */
  readonly shared: Fields
  /** From its status; empty in a file that people wrote. */
  readonly nodeIds: readonly number[]
  readonly labels?: PlainObject
}

const replicasMax = nodePools.items.fields.replicas.required.maximum
const ephemeralSize = '10Gi'

export function poolsOf(
  kafka: Source,
  sources: Sources,
): { pools: PlainObject[]; brokers: Broker[] } {
  const { suffix, zones } = sources.choices
  const pools = findPools(kafka, sources)
  const rack = rackOf(kafka.spec.part('kafka'), zones)
  const converted = pools.map(({ name, roles, spec, shared, labels }) => {
    if (suffix === `-${name}`) {
      spec.report(
        'error',
        '',
        "the new volume claims would have this pool's names: change --suffix",
      )
    }
    const template = (key: string) =>
      (spec.part('template').has(key) ? spec : shared).part('template').part(key)
    const renaming = { from: kafka.name, to: kafka.name + suffix }
    // Strimzi's pods inherit these, and affinities and network policies may select by them.
    const inherited = { ...labelsOf(kafka), ...labels }
    const resources = (spec.has('resources') ? spec : shared).part('resources')
    if (roles.includes('broker')) suggestBrokersPerPod(resources)
    return compact({
      name,
      roles,
      replicas: spec.take('replicas'),
      volumes: volumesOf(spec.part('storage')),
      resources: compact(resources.copy('requests', 'limits')),
      ...rack,
      template: compact({
        pod: podTemplateOf(template('pod'), template('kafkaContainer'), renaming, inherited),
        service: roles.includes('broker') ? templateOf(template('perPodService')) : undefined,
        persistentVolumeClaim: templateOf(template('persistentVolumeClaim')),
      }),
    })
  })
  return { pools: converted.filter((one) => one !== undefined), brokers: brokersOf(kafka, pools) }
}

/** Only a note: a Samsa broker needs much less processor time for the same load. */
function suggestBrokersPerPod(resources: Fields): void {
  const requests = resources.take('requests')
  const cpu = isPlainObject(requests) ? requests['cpu'] : undefined
  const text = typeof cpu === 'string' || typeof cpu === 'number' ? String(cpu) : '0'
  const cores = Math.floor(quantityMillis(text) / 1_000)
  // One core is left for the kernel and the threads that write.
  const count = Math.min(cores - 1, brokersPerNodeMax)
  if (count > 1) {
    resources.report(
      'note',
      'requests',
      `a broker uses one core: to use all, set brokersPerPod: ${count}`,
    )
  }
}

/** In the order of their node ids, which Strimzi and we give out from 0 on. */
function findPools(kafka: Source, sources: Sources): Pool[] {
  const shared = kafka.spec.part('kafka')
  const pools: Pool[] = sources
    .ofKind('KafkaNodePool')
    .filter((pool) => sources.kafkaOf(pool) === kafka)
    .map((pool) => {
      const { name, spec, root } = pool
      const ids = root.part('status').list('nodeIds')
      const nodeIds = ids.filter((id) => typeof id === 'number').toSorted((a, b) => a - b)
      leaveAnnotations(pool, 'a pool has no annotations')
      return { name, roles: spec.texts('roles'), spec, shared, nodeIds, labels: labelsOf(pool) }
    })
    .toSorted((a, b) => (a.nodeIds[0] ?? 0) - (b.nodeIds[0] ?? 0) || (a.name < b.name ? -1 : 1))
  const annotations = kafka.root.part('metadata').part('annotations')
  const usesPools = annotations.text('strimzi.io/node-pools') === 'enabled'
  if (pools.length > 0) {
    for (const key of ['replicas', 'storage']) shared.leave(key, 'the node pools decide')
  } else if (shared.has('replicas') && !usesPools) {
    pools.push({ name: 'kafka', roles: ['broker'], spec: shared, shared, nodeIds: [] })
  } else kafka.root.report('error', '', 'has no KafkaNodePool in the input: add its pools')
  if (kafka.spec.has('zookeeper') && !pools.some(({ roles }) => roles.includes('controller'))) {
    const spec = kafka.spec.part('zookeeper')
    spec.report('note', '', 'becomes the pool controllers')
    pools.push({ name: 'controllers', roles: ['controller'], spec, shared: spec, nodeIds: [] })
  }
  return pools
}

function brokersOf(kafka: Source, pools: readonly Pool[]): Broker[] {
  let nextId = 0
  return pools.slice(0, nodePools.maxItems).flatMap(({ name, roles, spec, nodeIds }) => {
    const length = Math.min(Number(spec.text('replicas')), replicasMax)
    const nodes = Array.from({ length }, (_, index) => {
      const id = nextId++
      const formerId = nodeIds[index] ?? id
      return { id, formerId, formerPod: `${kafka.name}-${name}-${formerId}` }
    })
    if (nodes.some(({ id, formerId }) => id !== formerId)) {
      const ids = nodes.map(({ id }) => id).join(', ')
      spec.report('note', '', `its nodes get the ids ${ids}, also in host names with {nodeId}`)
    }
    return roles.includes('broker') ? nodes : []
  })
}

function rackOf(kafka: Fields, zones: readonly string[]): PlainObject {
  const rack = kafka.part('rack')
  if (kafka.has('rack') && zones.length === 0) {
    rack.report('less safe', '', 'replicas are spread only over zones that are named: add --zones')
  }
  rack.take('type')
  return { ...rack.copy('topologyKey'), zones }
}

/** Our first volume has the metadata log. */
function volumesOf(storage: Fields): unknown[] {
  const volumes = storage.text('type') === 'jbod' ? storage.parts('volumes') : [storage]
  const ranked = volumes.map((volume) => ({
    rank: volume.text('kraftMetadata') === 'shared' ? -1 : Number(volume.text('id') ?? 0),
    volume: volumeOf(volume),
  }))
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ volume }) => volume)
}

function volumeOf(volume: Fields): PlainObject | undefined {
  const id = volume.take('id') ?? 0
  if (volume.text('type') === 'ephemeral') {
    volume.report('note', 'type', 'becomes a persistent volume: check its size')
    return { id, size: volume.text('sizeLimit') ?? ephemeralSize }
  }
  if (volume.take('deleteClaim') === true) {
    const text = "ours are kept unless deletionPolicy is Delete; Strimzi's are deleted with it"
    volume.leave('deleteClaim', text)
  }
  return compact({ id, size: volume.text('size'), class: volume.text('class') })
}
