// The topic of `samsa produce`: which argument names it, and whether the brokers have just created
// it, which is often the result of a typing error.

import { existsSync, statSync } from 'node:fs'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { isUnknownTopic } from '@samsa/kafka-client/errors'
import { nearestTopic } from '../command/suggestions.ts'
import { CommandError, UsageError } from '../errors.ts'

/** Without --topic, the first argument is the topic. */
export function topicAndFiles(
  option: string | undefined,
  positionals: readonly string[],
): { topic: string; files: readonly string[] } {
  if (option !== undefined) return { topic: option, files: positionals }
  const [topic, ...files] = positionals
  if (topic === undefined) throw new UsageError('name a topic: samsa produce TOPIC')
  // A forgotten topic must not create one that is named after a file.
  if (existsSync(topic) && statSync(topic).isFile()) {
    throw new UsageError(`${topic} is a file: name the topic before it, or by --topic`)
  }
  return { topic, files }
}

/** Called before the topic is looked up, which may create it. */
export function checkFilesExist(files: readonly string[]): void {
  const missing = files.find((file) => !existsSync(file))
  if (missing === undefined) return
  throw new CommandError(
    `no such file: ${missing}; without files, records come from standard input`,
  )
}

export async function isMissing(cluster: Cluster, topic: string): Promise<boolean> {
  try {
    await cluster.retrying(() => cluster.refresh([topic]), { unknownTopicTimeoutMs: 0 })
    return false
  } catch (error) {
    if (isUnknownTopic(error)) return true
    throw error
  }
}

export async function createdLine(cluster: Cluster, name: string): Promise<string> {
  const { partitions } = await cluster.topic(name)
  const replicas = counted(partitions[0]?.replicas.length ?? 0, 'replica')
  const count = counted(partitions.length, 'partition')
  const line = `topic ${name} created, with ${count} and ${replicas}`
  const near = await nearestTopic(cluster, name)
  return near === undefined ? line : `${line}; did you mean '${near}'?`
}
