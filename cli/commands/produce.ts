// `samsa produce`: sends records from standard input or files to a topic. Reads no faster than the
// brokers acknowledge.

import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { addAbortSignal, type Readable } from 'node:stream'
import { ClientError } from '@samsa/kafka-client/client-error'
import { counted } from '@samsa/kafka-client/counted'
import { Producer, type ProducerOptions } from '@samsa/kafka-client/records/producer'
import type { Header, NewRecord } from '@samsa/kafka-client/records/records'
import { parsePair, parseSeparator } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { type Io, isTerminal, warningPrinter } from '../command/io.ts'
import {
  choice,
  duration,
  flag,
  integer,
  type OptionTable,
  possiblyEmptyText,
  repeated,
  text,
  type Values,
  withDefault,
  withShortName,
} from '../command/options.ts'
import {
  type RecordEncoders,
  recordEncoders,
  schemaRegistryOption,
} from '../command/schema-registry.ts'
import { CommandError, exitCodeOf, UsageError } from '../errors.ts'
import type { LineInputOptions } from '../format/line-record.ts'
import { bytePattern } from '../format/line-record.ts'
import { note, printJson } from '../format/print.ts'
import { Progress } from '../format/progress.ts'
import { recordFormats } from '../format/record-formats.ts'
import { recordReader } from '../format/record-input.ts'
import type { RecordReader } from '../format/record-reader.ts'
import {
  addCancels,
  checkTopic,
  laterHeaders,
  laterNotes,
  laterOptions,
  partitionOfName,
} from './produce-later.ts'
import { checkFilesExist, createdLine, isMissing, topicAndFiles } from './produce-topic.ts'

const produceOptions = {
  topic: withShortName('t', text('NAME', 'The topic to send to; all arguments are then files.')),
  format: withDefault(choice(recordFormats, 'Format of the input; see below.'), 'line'),
  delimiter: withShortName(
    'D',
    withDefault(
      text('TEXT', 'What ends a record in the line format; \\n \\t \\0 \\xNN are understood.'),
      '\\n',
    ),
  ),
  raw: flag('Send lines byte for byte: keep a byte order mark and the CR of CR LF.'),
  key: withShortName('k', text('TEXT', 'The key of the records that have none.')),
  keySeparator: withShortName(
    'K',
    text('TEXT', 'Separator between key and value in the line format.'),
  ),
  keyPattern: text('REGEX', 'The key is the first group of this pattern in the value.'),
  headers: flag('Records begin with name:value,name:value and a tab (line format).'),
  header: withShortName('H', repeated('NAME=VALUE', 'A header to add to every record.')),
  null: possiblyEmptyText('TEXT', 'A key or value of exactly this text is null (line format).'),
  partition: withShortName(
    'p',
    integer('N', 'Send to this partition, whatever the key.', { max: 0x7fff_ffff }),
  ),
  compression: withShortName(
    'z',
    withDefault(
      choice(['none', 'gzip', 'snappy', 'lz4', 'zstd'], 'How batches are compressed.'),
      'none',
    ),
  ),
  acks: withDefault(
    choice(['all', '1', '0'], 'Replicas that must have a record before it counts as sent.'),
    'all',
  ),
  deliveryTimeout: withDefault(
    duration('TIME', 'How long to try to deliver a record.'),
    120_000,
    '2m',
  ),
  keySchema: text('SCHEMA', 'Keys are JSON, and written by this schema: a subject or an id.'),
  valueSchema: text('SCHEMA', 'Values are JSON, and written by this schema: a subject or an id.'),
  schemaRegistry: schemaRegistryOption,
  ...laterOptions,
  yes: yesOption,
  quiet: withShortName('q', flag('No progress and no summary.')),
} satisfies OptionTable

const fileChunkBytes = 1024 * 1024
const acksNames = { all: 'all', '1': 'leader', '0': 'none' } as const

export const produce = defineClientCommand({
  positionals: '<topic> [file]...',
  options: produceOptions,
  notes: `Formats:
  line             text that ends in the delimiter; with --key-separator or --key-pattern, a key
  json             JSON objects, one after another or in an array: key, value, headers (an
                   object or a list), timestamp, partition; bytes that are not UTF-8 go in
                   keyBase64 and valueBase64
  length-prefixed  int32 size and bytes of the key, then of the value; size -1 is null

Lines and JSON are text: a byte order mark is dropped, UTF-16 becomes UTF-8, and CR LF becomes LF.
With --raw, or a delimiter such as \\0 that is not text, lines keep every byte. A blank line is
skipped where a record needs a key, headers or JSON. A JSON record's topic, offset and
deliveryCount, as consume prints them, have no effect.

A file is read to its end before its first record is sent, so that a mistake in it sends nothing.
With acks=all the producer is idempotent, so retries write no duplicates. Keys are assigned to the
same partitions as by Kafka's Java clients.

${laterNotes}

Examples:
  echo 'user-1:hello' | samsa produce greetings -K :
  echo '{"id": 1}' | samsa produce --topic orders --value-schema orders-value
  echo 'pay the invoice' | samsa produce --topic mails.later --delay 7d --delay-id invoice-17
  samsa produce --topic mails.later --cancel invoice-17
  apt-cache dumpavail | samsa produce --topic packages --delimiter '\\n\\n' \\
    --key-pattern '^Package: (.+)$' --compression zstd`,
  async run(invocation) {
    const { cluster, io, json } = invocation
    const { topic, files } = topicAndFiles(invocation.options.topic, invocation.positionals)
    const options = { ...invocation.options, topic }
    const names = { key: options.keySchema, value: options.valueSchema }
    // Also with --quiet, where there is no progress line to print above.
    const warn = options.quiet
      ? warningPrinter(io)
      : (line: string) => progress.print(`warning: ${line}`)
    const readRecords = inputReader(options, await recordEncoders(invocation, topic, names), warn)
    const headers = [...options.header.map(headerOf), ...laterHeaders(options)]
    if (options.cancel.length > 0 && files.length > 0) {
      throw new UsageError('--cancel reads no files')
    }
    checkFilesExist(files)
    await checkTopic(cluster, topic, options)
    await confirm(invocation, () =>
      options.cancel.map((name) => `This cancels what waits as '${name}' in ${topic}.`),
    )
    const isCreated = !options.quiet && (await isMissing(cluster, topic))
    const producer = await Producer.open(cluster, {
      ...producerOptions(options),
      onRetrying: (reason) => progress.print(reason),
    })
    const isTyped = files.length === 0 && options.cancel.length === 0 && isTerminal(io.stdin)
    const shown = options.quiet ? undefined : io
    const progress = new Progress(shown, 'sent', () => producer.sent, !isTyped)
    const print = (line: string) => progress.print(line)
    const complete = completer(options, headers, producer.partitionCount, print)
    try {
      if (isCreated) print(await createdLine(cluster, topic))
      if (isTyped) print('type the records; Ctrl-D ends the input')
      addCancels(producer, options.cancel)
      for (const file of files) await checkFile(file, readRecords(), io.signal)
      for (const input of options.cancel.length > 0 ? [] : inputs(files, io)) {
        if (!(await sendAll(input, readRecords(), producer, complete))) break
      }
      // Also when stopped: records already read are sent before the command ends.
      await producer.flush()
    } catch (error) {
      // If a record could not be read, those of earlier chunks are still sent; if the producer
      // failed, flush() rejects at once.
      await producer.flush().catch(() => undefined)
      throw withSent(error, producer)
    } finally {
      progress.close()
      producer.close()
    }
    if (json) await printJson(io, { topic, ...producer.sent })
    else if (!options.quiet) await note(io, progress.summary())
  },
})

type ProduceValues = Values<typeof produceOptions> & { readonly topic: string }

/** Validates the input options now; the returned function creates a reader for each file. */
function inputReader(
  options: ProduceValues,
  encoders: RecordEncoders,
  print: (line: string) => void,
): () => RecordReader {
  if (options.keySeparator !== undefined && options.keyPattern !== undefined) {
    throw new UsageError('give one of --key-separator and --key-pattern')
  }
  if (options.format !== 'line') {
    const isForLines = options.keySeparator ?? options.keyPattern ?? options.null
    if (isForLines !== undefined) {
      throw new UsageError('--key-separator, --key-pattern and --null are for --format line')
    }
  }
  if (options.format === 'length-prefixed' && (encoders.key ?? encoders.value) !== undefined) {
    throw new UsageError('--key-schema and --value-schema go with --format line or json')
  }
  if (options.key !== undefined && encoders.key !== undefined) {
    throw new UsageError('--key is plain text: with --key-schema, give the keys in the input')
  }
  if (options.format === 'json' && options.raw) throw new UsageError('--raw is for --format line')
  const delimiter = parseSeparator('--delimiter', options.delimiter)
  const isText = !options.raw && /^[\t\r\n -~]+$/.test(delimiter.toString('latin1'))
  const warned = new Set<string>()
  const warn = (warning: string) => {
    if (!warned.has(warning)) print(warning)
    warned.add(warning)
  }
  const settings: LineInputOptions = {
    delimiter,
    text: isText ? { warn } : undefined,
    keySeparator:
      options.keySeparator === undefined
        ? undefined
        : parseSeparator('--key-separator', options.keySeparator),
    keyPattern: options.keyPattern === undefined ? undefined : keyPattern(options.keyPattern),
    headers: options.headers,
    nullText: options.null === undefined ? undefined : Buffer.from(options.null),
  }
  return () => recordReader(options.format, settings, encoders)
}

/** NAME=VALUE, or NAME:VALUE as rpk has it. */
function headerOf(input: string): Header {
  const pair = /^[^=:]+:[^=]*$/.test(input) ? input.replace(':', '=') : input
  const [key, value] = parsePair('--header', pair)
  return { key, value: Buffer.from(value) }
}

function keyPattern(source: string): RegExp {
  try {
    return bytePattern(source)
  } catch (error) {
    throw new UsageError(`--key-pattern: ${(error as Error).message}`)
  }
}

/**
 * Applies the options to a record. Records that name a partition which this topic does not have,
 * because they were read from a topic with more, are partitioned by their keys.
 */
function completer(
  options: ProduceValues,
  headers: readonly Header[],
  partitionCount: number,
  print: (line: string) => void,
): (record: NewRecord) => NewRecord {
  const commonKey = options.key === undefined ? null : Buffer.from(options.key)
  let isReported = false
  return (record) => {
    const key = record.key ?? commonKey
    const isThere = record.partition === undefined || record.partition < partitionCount
    if (!isThere && !isReported) {
      isReported = true
      print(
        `the input names partition ${record.partition}, and ${options.topic} has ` +
          `${partitionCount}: such records go to partitions by their keys`,
      )
    }
    return {
      ...record,
      key,
      headers: headers.length === 0 ? record.headers : [...record.headers, ...headers],
      partition:
        (isThere ? record.partition : undefined) ??
        options.partition ??
        partitionOfName(options, key, partitionCount),
    }
  }
}

function producerOptions(options: ProduceValues): ProducerOptions {
  return {
    topic: options.topic,
    acks: acksNames[options.acks],
    compression: options.compression,
    deliveryTimeoutMs: options.deliveryTimeout,
  }
}

function* inputs(files: readonly string[], io: Io): Generator<Readable, void> {
  if (files.length === 0) {
    yield addAbortSignal(io.signal, io.stdin)
    return
  }
  for (const file of files) {
    yield addAbortSignal(io.signal, createReadStream(file, { highWaterMark: fileChunkBytes }))
  }
}

/** Throws when a record of a file cannot be read. A pipe can be read only once, and is not checked. */
async function checkFile(file: string, reader: RecordReader, signal: AbortSignal): Promise<void> {
  try {
    if (!(await stat(file)).isFile()) return
    for await (const chunk of createReadStream(file, { highWaterMark: fileChunkBytes, signal })) {
      for (const _record of reader.push(chunk as Buffer)) continue
    }
    for (const _record of reader.end()) continue
  } catch (error) {
    if (error instanceof Error && error.name === 'AbortError') return
    if (error instanceof Error && 'path' in error) throw new CommandError(error.message)
    throw error
  }
}

/**
 * Queues all records of an input, waiting while the producer is full. Returns false when stopped.
 */
async function sendAll(
  input: Readable,
  reader: RecordReader,
  producer: Producer,
  complete: (record: NewRecord) => NewRecord,
): Promise<boolean> {
  const queue = async (records: Iterable<NewRecord>) => {
    for (const record of records) {
      producer.add(complete(record))
      if (!producer.hasRoom) await producer.room()
    }
  }
  try {
    // Parse the whole chunk before queueing its first record.
    for await (const chunk of input) await queue([...reader.push(chunk as Buffer)])
    await queue(reader.end())
    return true
  } catch (error) {
    if (error instanceof Error && error.name === 'AbortError') return false
    if (error instanceof Error && 'path' in error) throw new CommandError(error.message)
    throw error
  }
}

/**
 * Adds the number of acknowledged records to an error, so that the user knows where to continue.
 */
function withSent(error: unknown, producer: Producer): unknown {
  if (!(error instanceof ClientError) || producer.sent.records === 0) return error
  const sent = counted(producer.sent.records, 'record')
  const message = `${error.message}; ${sent} had been acknowledged before`
  return new CommandError(message, exitCodeOf(error), { cause: error })
}
