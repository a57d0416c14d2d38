// The header that names a record's author. Consumers of AMQP and STOMP get it as the property
// user_id, and trust it, because RabbitMQ checks that. Pure.

import { RecordCursor, type RecordHeader } from './record-cursor.ts'
import { BadRecordsError } from './record-error.ts'

export const authorHeader = 'amqp.user-id'

/** Null if the headers name no author but `user`. */
export function authorProblem(headers: readonly RecordHeader[], user: string): string | null {
  const isForeign = ({ key, value }: RecordHeader) =>
    key === authorHeader && value !== null && value.toString() !== user
  if (!headers.some(isForeign)) return null
  const fix = 'leave it out, or get an ACL that allows ALTER on the cluster'
  return `the header ${authorHeader} names another user than ${user}: ${fix}`
}

/** `payload` is the records of a valid batch, decompressed. Throws a BadRecordsError. */
export function checkAuthors(payload: Buffer, user: string): void {
  if (!payload.includes(authorHeader)) return
  for (const cursor = new RecordCursor(payload); cursor.next();) {
    const message = authorProblem(cursor.headers(), user)
    if (message === null) continue
    const index = cursor.count - 1
    const text = `record ${index} of the batch: ${message}`
    throw new BadRecordsError('INVALID_RECORD', text, [{ index, message }])
  }
}
