// `samsa message trace`: shows a record's history: when it was written, held for later delivery
// (docs/guides/delayed-messages.md), cancelled or delivered, and how share groups processed it, as
// far as its topic is traced (queue.trace.sample).

import { type TracedEvent, traceOf } from '@samsa/kafka-client/queues/traces'
import { readRecord } from '@samsa/kafka-client/records/record-pages'
import { defineClientCommand } from '../command/client-command.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'

export const messageTrace = defineClientCommand({
  positionals: '<topic:partition:offset>',
  positionalsMin: 1,
  options: {},
  notes: `Delays and share groups are traced on topics with queue.enable or delivery.target, for the
share of records that queue.trace.sample says: 1 for all. A delayed record is delivered as a new
one, which has a trace of its own.

Example:
  samsa message trace orders:0:1234`,
  async run({ positionals, cluster, io, json }) {
    const [text = '', ...others] = positionals
    if (others.length > 0) throw new UsageError('give one record')
    const { topic, partition, offset } = parsePosition(text)
    const record = await readRecord(cluster, topic, { partition, offset })
    const writtenMs = record === undefined ? 0 : Number(record.timestampMs)
    const { events } = await traceOf(cluster, text, { writtenMs })
    if (record === undefined && events.length === 0) {
      throw new CommandError(`there is no record at ${text}, and nothing is known of one`)
    }
    const written = { time: new Date(writtenMs).toISOString(), event: 'written' }
    const all = record === undefined ? events : [written, ...events]
    if (json) return await printJson(io, all)
    await printTable<TracedEvent>(
      io,
      [
        { title: 'TIME', value: ({ time }) => time },
        { title: 'EVENT', value: ({ event }) => event },
        { title: 'GROUP', value: ({ group }) => group ?? '-' },
        { title: 'MEMBER', value: ({ member }) => member ?? '-' },
        { title: 'DELIVERIES', value: ({ deliveries }) => deliveries ?? '-' },
        { title: 'DETAIL', value: detailOf },
      ],
      all,
    )
    if (events.length === 0)
      await note(io, 'it was neither held nor given to a share group, or it is not traced')
  },
})

function detailOf({ event, until, record }: TracedEvent): string {
  if (until !== undefined) return `until ${until}`
  if (record === undefined) return '-'
  return event === 'due' || event === 'asked' ? `as ${record}` : `by ${record}`
}

function parsePosition(text: string) {
  const [, topic = '', partition = '', offset = ''] =
    /^([^:]+):(\d{1,9}):(\d{1,15})$/.exec(text) ?? []
  if (topic !== '') return { topic, partition: Number(partition), offset: Number(offset) }
  throw new UsageError(`'${text}' is not of the form TOPIC:PARTITION:OFFSET`)
}
