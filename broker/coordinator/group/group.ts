// A group of any kind. What differs between the kinds is in their tables: kinds.ts.

import type { ClassicGroup } from './classic/classic-group.ts'

/**
 * The groups by their `type`. Every shard makes classic groups; each other kind adds itself in its
 * kind.ts, and the compiler then asks for its entry in kinds.ts. The types cannot be derived from
 * those entries, whose functions take the shard's state and so depend on `Group`.
 */
export interface GroupsByType {
  readonly classic: ClassicGroup
}

export type Group = GroupsByType[keyof GroupsByType]

export type GroupType = Group['type']
