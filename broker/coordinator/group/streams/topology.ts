// The topology of a streams group, as sent by its first member and stored: inputs and outputs of
// each subtopology. Later members must have the same one, or one with an older epoch. Immutable.

import { streamsGroupTopologyValue } from '@samsa/proto/kafka/streams-group-records'
import { encodeVersioned } from '@samsa/proto/kafka/versioned'
import type { Decoded } from '@samsa/proto/wire/message'
import type { StreamsHeartbeatRequest } from '../messages.ts'

export type Topology = Decoded<typeof streamsGroupTopologyValue>
export type Subtopology = Topology['subtopologies'][number]
export type InternalTopicInfo = Subtopology['repartitionSourceTopics'][number]

export function topologyFrom({
  epoch,
  subtopologies,
}: NonNullable<StreamsHeartbeatRequest['topology']>): Topology {
  return { epoch, subtopologies }
}

export function sameTopology(a: Topology, b: Topology): boolean {
  return a === b || inOneOrder(a).equals(inOneOrder(b))
}

function inOneOrder({ epoch, subtopologies }: Topology): Buffer {
  const sorted = [...subtopologies].sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1))
  return encodeVersioned(streamsGroupTopologyValue, { epoch, subtopologies: sorted }, 0)
}

/** All topics that must exist, including internal ones. */
export function* requiredTopics({ subtopologies }: Topology): Generator<string> {
  for (const subtopology of subtopologies) {
    yield* subtopology.sourceTopics
    for (const { name } of subtopology.repartitionSourceTopics) yield name
    for (const { name } of subtopology.stateChangelogTopics) yield name
  }
}

/** By source or repartition topic: the last subtopology with that input. */
export function readersOf({ subtopologies }: Topology): ReadonlyMap<string, Subtopology> {
  const readers = new Map<string, Subtopology>()
  for (const subtopology of subtopologies) {
    for (const name of subtopology.sourceTopics) readers.set(name, subtopology)
    for (const { name } of subtopology.repartitionSourceTopics) readers.set(name, subtopology)
  }
  return readers
}
