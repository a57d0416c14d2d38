// Makes the topics of a mirror writable. Each attempt starts from the cluster's state, so one that
// was interrupted is simply made again. Copying stops before the last check, so that no leader
// appends the start of a transaction whose end would never come.

import { ClientError, withHintKey } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { counted } from '../counted.ts'
import { pause } from '../retry.ts'
import { changeMirror, describeMirrors, runOnMirror } from './requests.ts'
import { isReported, type MirrorStatus, type MirrorTopicStatus } from './status.ts'

/** How long the source must get no record. */
const quietMs = 2_000

/** Waiting cannot help. */
export class PromotionError extends ClientError {
  override readonly name = 'PromotionError'
}

export interface Promotion {
  readonly name: string
  /** None: all, and then nothing follows any more. */
  readonly topics: readonly string[]
  readonly force: boolean
}

/** The chosen topics that are not promoted yet. */
export function chosenTopics(status: MirrorStatus, { topics }: Promotion): MirrorTopicStatus[] {
  const unknown = topics.find((name) => status.topics.every((topic) => topic.name !== name))
  if (unknown !== undefined)
    throw new PromotionError(`mirror ${status.name} has no topic ${unknown}`)
  return status.topics.filter(
    ({ name, state }) => state !== 'promoted' && (topics.length === 0 || topics.includes(name)),
  )
}

export async function findMirror(cluster: Cluster, name: string): Promise<MirrorStatus> {
  const found = (await describeMirrors(cluster)).find((mirror) => mirror.name === name)
  if (found === undefined)
    throw withHintKey(new PromotionError(`there is no mirror ${name}`), 'unknown-mirror')
  return found
}

/** What a promotion without force waits for. Throws if waiting cannot help. */
export function obstaclesOf(status: MirrorStatus, promotion: Promotion): string[] {
  const topics = chosenTopics(status, promotion)
  if (topics.length === 0) return promotion.topics.length === 0 ? status.problems : []
  const stuck = topics.find(({ state }) => state === 'stopped' || state === 'aborting')
  if (stuck !== undefined || status.state === 'deleted') {
    const what = stuck ? `topic ${stuck.name} is ${stuck.state}` : 'the mirror is deleted'
    throw new PromotionError(`${what}, so it can only be promoted by force`)
  }
  const names = new Set(topics.map(({ name }) => name))
  const unsettled = status.unsettled.filter((one) => one.topics.some((name) => names.has(name)))
  return [
    ...status.problems,
    ...topics.flatMap((topic) => whyBehind(topic) ?? []),
    ...unsettled.map(({ reason }) => reason),
    ...(status.coversGroups ? [] : ['the offsets of some groups have not been brought']),
  ]
}

function whyBehind(topic: MirrorTopicStatus): string | null {
  const { name, lag, problem, partitions } = topic
  if (lag === null) return `topic ${name}: ${problem ?? 'its lag is not known yet'}`
  if (lag > 0) return `topic ${name} is ${counted(lag, 'record')} behind`
  if (openIn(topic) > 0) return `topic ${name} has ${counted(openIn(topic), 'open transaction')}`
  const isCaughtUp = partitions.every(
    (one) => one.isCommitted && one.endOffset === one.sourceEndOffset,
  )
  return isCaughtUp ? null : `topic ${name} is still being written at the source`
}

function openIn({ partitions }: MirrorTopicStatus): number {
  return partitions.reduce((sum, { openTransactions }) => sum + openTransactions, 0)
}

/** What a promotion by force may lose. */
export function lossesOf(status: MirrorStatus, promotion: Promotion): string[] {
  const lines = chosenTopics(status, promotion).map((topic) => {
    const { name, lag, partitions } = topic
    const ends = partitions.map(({ index, endOffset }) => `${index}:${endOffset}`).join(' ')
    const behind = lag === null ? 'how many is not known' : `${lag} when it last answered`
    const open =
      openIn(topic) === 0 ? '' : `; ${counted(openIn(topic), 'open transaction')} aborted`
    return `topic ${name}: lacks the source's records from ${ends} on (${behind})${open}`
  })
  const general =
    'groups may read records again, and a transaction may be whole in only some of its partitions'
  const held =
    'if the source is Samsa, delayed records that fell due in its last seconds may be lost or come twice'
  return lines.length === 0 ? [] : [...lines, general, held]
}

/** Returns what the next attempt waits for; nothing once the topics are promoted. */
export async function tryToPromote(cluster: Cluster, promotion: Promotion): Promise<string[]> {
  const { name, topics, force } = promotion
  const obstacles = await (force ? byForce : inOrder)(cluster, promotion)
  if (obstacles.length > 0) return obstacles
  // Until every leader knows, a producer could be refused; and a new topic may have come.
  const [left] = chosenTopics(await findMirror(cluster, name), promotion)
  if (left !== undefined) return [`topic ${left.name} is ${left.state}`]
  if (topics.length === 0) await changeMirror(cluster, { action: 'finish', name })
  return []
}

async function setState(
  cluster: Cluster,
  name: string,
  action: string,
  of: readonly MirrorTopicStatus[],
) {
  if (of.length > 0)
    await changeMirror(cluster, { action, name, topics: of.map((one) => one.name) })
}

const unlike = (topics: readonly MirrorTopicStatus[], requested: string) =>
  topics.flatMap(({ name, state }) => (state === requested ? [] : `topic ${name} is ${state}`))

async function inOrder(cluster: Cluster, promotion: Promotion): Promise<string[]> {
  const { name } = promotion
  const before = await runOnMirror(cluster, name, 'sync')
  const topics = chosenTopics(before, promotion)
  const waits = [...obstaclesOf(before, promotion), ...unlike(topics, 'mirroring')]
  await setState(
    cluster,
    name,
    'mirroring',
    topics.filter(({ state }) => state === 'paused'),
  )
  if (waits.length > 0 || topics.length === 0) return waits

  await setState(cluster, name, 'paused', topics)
  await pause(quietMs, cluster.signal)
  const after = await runOnMirror(cluster, name, 'sync')
  const late = [
    ...obstaclesOf(after, promotion),
    ...unlike(chosenTopics(after, promotion), 'paused'),
  ]
  await setState(cluster, name, late.length === 0 ? 'promoted' : 'mirroring', topics)
  return late
}

async function byForce(cluster: Cluster, promotion: Promotion): Promise<string[]> {
  const { name } = promotion
  const chosen = chosenTopics(await findMirror(cluster, name), promotion)
  await setState(
    cluster,
    name,
    'aborting',
    chosen.filter(({ state }) => state !== 'changing'),
  )
  const topics = chosenTopics(await runOnMirror(cluster, name, 'abort'), promotion)
  const isClosed = (topic: MirrorTopicStatus) =>
    topic.state === 'aborting' &&
    isReported(topic) &&
    topic.partitions.every((one) => one.isCommitted && one.openTransactions === 0)
  await setState(cluster, name, 'promoted', topics.filter(isClosed))
  return topics.flatMap((one) => (isClosed(one) ? [] : `topic ${one.name} waits for its replicas`))
}
