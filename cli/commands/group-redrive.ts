// `samsa group redrive`: sends the records in a share group's dead-letter topic (KIP-1191) back to
// the topics that they come from. Shows what it would send first; can be stopped and started again.

import { counted } from '@samsa/kafka-client/counted'
import { brokerTimeMs } from '@samsa/kafka-client/nodes/broker-time'
import { planRedrive, type RedrivePart, redrive } from '@samsa/kafka-client/queues/redrive'
import type { Redriven } from '@samsa/kafka-client/queues/redrive-sender'
import { parseTarget } from '@samsa/kafka-client/records/target'
import { describeConfigs } from '@samsa/kafka-client/topics/configs'
import { queueGroupSuffix } from '@samsa/proto/record/jobs'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { choice, integer, repeated, text, withDefault } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import { Progress } from '../format/progress.ts'
import { executeHint, executeOptions } from './partition-options.ts'

const topicConfig = 'errors.deadletterqueue.topic.name'

export const groupRedrive = defineClientCommand({
  positionals: '<group>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    topic: repeated('NAME', 'Only letters of records from this topic.'),
    reason: choice(
      ['rejected', 'delivery_limit', 'expired', 'maxlen'],
      'Only letters with this reason.',
    ),
    from: text('TIME', 'Only letters from this time on: 2026-01-31T12:00:00Z, or -1h.'),
    to: text('TIME', 'Only letters before this time.'),
    rate: withDefault(
      integer('COUNT', 'Send at most so many a second.', { min: 1, max: 1_000_000 }),
      1_000,
    ),
    deadLetters: text('NAME', `Their topic, if it is not the group's ${topicConfig} any more.`),
    ...executeOptions,
  },
  notes: `Shows what there is to send; --execute sends it. Each record goes to the partition that it
comes from, with its key, value and headers, as a new record for every group that reads the topic.
What was sent is noted in the topic of the dead letters, which stay there: run the command again
after it was stopped, and it sends the rest. A record that its topic refuses holds up no others.

Examples:
  samsa group redrive mailers
  samsa group redrive mailers --reason delivery_limit --from=-2h --rate 50 --execute`,
  async run({ options, positionals, cluster, io, json }) {
    const [group = ''] = positionals
    const deadLetters = options.deadLetters ?? (await topicOf(cluster, group))
    const nowMs = await brokerTimeMs(cluster)
    const plan = await planRedrive(cluster, deadLetters, {
      group,
      topics: options.topic,
      reasons: options.reason === undefined ? [] : [options.reason],
      fromMs: timeMs('--from', options.from, nowMs) ?? Number.NEGATIVE_INFINITY,
      toMs: timeMs('--to', options.to, nowMs) ?? Number.POSITIVE_INFINITY,
    })
    const { parts, missingTopics } = plan
    if (!json) {
      if (parts.length === 0) {
        await write(io.stdout, 'there are no dead letters to send\n')
        const { topic, reason, from, to } = options
        if (topic.length > 0 || (reason ?? from ?? to) !== undefined) {
          await note(io, 'to see all dead letters, leave out --topic, --reason, --from and --to')
        }
        return
      }
      await printTable(io, columns(missingTopics), parts)
      if (plan.isCut) await note(io, 'there are more: run it again after these')
    }
    const isSent = (options.execute || options.yes) && parts.length > 0
    let sent = 0
    const shown = isSent && !json ? io : undefined
    const progress = new Progress(shown, 'sent', () => ({ records: sent, bytes: 0 }))
    const result = isSent
      ? await redrive(cluster, plan, {
          perSecondMax: options.rate,
          signal: io.signal,
          onSent: (count) => {
            sent = count
          },
        }).finally(() => progress.close())
      : null
    if (json) await printJson(io, { deadLetters, parts, missingTopics, ...result })
    else if (result === null) await note(io, executeHint)
    else await write(io.stdout, `${counted(result.sent, 'record')} sent\n`)
    if (result === null) return
    for (const { partition, offset, reason } of result.refusals) {
      await note(io, `dead letter ${deadLetters}:${partition}:${offset}: ${reason}`)
    }
    failIfLeft(result)
  },
})

function failIfLeft({ gone, refused }: Redriven): void {
  const left = [
    [gone, 'their dead letters have no copy, and their topics have deleted them'],
    [refused, 'they were refused or unreadable; mend the cause and run it again'],
  ] as const
  const reported = left
    .filter(([count]) => count > 0)
    .map(([count, why]) => `${counted(count, 'record')} not sent: ${why}`)
  if (reported.length > 0) throw new CommandError(reported.join('; '))
}

async function topicOf(
  cluster: Parameters<typeof describeConfigs>[0],
  group: string,
): Promise<string> {
  const configured = async (name: string) =>
    (await describeConfigs(cluster, { type: 'group', name }, [topicConfig])).find(
      (config) => config.name === topicConfig,
    )?.value
  const topic = await configured(group)
  if (topic) return topic
  // The user may have named a queue, and may lack the right to look at its group.
  const ofQueue = group + queueGroupSuffix
  const fix = (await configured(ofQueue).catch(() => null))
    ? `the group of the queue ${group} is ${ofQueue}`
    : 'name the topic by --dead-letters'
  throw new CommandError(`group ${group} has no ${topicConfig}: ${fix}`)
}

function timeMs(option: string, input: string | undefined, nowMs: number): number | undefined {
  if (input === undefined) return undefined
  const target = parseTarget(option, input, nowMs)
  if (target.kind === 'time') return target.timeMs
  throw new UsageError(`${option} '${input}' is not a time: write 2026-01-31T12:00:00Z or -1h`)
}

function columns(missing: readonly string[]) {
  const time = (ms: number) => new Date(ms).toISOString()
  return [
    { title: 'TOPIC', value: ({ topic }: RedrivePart) => topic },
    { title: 'REASON', value: ({ reason }: RedrivePart) => reason },
    { title: 'LETTERS', value: ({ letters }: RedrivePart) => letters },
    { title: 'OLDEST', value: ({ oldestMs }: RedrivePart) => time(oldestMs) },
    { title: 'NEWEST', value: ({ newestMs }: RedrivePart) => time(newestMs) },
    {
      title: 'TO SEND',
      value: ({ topic }: RedrivePart) => (missing.includes(topic) ? 'no such topic' : 'yes'),
    },
  ]
}
