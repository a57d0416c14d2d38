// `samsa import --rocketmq-…`: brings RocketMQ's topics, groups and users into a running cluster.
// It reads all files before it changes anything, only adds, and lists what it leaves out.

import { readFileSync } from 'node:fs'
import { fileText, visible } from '@samsa/base/text'
import { topicNameOf } from '@samsa/broker/features/rocketmq/messages/names'
import { operate } from '@samsa/kafka-client/admin-operation'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { IncompatibleError, KafkaError } from '@samsa/kafka-client/errors'
import { type Imported, importOperations } from '@samsa/proto/rocketmq-import'
import type { Io } from '../command/io.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note } from '../format/print.ts'
import { type Joined, joinGroups, joinTopics, readBrokerFile } from '../rocketmq/broker-files.ts'
import { type Item, report } from './import-report.ts'
import { importUsers, readUsers } from './import-rocketmq-acl.ts'

interface Options {
  readonly rocketmqTopics: readonly string[]
  readonly rocketmqGroups: readonly string[]
  readonly rocketmqAcl: string | undefined
  readonly unrestrictedUsers: boolean
  readonly execute: boolean
}

type Kind = keyof typeof importOperations

export async function importRocketMq(cluster: Cluster, options: Options, io: Io): Promise<void> {
  const { rocketmqAcl, execute } = options
  const filesOf = (kind: Kind, files: readonly string[]) =>
    files.map((file) => read(file, (text) => readBrokerFile(text, kind)))
  const topics = joinTopics(filesOf('topic', options.rocketmqTopics))
  const groups = joinGroups(filesOf('group', options.rocketmqGroups))
  const users = rocketmqAcl === undefined ? null : read(rocketmqAcl, readUsers)
  const named = topics.wanted.map(({ name }) => topicNameOf(name))
  const items = [
    ...(await importAll(cluster, 'topic', topics, execute)),
    ...(await importAll(cluster, 'group', groups, execute)),
    ...(users === null ? [] : await importUsers(cluster, users, { ...options, named })),
  ]
  const noBroadcast = groups.wanted.filter(({ config }) => config.consumeBroadcastEnable === false)
  const lines = [
    ["skipped: RocketMQ's own topics", topics.own],
    ["skipped: RocketMQ's own groups", groups.own],
    [
      'note: consumeBroadcastEnable=false is not carried over for',
      noBroadcast.map(({ name }) => name),
    ],
  ] as const
  const more = lines.flatMap(([text, names]) =>
    names.length > 0 ? `${text} ${names.join(', ')}` : [],
  )
  await report(io, items, more)
  const failed = items.filter(({ outcome }) => outcome === 'failed').length
  if (failed > 0)
    throw new CommandError(`${counted(failed, 'item')} failed: mend that, and repeat the import`)
  await note(io, execute ? 'imported' : 'nothing was changed; --execute imports this')
}

function read<T>(file: string, parse: (text: string) => T): T {
  try {
    return parse(fileText(readFileSync(file)))
  } catch (error) {
    // The errors of JSON's parser may quote the text, which has passwords if it is the wrong file.
    const [, line] = /\(line (\d+)/.exec((error as Error).message) ?? []
    const notJson = `it is not JSON${line === undefined ? '' : ` in line ${line}`}`
    const reason = error instanceof SyntaxError ? notJson : visible((error as Error).message)
    throw new UsageError(`cannot read ${file}: ${reason}`)
  }
}

async function importAll(
  cluster: Cluster,
  kind: Kind,
  { wanted }: Joined<{ name: string }>,
  execute: boolean,
): Promise<Item[]> {
  const items: Item[] = []
  for (const { remarks: own, ...request } of wanted) {
    const { name } = request
    try {
      const found = await operate<Imported>(
        cluster,
        importOperations[kind],
        { ...request, execute },
        `${kind} ${name}`,
      )
      if (found === undefined)
        throw new IncompatibleError('this import needs Samsa 0.5 on all nodes')
      const remarks = [...(found.outcome === 'new' ? own : []), ...found.remarks]
      items.push({ kind, name, outcome: found.outcome, remark: remarks.join('; ') || null })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      items.push({ kind, name, outcome: 'failed', remark: error.message })
    }
  }
  return items
}
