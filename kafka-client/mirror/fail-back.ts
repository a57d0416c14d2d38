// Makes a cluster's own topics mirrors of the cluster that has taken over from it, without copying
// them again. Nothing is cut unless the plan has shown it, and an interrupted run can be repeated.

import type { MirrorReport, Tail } from '@samsa/proto/kafka/mirrors'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { TimeoutError } from '../errors.ts'
import { encodeAccess } from './access.ts'
import { changeMirror, changeOnAll, type MirrorSettings, putMirror } from './requests.ts'

/** Each takes some round trips to the source, within one request to a broker here. */
const concurrentPartitionsMax = 25

export interface FailBackPlan {
  /** The topics that are here already have the state `stopped`. */
  readonly report: MirrorReport
  /** Of all their partitions. */
  readonly tails: readonly Tail[]
}

export async function planFailBack(
  cluster: Cluster,
  settings: MirrorSettings,
): Promise<FailBackPlan> {
  const report = await putMirror(cluster, settings, { validateOnly: true, failsBack: true })
  const names = report.topics.flatMap(({ name, state }) => (state === 'stopped' ? name : []))
  return { report, tails: await compare(cluster, settings, names, { isHeld: false }) }
}

/** Whether the log has offsets that the source is not known to have. */
export function hasOwnRecords({ commonEnd, endOffset }: Tail): boolean {
  return commonEnd < endOffset
}

export function whyNotFailBack(tails: readonly Tail[]): string[] {
  return tails.flatMap(({ topic, partition, problem }) =>
    problem === null ? [] : `${topic}:${partition} cannot fail back: ${problem}`,
  )
}

export async function failBack(cluster: Cluster, settings: MirrorSettings, plan: FailBackPlan) {
  const { name } = settings
  const [obstacle] = whyNotFailBack(plan.tails)
  if (obstacle !== undefined) throw new ClientError(obstacle)
  const topics = [...new Set(plan.tails.map(({ topic }) => topic))]
  await putMirror(cluster, settings, { validateOnly: false })
  await changeMirror(cluster, { action: 'hold', name, topics })
  const tails = await compare(cluster, settings, topics, { isHeld: true })
  const [late] = [...whyNotFailBack(tails), ...unplanned(tails, plan.tails)]
  if (late !== undefined) throw unfinished(late)
  const taken = await changeMirror(cluster, { action: 'take-definitions', name, topics })
  const [refusal] = taken.mirrors.flatMap(({ problems }) => problems)
  if (refusal !== undefined) throw unfinished(refusal)
  await rewind(cluster, name, tails)
  for (const own of Map.groupBy(tails, ({ topic }) => topic).values()) {
    await changeMirror(cluster, { action: 'cut', name, tails: own })
  }
  // Last, because the caller's own rights may be among them.
  await changeMirror(cluster, { action: 'take-settings', name })
}

function unfinished(why: string): ClientError {
  return new ClientError(
    `${why}. The topics are read-only, and nothing is cut: run the command again`,
  )
}

function unplanned(tails: readonly Tail[], planned: readonly Tail[]): string[] {
  const shown = new Map(planned.map((one) => [`${one.topic}:${one.partition}`, one]))
  return tails.filter(hasOwnRecords).flatMap(({ topic, partition, commonEnd, endOffset }) => {
    const before = shown.get(`${topic}:${partition}`)
    const isShown =
      before !== undefined && before.endOffset >= endOffset && before.commonEnd <= commonEnd
    return isShown ? [] : `${topic}:${partition} has changed since the plan`
  })
}

/** With `isHeld`, waits until every leader knows that its topic is read-only. */
async function compare(
  cluster: Cluster,
  { security, name, source, pattern }: MirrorSettings,
  names: readonly string[],
  { isHeld }: { readonly isHeld: boolean },
): Promise<Tail[]> {
  const change = { name, source, pattern, action: 'compare', access: encodeAccess(security) }
  const left = names.length === 0 ? [] : await cluster.listTopics(names)
  if (left.length < names.length)
    throw new ClientError('you need Describe on all topics that fail back')
  const tails: Tail[] = []
  while (left.length > 0) {
    const topics: string[] = []
    let count = 0
    while (left.length > 0 && count < concurrentPartitionsMax) {
      const topic = left.pop()
      topics.push(topic?.name ?? '')
      count += topic?.partitions.length ?? 0
    }
    const found = await cluster.retrying(async () => {
      const responses = await changeOnAll(cluster, { ...change, topics })
      const all = responses.flatMap(({ mirrors }) => mirrors.flatMap((one) => one.tails))
      const partitions = new Set(all.map(({ topic, partition }) => `${topic}:${partition}`))
      const isWhole = all.length === count && partitions.size === count
      if (isWhole && (!isHeld || all.every((one) => one.isHeld))) return all
      throw new TimeoutError(`a partition of ${topics.join(', ')} has no leader that is ready`)
    })
    tails.push(...found)
  }
  return tails.sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
}

/** Tries for a while: a coordinator may be loading, or may not know yet that a queue rests. */
async function rewind(cluster: Cluster, name: string, all: readonly Tail[]): Promise<void> {
  const tails = all.filter(({ cutOffset, endOffset }) => cutOffset < endOffset)
  if (tails.length === 0) return
  await cluster.retrying(async () => {
    const responses = await changeOnAll(cluster, { action: 'rewind', name, tails })
    const reports = responses.flatMap(({ mirrors }) => mirrors)
    const done = new Set(reports.flatMap(({ groupPartitions }) => groupPartitions))
    if (responses.every(({ groupPartitionCount }) => groupPartitionCount === done.size)) return
    const [why = 'some groups have no coordinator'] = reports.flatMap(({ problems }) => problems)
    throw new TimeoutError(unfinished(why).message)
  })
}
