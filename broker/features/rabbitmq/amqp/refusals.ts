// How an error is reported in channel.close and connection.close.

import { shortStringBytesMax } from '@samsa/proto/amqp/limits'
import { type MethodName, methodTable } from '@samsa/proto/amqp/methods'
import type { MessagingError } from '../errors.ts'

export function closeFields(error: MessagingError, failed: MethodName | null) {
  const [classId, methodId] = failed === null ? [0, 0] : methodTable[failed]
  return { replyCode: error.code, replyText: shortened(error.message), classId, methodId }
}

function shortened(message: string): string {
  const text = message.toWellFormed()
  if (Buffer.byteLength(text) <= shortStringBytesMax) return text
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(shortStringBytesMax - 3))
  return `${text.slice(0, read)}...`
}
