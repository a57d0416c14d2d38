// Reads all user data of a cluster from the commands' JSON output, which is the same in every
// release.

import { runSamsa } from '../cli/run-cli.ts'

export interface Content {
  readonly topics: unknown
  /** By topic. */
  readonly configs: Record<string, unknown>
  /** By topic: one JSON line per record, sorted by partition and offset. */
  readonly records: Record<string, string[]>
  /** Committed offsets, by group. */
  readonly groups: Record<string, unknown>
  /** By topic with delivery.target: the records that wait. Left out if there is no such topic. */
  readonly held?: Record<string, unknown>
  readonly users: unknown
  readonly quotas: unknown
  readonly acls: unknown
}

interface Named {
  readonly name: string
}

interface HeldList {
  readonly records: readonly Record<string, unknown>[]
}

interface GroupDescription {
  readonly partitions: readonly { topic: string; partition: number; committedOffset: number }[]
}

export async function contentOf(bootstrap: string): Promise<Content> {
  const target = ['--bootstrap-server', bootstrap]
  const text = async (...args: string[]) => {
    const { code, stdout, stderr } = await runSamsa([...args, ...target, '--json'])
    if (code !== 0) throw new Error(`samsa ${args.join(' ')} ended with ${code}: ${stderr}`)
    return stdout
  }
  const json = async (...args: string[]) => JSON.parse(await text(...args)) as unknown
  const topics = (await json('topic', 'list')) as Named[]
  const groups = (await json('group', 'list')) as { groupId: string }[]
  const configs: Record<string, unknown> = {}
  const records: Record<string, string[]> = {}
  const held: Record<string, unknown> = {}
  for (const { name } of topics) {
    const ofTopic = (await json('config', 'get', '--topic', name)) as Record<string, unknown>[]
    configs[name] = ofTopic.map((one) => [one.name, one.value])
    if (ofTopic.some((one) => one.name === 'delivery.target')) {
      const { records: waiting } = (await json('topic', 'held', name)) as HeldList
      held[name] = waiting.map((one) => [one.partition, one.offset, one.name, one.key, one.dueMs])
    }
    const all = ['--from-beginning', '--until-end', '--isolation', 'read_committed', '--quiet']
    const lines = (await text('consume', '--topic', name, ...all)).split('\n').filter(Boolean)
    records[name] = lines
      .map(placed)
      .toSorted(byPosition)
      .map(({ line }) => line)
  }
  const offsets: Record<string, unknown> = {}
  for (const { groupId } of groups) {
    const [group] = (await json('group', 'describe', groupId)) as GroupDescription[]
    offsets[groupId] = group?.partitions.map((one) => [
      one.topic,
      one.partition,
      one.committedOffset,
    ])
  }
  const acls = await runSamsa(['acl', 'list', ...target, '--json'])
  return {
    topics,
    configs,
    records,
    groups: offsets,
    ...(Object.keys(held).length > 0 && { held }),
    users: await json('user', 'list'),
    quotas: await json('quota', 'list'),
    // The command fails if the cluster has no authorizer.
    acls: acls.code === 0 ? (JSON.parse(acls.stdout) as unknown) : null,
  }
}

interface Placed {
  readonly partition: number
  readonly offset: number
  readonly line: string
}

function placed(line: string): Placed {
  const { partition, offset } = JSON.parse(line) as Placed
  return { partition, offset, line }
}

function byPosition(a: Placed, b: Placed): number {
  return a.partition - b.partition || a.offset - b.offset
}
