// `samsa consume`: prints records of topics, alone or as a member of a consumer or share group.
// Reads no faster than its output is consumed.

import { Consumer } from '@samsa/kafka-client/records/consumer'
import type { Gap } from '@samsa/kafka-client/records/fetcher'
import { parseTarget } from '@samsa/kafka-client/records/target'
import { expandTopics } from '@samsa/kafka-client/topics/topic-names'
import { parseSeparator } from '../command/arguments.ts'
import { type ClientInvocation, defineClientCommand } from '../command/client-command.ts'
import { warningPrinter } from '../command/io.ts'
import {
  choice,
  duration,
  flag,
  integer,
  integers,
  type OptionTable,
  possiblyEmptyText,
  repeated,
  text,
  type Values,
  withDefault,
  withShortName,
} from '../command/options.ts'
import { RecordDecoder, registryOf, schemaRegistryOption } from '../command/schema-registry.ts'
import { UsageError } from '../errors.ts'
import { note } from '../format/print.ts'
import { Progress } from '../format/progress.ts'
import { recordFormats } from '../format/record-formats.ts'
import { recordFormatter, type ShownField, shownFields } from '../format/record-output.ts'
import { RecordPrinter } from '../format/record-printer.ts'
import { templateNotes } from '../format/template.ts'
import { LogSource } from './consume-log.ts'
import { ConsumeRun, type Source } from './consume-run.ts'
import { acks, ShareSource } from './consume-share.ts'

const consumeOptions = {
  topic: withShortName('t', repeated('NAME', "A topic to read, or a pattern as 'orders-*'.")),
  partitions: withShortName('p', integers('LIST', 'Only these partitions, as 0,3-5.')),
  from: withShortName(
    'o',
    text('WHERE', 'Where to start: beginning, end, an offset, a time, -1h, or -N for the last N.'),
  ),
  to: text('WHERE', 'Where to end: now, an offset or a time that has passed.'),
  fromBeginning: flag('The same as --from beginning.'),
  group: withShortName(
    'g',
    text('NAME', 'Read as a member of this group, from where it left off.'),
  ),
  groupInstance: text('NAME', 'Be a static member of this name, that keeps its partitions.'),
  share: flag('Share the records with all other members of the group, as workers of a queue do.'),
  ack: choice(acks, 'What to say of each record, with --share; accept if left out.'),
  maxMessages: withShortName('n', integer('COUNT', 'End after this many records.', { min: 1 })),
  untilEnd: flag('End where the partitions ended when the command started.'),
  exit: withShortName('e', flag('Print what is there, and end: --until-end, from the beginning.')),
  timeout: duration('TIME', 'End when no record has come for this long.'),
  isolation: withDefault(
    choice(['read_uncommitted', 'read_committed'], 'Whether to read what may yet be aborted.'),
    'read_uncommitted',
  ),
  format: withDefault(choice(recordFormats, 'How to print records; see below.'), 'line'),
  delimiter: withShortName(
    'D',
    withDefault(text('TEXT', 'What to print after a record in the line format.'), '\\n'),
  ),
  keySeparator: withShortName(
    'K',
    text('TEXT', 'Print the key and this before the value (line format).'),
  ),
  headers: flag('Print headers as name:value,name:value and a tab (line format).'),
  null: possiblyEmptyText('TEXT', 'What to print for null (line format); nothing if left out.'),
  show: text(
    'FIELDS',
    `Print these before the value, or with it where it is named: ${shownFields.join(',')}.`,
  ),
  template: withShortName(
    'f',
    text('TEXT', "How to print a record, as '%t-%p %o: %s\\n'; see below."),
  ),
  schemaRegistry: schemaRegistryOption,
  quiet: withShortName('q', flag('No progress and no summary.')),
} satisfies OptionTable

type ConsumeValues = Values<typeof consumeOptions>

export const consume = defineClientCommand({
  positionals: '[topic]...',
  options: consumeOptions,
  notes: `Without --from, 'consume orders' and -e start at the beginning, as rpk and kcat do, and
'consume --topic orders' at the end, as Kafka's console consumer does. A group goes on from its
committed offsets. As in rpk, -o takes a range of offsets, too: 10:20 or :end.

Formats:
  line             the fields selected by options, the value, and the delimiter
  json             a JSON object per line, with all fields of the record
  length-prefixed  int32 size and bytes of the key, then of the value; size -1 is null
'samsa produce' reads all of them back with the same options. --json and -f json are
--format json. Records with a schema are decoded to JSON, which the json format has as text
in value and as JSON in valueJson. To copy their bytes, give --schema-registry none, or --format
length-prefixed.
${templateNotes}

A partition that cannot be read, such as one without a leader, holds up no other. If it is still
unread when --timeout ends the command, or after --request-timeout with --until-end or --to, the
command names it and fails.

With --share, --ack says what becomes of the records: accept, they are done; reject, they are not
delivered again; release, they are given back when the command ends; ask, you answer for each.

Examples:
  samsa consume greetings
  samsa consume greetings -e -q -K :
  samsa consume --topic orders --group billing --format json
  samsa consume --topic mails --share --group mailers --ack ask --show deliveries
  samsa consume -t orders --from=-1h --to now --show timestamp,key,value
  samsa consume -t orders -n 10 --schema-registry http://registry:8081
  samsa consume -t 'orders-*' -o beginning -n 10 -f '%t-%p %o: %s\\n'`,
  async run(values) {
    const invocation = { ...values, options: withRpkSyntax(values.options) }
    const { options, positionals, cluster, io } = invocation
    const format = recordFormatter(invocation.json ? 'json' : options.format, {
      delimiter: parseSeparator('--delimiter', options.delimiter),
      keySeparator:
        options.keySeparator === undefined
          ? undefined
          : parseSeparator('--key-separator', options.keySeparator),
      headers: options.headers,
      nullText: options.null === undefined ? undefined : Buffer.from(options.null),
      show: fieldsToShow(options.show),
      template: template(options),
    })
    const named = [...new Set([...positionals, ...options.topic])]
    if (named.length === 0) throw new UsageError('name a topic: samsa consume TOPIC')
    const open = options.share ? shareSource(invocation) : logSource(invocation)
    const topics = await expandTopics(cluster, named)
    const registry = await registryOf(invocation)
    // Also with --quiet, where there is no progress line to print above.
    const report = options.quiet ? warningPrinter(io) : (line: string): void => progress.print(line)
    // The length-prefixed format prints raw bytes, so it is never decoded.
    const decoder =
      registry === null || options.format === 'length-prefixed'
        ? undefined
        : new RecordDecoder(registry, report, {
            isQuiet: options.quiet || io.stdoutIsTerminal === true,
          })
    const printer = new RecordPrinter(io, format, decoder)
    const shown = options.quiet ? undefined : io
    const progress = new Progress(shown, 'read', () => printer.amount, !io.stdoutIsTerminal)
    const source = open(topics, (line) => progress.print(line))
    if (io.stderrIsTerminal && startOf(invocation) === undefined && options.group === undefined) {
      progress.print('reading only new records; --from beginning reads those that are there')
    }
    const run = new ConsumeRun(source, printer, options, io)
    try {
      await run.run()
    } finally {
      progress.close()
    }
    if (!options.quiet) await note(io, progress.summary())
    run.throwIfIncomplete()
  },
})

type Consume = ClientInvocation<typeof consumeOptions>
/** Opens the source once the topics are known; `print` tells the user why a request is retried. */
type OpenSource = (topics: readonly string[], print: (line: string) => void) => Source

/** `-f json`, and a range of offsets in `-o`: `:end`, `10:20`. */
function withRpkSyntax(values: ConsumeValues): ConsumeValues {
  const isJson = values.template === 'json'
  const options: ConsumeValues = isJson
    ? { ...values, format: 'json', template: undefined }
    : values
  const [, from, to] = /^(\d*|start):(\d+|end)$/.exec(options.from ?? '') ?? []
  if (to === undefined) return options
  if (options.to !== undefined) throw new UsageError('give the end in one of --from and --to')
  return { ...options, from: from || 'beginning', to }
}

/** Options refused with --share: the group decides its start position and what it reads. */
const notShared = [
  ['partitions', 'the group gives out the partitions'],
  ['from', 'the group says where it begins, by share.auto.offset.reset'],
  ['fromBeginning', 'set share.auto.offset.reset=earliest for the group'],
  ['to', '--timeout ends the command when nothing comes any more'],
  ['untilEnd', '--timeout ends the command when nothing comes any more'],
  ['exit', '--timeout ends the command when nothing comes any more'],
  ['isolation', 'the group sets it with share.isolation.level'],
  ['groupInstance', 'members of a share group have no names'],
] as const

function shareSource({ options, cluster, io }: Consume): OpenSource {
  const { group: groupId, ack = 'accept' } = options
  if (groupId === undefined) throw new UsageError('--share goes with --group')
  for (const [name, why] of notShared) {
    if (options[name] === consumeOptions[name].read([], '')) continue
    // Where a share group begins by default.
    if (name === 'from' && options.from === 'end') continue
    const flagName = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
    throw new UsageError(`--${flagName} cannot go with --share: ${why}`)
  }
  return (topics, print) => new ShareSource(cluster, { groupId, topics, ack, io, print })
}

function logSource(invocation: Consume): OpenSource {
  const { cluster, options } = invocation
  if (options.ack !== undefined) throw new UsageError('--ack goes with --share')
  const settings = consumerOptions(invocation)
  return (topics, onRetrying) =>
    new LogSource(new Consumer(cluster, { ...settings, topics, onRetrying }), options.isolation)
}

/** Undefined if nothing says where to start. */
function startOf({ options, positionals }: Consume): string | undefined {
  if (options.fromBeginning) return 'beginning'
  return options.from ?? (options.exit || positionals.length > 0 ? 'beginning' : undefined)
}

function consumerOptions(invocation: Consume) {
  const { options, io } = invocation
  const { partitions, group, groupInstance } = options
  if (group !== undefined && partitions !== undefined) {
    throw new UsageError('--partitions cannot go with --group: the group gives out the partitions')
  }
  if (group === undefined && groupInstance !== undefined) {
    throw new UsageError('--group-instance goes with --group')
  }
  return {
    partitions,
    from: parseTarget('--from', startOf(invocation) ?? 'end'),
    isolation: options.isolation,
    group: group === undefined ? undefined : { id: group, instanceId: groupInstance ?? null },
    untilEnd: options.untilEnd || options.exit || options.to !== undefined,
    to: options.to === undefined ? undefined : parseTarget('--to', options.to),
    onGap: ({ topic, partition, from: first, to }: Gap) => {
      const gone =
        to > first ? `records ${first} to ${to - 1} are gone` : `the log ends before ${first}`
      io.stderr.write(`samsa: ${topic}-${partition}: ${gone}, reading from ${to}\n`)
    },
    onNewTopic: (topic: string) => {
      io.stderr.write(
        `samsa: topic ${topic} was deleted and created again, reading from its beginning\n`,
      )
    },
  }
}

function template({ template: pattern, format, show }: ConsumeValues): Buffer | undefined {
  if (pattern === undefined) return undefined
  if (format !== 'line' || show !== undefined) {
    throw new UsageError('--template goes with neither --format nor --show')
  }
  return parseSeparator('--template', pattern)
}

function fieldsToShow(list: string | undefined): ShownField[] {
  if (list === undefined) return []
  return list.split(',').map((name) => {
    const field = shownFields.find((candidate) => candidate === name)
    if (field !== undefined) return field
    throw new UsageError(`--show '${name}' is none of ${shownFields.join(', ')}`)
  })
}
