// Messages that carry their own version as an int16 in front, as those that are stored in a log
// or passed through the broker do. Owns that prefix and nothing else.

import type { Message } from '../wire/message.ts'
import { Reader } from '../wire/reader.ts'
import { Writer } from '../wire/writer.ts'

export function encodeVersioned<In>(
  message: Message<unknown, In>,
  value: In,
  version: number,
): Buffer {
  const writer = new Writer()
  writer.int16(version)
  message.encode(writer, value, version)
  return writer.toBuffer()
}

export interface DecodeVersionedOptions {
  /** How to treat a newer version: refuse it, or read it as our newest and ignore the rest. */
  readonly newer?: 'refuse' | 'readAsNewest'
}

/**
 * Decodes the version and the message. Throws DecodeError, also for an unknown version unless
 * `newer` allows it.
 */
export function decodeVersioned<Out>(
  message: Message<Out, never>,
  bytes: Buffer,
  { newer = 'refuse' }: DecodeVersionedOptions = {},
): Out {
  const reader = new Reader(bytes)
  const version = reader.int16()
  const { max } = message.versions
  return message.decode(reader, newer === 'readAsNewest' && version > max ? max : version)
}
