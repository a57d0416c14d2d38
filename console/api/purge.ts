// Routes that delete a topic's records, all or those before a time, as `samsa topic trim` does.
// A purge deletes up to the offsets of its preview, so never a record that arrived after it.

import { listOf, objectOf, orNull, text, wholeNumber } from '@samsa/base/json-shape'
import { logEnds } from '@samsa/kafka-client/records/log-ends'
import { earliestTimestamp } from '@samsa/kafka-client/records/offsets'
import { positionsAt } from '@samsa/kafka-client/records/positions-at'
import { parseTarget } from '@samsa/kafka-client/records/target'
import { topicConfig } from '@samsa/kafka-client/topics/configs'
import { deleteRecords } from '@samsa/kafka-client/topics/delete-records'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, query, type Route } from '../http/routes.ts'
import { changedPartitionsMax } from '../limits.ts'
import type { PurgePreview } from '../model.ts'

const audited = { action: 'purge-topic', fields: ['moves.partition', 'moves.to'] }

export const purgeRoutes: readonly Route[] = [
  query('/api/topics/:topic/purge/preview', preview),
  change('/api/topics/:topic/purge', audited, purge),
]

/** `before`: 'latest' or a time. `partition`: null for all. */
async function preview(call: Call): Promise<PurgePreview> {
  const { cluster, fields } = call
  const request = fieldsOf(fields, { before: text }, { partition: orNull(wholeNumber) })
  const target = parseTarget('before', request.before)
  if (target.kind !== 'latest' && target.kind !== 'time') {
    throw new HttpError(400, 'before must be latest or a time')
  }
  const { name: topic, id, partitions } = await purgeable(call)
  const policy = (await topicConfig(cluster, [topic], 'cleanup.policy')).get(topic)
  if (policy?.includes('delete') === false) {
    throw new HttpError(409, 'a compacted topic cannot be purged: add delete to its cleanup.policy')
  }
  const only = request.partition ?? null
  const led = partitions
    .filter(({ index }) => only === null || index === only)
    .map(({ index, leader }) => ({ topic, partition: index, leader }))
  if (led.length === 0) throw new HttpError(404, `${topic} has no partition ${only}`)
  const starts = await logEnds(cluster, led, earliestTimestamp)
  const startOf = (partition: number) => starts.offsets.get(`${topic}-${partition}`)
  const unread = led.find(({ partition }) => startOf(partition) === undefined)
  if (unread !== undefined) throw starts.errorOf(unread)
  const moves = (await positionsAt(cluster, target, led, 'read_uncommitted'))
    .map(({ partition, offset }) => {
      return { topic, partition, from: startOf(partition) ?? offset, to: offset }
    })
    .filter(({ from, to }) => to > from)
    .toSorted((a, b) => a.partition - b.partition)
  return { topicId: id, moves }
}

async function purge(call: Call): Promise<void> {
  const { cluster, fields, watch } = call
  const { name: topic, id } = await purgeable(call)
  if (fields.confirm !== topic) throw new HttpError(400, 'type the topic name to confirm')
  if (fieldsOf(fields, { topicId: text }).topicId !== id) {
    throw new HttpError(409, `${topic} was deleted and created again: preview the purge again`)
  }
  const move = objectOf({ partition: wholeNumber, to: wholeNumber })
  const { moves } = fieldsOf(fields, { moves: listOf(move, 0, changedPartitionsMax) })
  const positions = moves.map(({ partition, to }) => ({ topic, partition, offset: to }))
  // To the brokers -1 means the end, wherever that is by now.
  if (positions.some(({ offset }) => offset < 0)) throw new HttpError(400, 'to must be an offset')
  await deleteRecords(cluster, positions)
  watch?.changed()
}

async function purgeable({ cluster, names }: Call) {
  const name = names.topic ?? ''
  // The cached topic may be an earlier one of this name.
  await cluster.refresh([name])
  const topic = await cluster.topic(name)
  if (topic.isInternal) throw new HttpError(409, 'an internal topic cannot be purged')
  return topic
}
