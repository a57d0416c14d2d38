// `samsa log strays` and `samsa log remove`: list the logs that brokers keep but do not serve, and
// delete them.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { describeCluster } from '@samsa/kafka-client/nodes/cluster-state'
import { replicaSizes, type StrayLog } from '@samsa/kafka-client/nodes/log-dirs'
import { removeLog } from '@samsa/kafka-client/nodes/stray-logs'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import type { Io } from '../command/io.ts'
import { flag, integers, text, type Values } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import { formatSize } from '../units.ts'

const filterOptions = {
  brokers: integers('LIST', 'Only the logs on these brokers.'),
  topicId: text('ID', 'Only the logs with this topic id.'),
}

export const choiceOptions = { ...filterOptions, all: flag('All stray logs.') }

export const logStrays = defineClientCommand({
  positionals: '[topic|folder]...',
  options: filterOptions,
  notes: `A broker deletes a log only if the metadata records that its topic was deleted or its
replica was moved. It keeps any other log that it cannot serve, for one of these reasons:
  unknown-topic  the metadata has no such topic: it was lost, or restored from an older copy
  not-assigned   the topic exists, but has no such replica on this broker
  diverged       it has committed records that the partition's leader or other log lacks
  left-over      a folder of an unfinished move, or one that an earlier release set aside
samsa log adopt serves them again, and samsa log remove deletes them.`,
  async run({ options, positionals, cluster, io, json }) {
    const { logs, silent } = await findStrays(cluster, positionals, options)
    if (json) await printJson(io, logs)
    else if (logs.length > 0) await printStrays(io, logs)
    else if (silent === null) await note(io, 'no stray logs')
    if (silent !== null) throw new CommandError(silent)
  },
})

export const logRemove = defineClientCommand({
  positionals: '[topic|folder]...',
  options: {
    ...choiceOptions,
    execute: flag('Delete them, instead of showing them.'),
    yes: yesOption,
  },
  notes: `Their records are lost for good, and may be the only copy. To look at them first, serve
them under another name: samsa log adopt TOPIC --as NAME. Logs that are served are never affected.

Example:
  samsa log remove orders --brokers 2 --execute`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const logs = await chooseStrays(cluster, positionals, options)
    if (options.execute) {
      await confirm(invocation, () =>
        logs.map(
          ({ path, broker, sizeBytes }) =>
            `This deletes ${path} (${formatSize(sizeBytes)}) on broker ${broker}.`,
        ),
      )
      for (const log of logs) await removeLog(cluster, log)
    }
    if (json) return await printJson(io, { logs, removed: options.execute })
    await printStrays(io, logs)
    const count = counted(logs.length, 'stray log')
    const plan = `--execute deletes ${count}; without another copy, records are lost for good`
    await note(io, options.execute ? `${count} deleted` : plan)
  },
})

interface Found {
  readonly logs: readonly StrayLog[]
  /** Names the brokers whose logs are not known; null if all have answered. */
  readonly silent: string | null
}

async function findStrays(
  cluster: Cluster,
  names: readonly string[],
  { brokers, topicId }: Values<typeof filterOptions>,
): Promise<Found> {
  const registered = (await describeCluster(cluster)).brokers
  const requested = brokers ?? registered.map(({ id }) => id)
  const up = requested.filter((id) => registered.some((one) => one.id === id && !one.fenced))
  const responses = await replicaSizes(cluster, up, [])
  const logs = [...responses.values()]
    .flatMap(({ strays }) => strays)
    .filter((log) => names.length === 0 || names.some((name) => isNamed(log, name)))
    .filter((log) => topicId === undefined || log.topicId === topicId)
    .sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
  const missing = requested.filter((id) => !responses.has(id)).join(', ')
  const silent = `broker ${missing} does not answer: start it, or name the others by --brokers`
  return { logs, silent: missing === '' ? null : silent }
}

function isNamed({ topic, path }: StrayLog, name: string): boolean {
  return topic === name || path === name || path.endsWith(`/${name}`)
}

/** The logs that a command is to change; throws if a name has none, or a broker is silent. */
export async function chooseStrays(
  cluster: Cluster,
  names: readonly string[],
  options: Values<typeof choiceOptions>,
): Promise<readonly StrayLog[]> {
  if (options.all === names.length > 0)
    throw new UsageError('name topics or folders, or give --all')
  const { logs, silent } = await findStrays(cluster, names, options)
  if (silent !== null) throw new CommandError(silent)
  const unknown = names.find((name) => !logs.some((log) => isNamed(log, name)))
  if (unknown === undefined) return logs
  throw new CommandError(`${unknown} has no stray logs; samsa log strays lists them`)
}

export async function printStrays(io: Io, logs: readonly StrayLog[]): Promise<void> {
  await printTable<StrayLog>(
    io,
    [
      { title: 'TOPIC', value: ({ topic }) => topic },
      { title: 'PARTITION', value: ({ partition }) => partition },
      { title: 'BROKER', value: ({ broker }) => broker },
      { title: 'START', value: (log) => (log.logEndOffset < 0 ? null : log.logStartOffset) },
      { title: 'END', value: ({ logEndOffset }) => (logEndOffset < 0 ? null : logEndOffset) },
      { title: 'SIZE', value: ({ sizeBytes }) => formatSize(sizeBytes) },
      { title: 'REASON', value: ({ reason }) => reason },
      { title: 'TOPIC ID', value: ({ topicId }) => topicId },
      { title: 'FOLDER', value: ({ path }) => path },
    ],
    logs,
  )
}
