// `samsa topic held`: shows and cancels the records that a topic with delivery.target or
// queue.enable has yet to deliver.

import type { Cluster } from '@samsa/kafka-client/cluster'
import {
  cancelNamed,
  type HeldRecord,
  preferAllHeld,
  type ReadableHeld,
  readableHeld,
  withName,
} from '@samsa/kafka-client/queues/held'
import { unreadableError } from '@samsa/kafka-client/records/unread'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { integer, text, withDefault } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'

/** The most records that a leader lists in one response. */
const limitMax = 1_000

export const topicHeld = defineClientCommand({
  positionals: '<topic>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    limit: withDefault(
      integer('N', 'Records to show: the first ones to be delivered.', { min: 0, max: limitMax }),
      20,
    ),
    name: text('NAME', 'Only records with this x-delay-id.'),
    cancel: text('NAME', 'Cancel the records with this x-delay-id.'),
    yes: yesOption,
  },
  notes: `The topic is the one that the records were sent to, with delivery.target or queue.enable.
If a partition cannot be read, the command serves the others, names that one, and fails.

Examples:
  samsa topic held orders.later
  samsa topic held orders.later --cancel reminder-42`,
  async run(invocation) {
    const {
      options,
      positionals: [topic = ''],
      cluster,
      io,
      json,
    } = invocation
    const { limit, name = null, cancel } = options
    if (cancel !== undefined) {
      await confirm(invocation, () => [`This cancels what waits as '${cancel}' in ${topic}.`])
      const cancelled = await cancelAll(cluster, topic, cancel)
      if (json) await printJson(io, { topic, name: cancel, cancelled })
      else await note(io, `cancelled ${cancelled} of the name '${cancel}'`)
      return
    }
    const held = holding(topic, await preferAllHeld(cluster, topic, { name, limit }))
    const records: HeldRecord[] = []
    for (const record of held.records) records.push(await withName(cluster, topic, record))
    const { count, unread } = held
    if (json) await printJson(io, { topic, count, records })
    else {
      await printTable<HeldRecord>(
        io,
        [
          { title: 'DUE', value: dueCell },
          { title: 'PARTITION', value: ({ partition }) => partition },
          { title: 'OFFSET', value: ({ offset }) => offset },
          { title: 'NAME', value: (record) => record.name },
          { title: 'KEY', value: ({ key }) => key },
        ],
        records,
      )
      await note(io, `${unread.length > 0 ? 'at least ' : ''}${count} not delivered yet`)
    }
    if (unread.length > 0) throw unreadableError(unread)
  },
})

function holding(topic: string, held: ReadableHeld | null): ReadableHeld {
  if (held !== null) return held
  throw new CommandError(
    `topic ${topic} holds nothing back: it has neither delivery.target nor queue.enable`,
  )
}

/** Returns the number cancelled; throws if none was found, or if it was too late for one. */
async function cancelAll(cluster: Cluster, topic: string, name: string): Promise<number> {
  // Called only for its error, in case the topic does not hold records.
  holding(topic, await readableHeld(cluster, topic, { name, limit: 0 }))
  const { found, late } = await cancelNamed(cluster, topic, name)
  if (found === 0) throw new CommandError(`nothing named '${name}' waits in ${topic}`)
  if (late === 0) return found
  const text = `${late} of ${found} named '${name}' fell due before the cancel`
  throw new CommandError(`${text}, and may have been delivered`)
}

function dueCell({ dueMs, isOnItsWay, isUndecided }: HeldRecord): string {
  if (isUndecided) return 'undecided'
  if (isOnItsWay) return 'on its way'
  return dueMs === 0 ? 'at once' : new Date(dueMs).toISOString()
}
