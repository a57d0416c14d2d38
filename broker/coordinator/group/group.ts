// A group of any kind. What differs between the kinds is in their tables: kinds.ts.

import type { ClassicGroup } from './classic/classic-group.ts'
import type { ConsumerGroup } from './consumer/consumer-group.ts'
import type { ShareGroup } from './share/share-group.ts'
import type { StreamsGroup } from './streams/streams-group.ts'

/** A union by `type`; add new kinds here. */
export type Group = ClassicGroup | ConsumerGroup | StreamsGroup | ShareGroup

export type GroupType = Group['type']
