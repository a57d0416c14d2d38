// The rows of ../methods.ts for RabbitMQ's model, and their requests.

import { array, boolean, bytes, int16, nullable, string, struct } from '@samsa/proto/wire/types'
import type { PasswordHash } from '../image.ts'
import { mapped, outcome, repeatable, singleArgument } from '../method-codecs.ts'
import { encodeRecord } from '../records/record.ts'
import type { ConfigEntry, Outcome } from '../requests.ts'
import { type Definition, decodeDefinition } from './definitions.ts'

export interface Define {
  readonly definition: Definition
  /** For a queue that adopts none. */
  readonly topic: {
    readonly replicationFactor: number
    readonly configs: readonly ConfigEntry[]
  } | null
}

export interface Undefine {
  readonly definition: Definition
  /** Keeps an exchange that is the source of a binding. */
  readonly ifUnused: boolean
}

export interface SetPasswordHash {
  readonly name: string
  /** Null removes it. */
  readonly hash: Omit<PasswordHash, 'name'> | null
}

const none = { type: 'vhost', vhost: '', name: '', id: '', isRemoved: false, mirrorId: '' } as const

export const definition = mapped(
  bytes,
  (record, reader): Definition => {
    if (reader === null) return { ...none, arguments: record }
    try {
      return decodeDefinition(record)
    } catch (error) {
      return reader.fail(String(error))
    }
  },
  (value: Definition) => encodeRecord(value),
)

const topic = struct({
  replicationFactor: int16,
  configs: array({ name: string, value: nullable(string) }),
})

const hash = struct({ algorithm: string, salt: bytes, digest: bytes })

export const topologyMethods = {
  /**
   * Replaces only a policy, a user's setting, a vhost's arguments, or the declarer of a queue with
   * the same id. The caller finds what else has the name.
   */
  define: repeatable<[Define], Outcome>(
    singleArgument<Define>(struct({ definition, topic: nullable(topic) })),
    struct(outcome),
  ),
  /** Does nothing if the name is unknown, or has another id by now. */
  undefine: repeatable<[Undefine], Outcome>(
    singleArgument<Undefine>(struct({ definition, ifUnused: boolean })),
    struct(outcome),
  ),
  /** A new hash replaces the user's SCRAM credentials. */
  setPasswordHash: repeatable<[SetPasswordHash], Outcome>(
    singleArgument<SetPasswordHash>(struct({ name: string, hash: nullable(hash) })),
    struct(outcome),
  ),
}
