// All kinds of groups. A new one needs a folder with a kind.ts, and an entry here.

import { classicKind } from './classic/kind.ts'
import { consumerKind } from './consumer/kind.ts'
import type { Group, GroupType } from './group.ts'
import type { GroupKind } from './kind.ts'
import { shareKind } from './share/kind.ts'
import { streamsKind } from './streams/kind.ts'

const tables = {
  classic: classicKind,
  consumer: consumerKind,
  streams: streamsKind,
  share: shareKind,
}

/** The response to the request that describes groups of this kind. */
export type Described<T extends GroupType> = ReturnType<(typeof tables)[T]['describe']['refuse']>

export const kinds: {
  readonly [T in GroupType]: GroupKind<Extract<Group, { readonly type: T }>, Described<T>>
} = tables

export function kindOf<G extends Group>(group: G): GroupKind<G> {
  return kinds[group.type] as GroupKind<G>
}
