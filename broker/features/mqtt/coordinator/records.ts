// The records of the sessions' topic, a stored format: keys are JSON arrays that begin with a type,
// and values are JSON. The last value of a key counts. Unknown types are left alone, and the shard
// serves without them: a new type or field that matters must wait for a finalized upgrade.

import type { Message } from '@samsa/proto/mqtt/message'
import type { KeyValueRecord, PartitionWriter } from '../../../coordinator/partition-writer.ts'
import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'
import type { Positions, SourceId } from '../feed/types.ts'
import type { Actor } from '../rights.ts'
import type { Backlog } from '../session/backlog.ts'
import { type EndMembership, type Head, headOf, messageOf } from '../session/protocol.ts'
import type { Requested, Subscribed } from '../session/subscriptions.ts'

export interface StoredMessage extends Head {
  readonly base64: string
}

export interface Connection {
  readonly nodeId: number
  readonly incarnationId: string
  readonly attachmentId: number
  /** For its CONNACK, which may have to be repeated. */
  readonly isPresent: boolean
}

export interface MemberState {
  readonly actor: Actor
  readonly share: Requested | null
  readonly epoch: number
  readonly connection: Connection | null
  /** Wall time. The will's delay and the expiry count from it, while there is no connection. */
  readonly leftAtMs: number
  readonly expirySeconds: number
  readonly will: (StoredMessage & { readonly delaySeconds: number }) | null
}

/** A message to a client that is not acknowledged. */
export interface Unacked {
  readonly packetId: number
  readonly qos: 1 | 2
  readonly retain: boolean
  /** Its place in the log, or the name of a retained message. Null once it is released. */
  at: readonly [SourceId, number] | string | null
  /** Its number on the present connection; 0 if it has yet to be sent there. */
  serial: number
}

export interface Values {
  /** All before these is in the sessions' records. */
  readonly positions: Positions
  /** By the session's key. `offered` is how far it is ahead of the positions. */
  readonly session: { version: number; backlog: Backlog; offered: Positions }
  /** By key and filter. */
  readonly subscription: Subscribed
  /** These two by key and client id. */
  readonly member: MemberState
  readonly inFlight: {
    readonly sent: Unacked[]
    readonly retainedAt: Positions
    readonly received: readonly number[]
    /** Of the messages in `received`. Absent up to format 8, and then the id alone counts. */
    readonly checksums?: readonly (number | null)[]
  }
  /** The membership of a session that has ended, until the share's shard has ended it, too. */
  readonly leaving: EndMembership
  /** By serial: a will (packet id 0), an event (-1) or a message of QoS 2 on its way to a topic. */
  readonly outbox: {
    readonly serial: number
    readonly place: TopicIdPartition
    readonly clientId: string
    readonly packetId: number
    readonly timestampMs: number
    readonly message: StoredMessage
  }
  /** By place: its items up to a serial are one batch, which may have been appended. */
  readonly batch: {
    place: TopicIdPartition
    producerId: number
    afterOffset: number
    lastSerial: number
  }
}

export function record<Type extends keyof Values>(
  key: readonly [Type, ...(string | number)[]],
  value: Values[Type] | null,
): KeyValueRecord {
  const json = (data: unknown) => Buffer.from(JSON.stringify(data))
  return { key: json(key), value: value === null ? null : json(value) }
}

/** Returns the values of a type, each with the rest of its key. */
export type Stored = <Type extends keyof Values>(
  type: Type,
) => Iterable<readonly [Values[Type], string, string]>

export async function readStored(
  writer: PartitionWriter,
  partition: number,
  signal: AbortSignal,
): Promise<Stored> {
  const latest = new Map<string, string>()
  const onRecord = ({ key, value }: KeyValueRecord) => {
    if (value === null) latest.delete(key.toString())
    else latest.set(key.toString(), value.toString())
  }
  await writer.readAll(partition, { onRecord }, signal)
  return function* (type) {
    const prefix = `["${type}"`
    for (const [key, value] of latest) {
      if (!key.startsWith(prefix)) continue
      const [, first = '', second = ''] = JSON.parse(key) as string[]
      yield [JSON.parse(value) as Values[typeof type], first, second] as const
    }
  }
}

export function toStored(message: Message): StoredMessage {
  return { ...headOf(message), base64: message.payload.toString('base64') }
}

export function fromStored(stored: StoredMessage): Message {
  return messageOf(stored, Buffer.from(stored.base64, 'base64'))
}
