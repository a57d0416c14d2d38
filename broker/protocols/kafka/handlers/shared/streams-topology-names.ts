// Checks the topic names in a Kafka Streams topology: valid names, and no internal topics. Pure.

import { topicNameProblem } from '@samsa/controller/topic-names'
import type { InternalTopics } from '../../../../config/internal-topics.ts'
import type { RequestOf } from '../handler.ts'

type Topology = NonNullable<RequestOf<'streamsGroupHeartbeat'>['topology']>

/** The reason to refuse the topology, with Kafka's message; null if it is valid. */
export function topologyNamesProblem(
  { subtopologies }: Topology,
  internalTopics: InternalTopics,
): string | null {
  const names = [
    ...new Set(
      subtopologies.flatMap((one) => [
        ...one.sourceTopics,
        ...one.repartitionSinkTopics,
        ...one.repartitionSourceTopics.map(({ name }) => name),
        ...one.stateChangelogTopics.map(({ name }) => name),
      ]),
    ),
  ]
  const internal = names.filter((name) => internalTopics.has(name))
  if (internal.length > 0) {
    const listed = internal.join(',')
    return `Use of Kafka internal topics ${listed} in a Kafka Streams topology is prohibited.`
  }
  const invalid = names.filter((name) => topicNameProblem(name) !== null)
  return invalid.length > 0 ? `Topic names ${invalid.join(',')} are not valid topic names.` : null
}
