// A client may learn of a new topic from another broker some milliseconds before this broker's
// metadata has it. A Produce, Fetch, ListOffsets or Metadata request that names only unknown topics
// waits up to `waitMaxMs` for one of them before it is handled. Owns nothing.

import { apis } from '@samsa/proto/kafka/apis'
import { zeroUuid } from '@samsa/proto/wire/types'
import { untilKnown } from '../../shared/rules/changes.ts'
import type { Services } from '../services.ts'

/** Requests behind this one on the connection wait, too, even if the topic does not exist. */
const waitMaxMs = 100

type Image = ReturnType<Services['metadata']>

interface Named {
  readonly name?: string | null
  readonly topic?: string
  readonly topicId?: string
}

interface Naming {
  readonly topics?: readonly Named[] | null
  readonly topicData?: readonly Named[]
  /** The topics of a fetch that the client may not read. */
  readonly refusedTopics?: readonly Named[]
  readonly allowAutoTopicCreation?: boolean
}

const naming: ReadonlySet<number> = new Set([
  apis.produce.key,
  apis.fetch.key,
  apis.listOffsets.key,
  apis.metadata.key,
])

/**
 * Null for nearly every request: nothing to wait for. Ids are checked before authorization; names
 * only for topics that the caller may see, since the delay would reveal whether others exist.
 */
export function untilTopicsKnown(
  apiKey: number,
  request: unknown,
  { by, services }: { readonly by: 'id' | 'name'; readonly services: Services },
): Promise<unknown> | null {
  if (!naming.has(apiKey)) return null
  const {
    topics,
    topicData = topics ?? [],
    refusedTopics,
    allowAutoTopicCreation,
  } = request as Naming
  const [first] = topicData
  if (first === undefined || (refusedTopics !== undefined && refusedTopics.length > 0)) return null
  const isKnown = by === 'id' ? knowsId : knowsName
  const image = services.metadata()
  // The handler creates the topic, or finds that it exists.
  if (allowAutoTopicCreation === true && services.config().autoCreateTopicsEnable) return null
  // With a single broker, no other can have announced the topic.
  if (isKnown(image, first) || image.brokers.size < 2) return null
  if (topicData.some((topic) => isKnown(image, topic))) return null
  // The wait ends at once: a later request no longer waits, and would overtake this one.
  const isAnyKnown = () => topicData.some((topic) => isKnown(services.metadata(), topic))
  return untilKnown(services, isAnyKnown, waitMaxMs)
}

function knowsId(image: Image, { topicId = zeroUuid }: Named): boolean {
  return topicId === zeroUuid || image.topicsById.has(topicId)
}

function knowsName(image: Image, { name, topic }: Named): boolean {
  const requested = name ?? topic ?? ''
  return requested === '' || image.topicsByName.has(requested)
}
