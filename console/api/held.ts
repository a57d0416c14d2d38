// Routes for held records: those that a topic with delivery.target or queue.enable has yet to
// deliver. They list the next ones, and cancel those with a given name (the header x-delay-id).
// Only Samsa has such topics.

import { text } from '@samsa/base/json-shape'
import { cancelNamed, isLeaderless, readableHeld, withName } from '@samsa/kafka-client/queues/held'
import { HttpError, TooLateError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, type Route } from '../http/routes.ts'
import { heldListedMax, previewBytes } from '../limits.ts'
import type { HeldRow, HeldView, UnreadPartition } from '../model.ts'
import { queueRead } from './records.ts'

export const heldRoutes: readonly Route[] = [
  get('/api/topics/:topic/held', list),
  change('/api/topics/:topic/held/cancel', { action: 'cancel-held', fields: ['name'] }, cancel),
]

/** `name`: only records with this x-delay-id. */
async function list(call: Call): Promise<HeldView> {
  const { cluster, names, query } = call
  const topic = names.topic ?? ''
  // The cached topic may lack partitions that were added since.
  await cluster.refresh([topic])
  const name = query.get('name') || null
  const held = await readableHeld(cluster, topic, { name, limit: heldListedMax })
  if (held === null) return { count: null, records: [], unread: [] }
  const records: HeldRow[] = []
  for (const record of held.records) {
    const named = await queueRead(call, async () => await withName(cluster, topic, record))
    records.push({ ...named, key: named.key?.slice(0, previewBytes) ?? null })
  }
  const unread = held.unread.map(({ partition, error }): UnreadPartition => {
    return { partition, reason: isLeaderless(error) ? 'no leader' : 'no answer' }
  })
  return { count: held.count, records, unread }
}

async function cancel({ cluster, names, fields }: Call): Promise<{ cancelled: number }> {
  const [topic, name] = [names.topic ?? '', fieldsOf(fields, { name: text }).name]
  await cluster.refresh([topic])
  const { found, late } = await cancelNamed(cluster, topic, name)
  if (found === 0)
    throw new HttpError(404, `there is no delayed message with this name in ${topic}`)
  if (late === 0) return { cancelled: found }
  const message = `${late} of ${found} fell due before the cancel, and may have been delivered`
  throw new TooLateError(message)
}
