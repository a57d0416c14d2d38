// The rows of ../methods.ts that need samsa.mirror.version 2, and their requests.

import {
  array,
  boolean,
  int32,
  int64,
  nullable,
  string,
  struct,
  uuid,
} from '@samsa/proto/wire/types'
import { outcome, repeatable, singleArgument } from '../method-codecs.ts'
import type { ConfigEntry, Outcome } from '../requests.ts'
import type { Definition } from '../topology/definitions.ts'
import { definition } from '../topology/methods.ts'

/** All that the source has. */
export interface FollowConfigs {
  readonly mirror: string
  /** Configs that the source does not tell are null, and stay as they are. */
  readonly groups: readonly {
    readonly name: string
    readonly configs: readonly ConfigEntry[] | null
  }[]
  /** Empty if there are none; null if they do not follow. */
  readonly mqttRules: string | null
}

export interface FollowDefinitions {
  readonly mirror: string
  /** To put or to remove. None may refer to another of them. */
  readonly definitions: readonly Definition[]
  /** They are this cluster's own, and only become the mirror's. */
  readonly takesOver: boolean
}

export interface RejoinTopic {
  readonly mirror: string
  readonly name: string
  readonly sourceTopicId: string
  readonly isWhole: boolean
  /** Null only makes the topic read-only, so that its logs can be compared. */
  readonly cuts: readonly { readonly partition: number; readonly offset: number }[] | null
}

const configs = nullable(array({ name: string, value: nullable(string) }))

export const mirrorMethods = {
  followConfigs: repeatable<[FollowConfigs], string[]>(
    singleArgument<FollowConfigs>(
      struct({
        mirror: string,
        groups: array({ name: string, configs }),
        mqttRules: nullable(string),
      }),
    ),
    array(string),
  ),
  followDefinitions: repeatable<[FollowDefinitions], string[]>(
    singleArgument<FollowDefinitions>(
      struct({ mirror: string, definitions: array(definition), takesOver: boolean }),
    ),
    array(string),
  ),
  rejoinTopic: repeatable<[RejoinTopic], Outcome>(
    singleArgument<RejoinTopic>(
      struct({
        mirror: string,
        name: string,
        sourceTopicId: uuid,
        isWhole: boolean,
        cuts: nullable(array({ partition: int32, offset: int64 })),
      }),
    ),
    struct(outcome),
  ),
  /** Makes this cluster's own ACLs, quotas and configs of groups those of the named mirror. */
  takeOverSettings: repeatable<[string], Outcome>(singleArgument<string>(string), struct(outcome)),
}
