// Checks that the replicas of a partition are on different machines, and not all in one rack.

import type { PartitionState } from '@samsa/kafka-client/topics/partitions'
import { nodeOf } from '@samsa/proto/node-brokers'
import { valueOr } from '../snapshot.ts'
import {
  brokerGaps,
  type Check,
  countedAs,
  listed,
  notChecked,
  type Risk,
  settledPartitions,
  topicsOf,
} from './check.ts'

const rebalance = 'samsa partition rebalance --execute'

export const checkPlacement: Check = (snapshot) => {
  const { partitions, state, brokers, isSamsa, hiddenTopics } = snapshot
  if (partitions.kind === 'unknown') return notChecked(partitions)
  const nodes = new Map(state.brokers.map((broker) => [broker.id, nodeOf(broker)]))
  // Two brokers of a node both have a replica only while it moves from one to the other.
  const onePerNode = (ids: readonly number[]) => [
    ...new Map(ids.map((id) => [nodes.get(id) ?? id, id])).values(),
  ]
  const replicated = settledPartitions(snapshot)
    .map((one) => ({ ...one, replicas: onePerNode(one.replicas) }))
    .filter(({ replicas }) => replicas.length > 1)
  if (replicated.length === 0) return { risks: [], gaps: [hiddenTopics] }
  const machines = new Map(brokers.map((one) => [one.id, valueOr(one.settings, null)?.machine]))
  const hosts = new Map(state.brokers.map(({ id, host }) => [id, machines.get(id) ? null : host]))
  const racks = new Map(state.brokers.map(({ id, rack }) => [id, rack]))
  const onMachine = replicated.filter((one) => sharesPlace(one, machines))
  const onHost = replicated.filter((one) => sharesPlace(one, hosts))
  const hasRacks = placesOf([...racks.keys()], racks).size > 1
  const inRack = replicated.filter(
    ({ replicas }) =>
      hasRacks && replicas.every((id) => racks.get(id)) && placesOf(replicas, racks).size === 1,
  )
  const machineCount = placesOf([...machines.keys()], machines).size
  const isAvoidable = onMachine.some((one) => placesOf(one.replicas, machines).size < machineCount)
  const about = (found: readonly PartitionState[], what: string) => ({
    severity: 'warning' as const,
    summary: `${countedAs(found.length, 'partition', 'has', 'have')} ${what}`,
    subjects: topicsOf(found),
  })
  const risks: Risk[] = [
    {
      id: 'shared-machine',
      ...about(onMachine, 'several replicas on one machine, which fail together.'),
      fix: isAvoidable ? 'Move the replicas apart.' : 'Run the brokers on more machines.',
      command: isAvoidable ? rebalance : null,
    },
    {
      id: 'shared-host',
      ...about(
        onHost,
        'several replicas on brokers with one host name, so probably on one machine.',
      ),
      fix:
        'Run the brokers on separate machines.' +
        (isSamsa ? ' If they only share a proxy, set samsa.machine on each of them.' : ''),
    },
    {
      id: 'single-rack',
      ...about(inRack, 'all replicas in one rack, although the cluster has several.'),
      fix: 'Spread the replicas over the racks.',
      command: rebalance,
    },
  ]
  if (!isSamsa) return { risks, gaps: [hiddenTopics, 'only Samsa reports the machines of brokers'] }
  const unset = brokers.filter(({ settings }) => valueOr(settings, null)?.machine === null)
  const unsetGap = `samsa.machine is not set on these brokers: ${listed(unset.map(({ id }) => id))}`
  const gaps = brokerGaps(brokers, ({ settings }) => settings)
  return { risks, gaps: [hiddenTopics, ...gaps, unset.length > 0 ? unsetGap : null] }
}

/** By broker: its machine, host or rack, where that is known. */
type Places = ReadonlyMap<number, string | null | undefined>

function placesOf(brokers: readonly number[], places: Places): Set<string> {
  return new Set(brokers.flatMap((id) => places.get(id) ?? []))
}

function sharesPlace({ replicas }: PartitionState, places: Places): boolean {
  return placesOf(replicas, places).size < replicas.filter((id) => places.get(id)).length
}
