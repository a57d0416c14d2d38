// `samsa bench`: produces and consumes against any Kafka cluster, and prints rates and latencies.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { throwIfStopped } from '@samsa/kafka-client/retry'
import { newTopicName, withOwnTopic } from '../bench/own-topic.ts'
import { stampBytes } from '../bench/payload.ts'
import { runBench } from '../bench/run.ts'
import type { BenchSettings } from '../bench/types.ts'
import { parsePair } from '../command/arguments.ts'
import { connectionOptions, withCluster } from '../command/client-command.ts'
import { defineCommand } from '../command/command.ts'
import { confirm } from '../command/confirm.ts'
import { type Io, warningPrinter, write } from '../command/io.ts'
import {
  choice,
  duration,
  flag,
  integer,
  repeated,
  size,
  text,
  type Values,
  withDefault,
  withShortName,
} from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { paintFor } from '../format/colour.ts'
import { note, printJson } from '../format/print.ts'
import { StatusLine } from '../format/status-line.ts'
import { formatProgress, formatResult } from './bench-output.ts'

const recordBytesMax = 64 * 1024 * 1024
const ratePerSecondMax = 100_000_000
/** Keeps the number of records an exact integer at the highest rate. */
const durationMsMax = 30 * 86_400_000
const defaultPartitions = 6

const benchOptions = {
  rate: withDefault(text('N|max', 'Records a second, or max for as many as possible.'), '1000'),
  duration: withDefault(duration('TIME', 'How long to measure.'), 10_000, '10s'),
  warmUp: withDefault(duration('TIME', 'How long to run before that.'), 2_000, '2s'),
  recordSize: withDefault(size('SIZE', "The size of a record's value."), 1_000, '1kB'),
  batchSize: withDefault(size('SIZE', 'The largest batch, before compression.'), 128_000, '128kB'),
  acks: withDefault(choice(['all', '1', '0'], 'Replicas that must acknowledge a record.'), 'all'),
  compression: withShortName(
    'z',
    withDefault(
      choice(['none', 'gzip', 'snappy', 'lz4', 'zstd'], 'How batches are compressed.'),
      'none',
    ),
  ),
  produceOnly: flag('Do not consume, and so measure no end-to-end latency.'),
  partitions: integer('N', `Partitions of the new topic. (default: ${defaultPartitions})`, {
    min: 1,
    max: 10_000,
  }),
  replicationFactor: integer('N', "Replicas of the new topic; the cluster's default if left out.", {
    min: 1,
    max: 32_767,
  }),
  config: withShortName('c', repeated('NAME=VALUE', 'A config of the new topic.')),
  topic: withShortName('t', text('NAME', 'Write to this existing topic instead, and keep it.')),
  yes: withShortName('y', flag('With --topic on a terminal: do not ask.')),
  quiet: withShortName('q', flag('Show no progress.')),
  ...connectionOptions,
  json: withShortName('J', flag('Print JSON for programs instead of text for people.')),
}

type Options = Values<typeof benchOptions>

export const bench = defineCommand({
  positionals: '',
  options: benchOptions,
  notes: `Works with any Kafka cluster. Creates a topic samsa-bench-ID, and deletes it at the end,
also after Ctrl-C. At a fixed rate, a record's latency counts from the time at which it was due.
A warning says if the rate was not reached, or if this command was the bottleneck.

Examples:
  samsa bench
  samsa bench --rate 20000 --record-size 200B --duration 1m
  samsa bench --rate max --partitions 12 --replication-factor 3 --compression lz4 --json`,
  async run({ options, io }) {
    const settings = settingsOf(options)
    const created = newTopicOf(options)
    // Once there is a topic to delete, Ctrl-C must leave the connections open.
    const connections = new AbortController()
    const disconnect = () => connections.abort()
    io.signal.addEventListener('abort', disconnect, { once: true })
    try {
      await withCluster(
        options,
        { ...io, signal: connections.signal },
        async (cluster, context) => {
          const { topic } = options
          await cluster.retrying(() => cluster.refresh(topic === undefined ? [] : [topic]))
          await confirm({ io, context, options }, () =>
            topic === undefined
              ? []
              : [`The test records stay in ${topic}, and its consumers get them.`],
          )
          throwIfStopped(io.signal)
          io.signal.removeEventListener('abort', disconnect)
          const run = (name: string) => measure(cluster, name, settings, { options, io })
          if (topic !== undefined) return await run(topic)
          const left: string[] = []
          const onLeft = (reason: string) => {
            left.push(reason)
            warningPrinter(io)(reason)
          }
          await withOwnTopic(cluster, { ...created, onLeft }, () => run(created.name))
          if (left.length > 0) throw new CommandError('the topic could not be deleted')
        },
      )
    } finally {
      io.signal.removeEventListener('abort', disconnect)
      disconnect()
    }
  },
})

async function measure(
  cluster: Cluster,
  topic: string,
  settings: BenchSettings,
  { options, io }: { readonly options: Options; readonly io: Io },
): Promise<void> {
  if (!options.quiet) await note(io, `writing to topic ${topic}`)
  const status = new StatusLine(io)
  const result = await runBench(cluster, {
    topic,
    settings,
    stop: io.signal,
    onProgress: (progress) => {
      if (!options.quiet) status.show(formatProgress(progress, settings))
    },
  }).finally(() => status.close())
  if (options.json) await printJson(io, result)
  else await write(io.stdout, formatResult(result, paintFor(io)))
  throwIfStopped(io.signal)
}

function settingsOf(options: Options): BenchSettings {
  const { duration: durationMs, warmUp: warmUpMs, acks, compression } = options
  const { recordSize: recordBytes, batchSize: batchBytes } = options
  const rate = options.rate === 'max' ? null : Number(options.rate)
  if (rate !== null && !(/^[1-9]\d*$/.test(options.rate) && rate <= ratePerSecondMax)) {
    throw new UsageError(
      `--rate '${options.rate}' is neither max nor a whole number from 1 to ${ratePerSecondMax}`,
    )
  }
  if (durationMs === 0 || durationMs + warmUpMs > durationMsMax) {
    throw new UsageError('--duration must be more than 0, and with --warm-up at most 30d')
  }
  if (recordBytes < stampBytes || recordBytes > recordBytesMax) {
    throw new UsageError(`--record-size must be from ${stampBytes}B to 64MiB`)
  }
  if (batchBytes > recordBytesMax) throw new UsageError('--batch-size must be at most 64MiB')
  const consumes = !options.produceOnly
  return { rate, durationMs, warmUpMs, recordBytes, batchBytes, acks, compression, consumes }
}

function newTopicOf({ topic, partitions, replicationFactor, config }: Options) {
  const isConfigured = (partitions ?? replicationFactor ?? config[0]) !== undefined
  if (topic !== undefined && isConfigured) {
    throw new UsageError('--partitions, --replication-factor and --config do not go with --topic')
  }
  return {
    name: newTopicName(),
    partitions: partitions ?? defaultPartitions,
    replicationFactor: replicationFactor ?? -1,
    configs: config.map((pair) => parsePair('--config', pair)),
  }
}
