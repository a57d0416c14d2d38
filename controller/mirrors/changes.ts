// Decides the life of mirrors: their settings, the states of their topics, and their end. Pure.

import { type Decision, decided, Refusal } from '../decision.ts'
import type { MetadataImage, MirrorImage, MirrorState, MirrorTopic } from '../image.ts'
import { mirrorsMax } from '../limits.ts'
import type { NewRecord } from '../records/record.ts'
import type { EndMirror, Outcome, PutMirror, SetMirrorState } from '../requests.ts'
import { topicNameProblem } from '../topic-names.ts'
import { withUserMarks } from './state.ts'

export function putMirror(
  image: MetadataImage,
  { validateOnly, ...desired }: PutMirror,
): Decision<Outcome> {
  return decided(() => {
    const known = image.mirrors.get(desired.name)
    const problem = problemOf(image, desired, known)
    if (problem !== null) throw new Refusal('INVALID_REQUEST', problem)
    const userMarks = withUserMarks(known, desired.userMarks)
    const mirror = { isFinished: false, aclIds: [], quotaKeys: [], ...known, ...desired, userMarks }
    // Those of a promotion that was given up.
    const resumed = topicsOfMirror(image, desired.name)
      .filter(({ state }) => state === 'paused')
      .map((topic) => ({ type: 'mirrorTopic', ...topic, state: 'mirroring' }) as const)
    return validateOnly ? [] : [{ type: 'mirror', ...mirror }, ...resumed]
  })
}

function problemOf(
  image: MetadataImage,
  { name, sourceClusterId, bytesPerSecond }: Omit<PutMirror, 'validateOnly'>,
  known: MirrorImage | undefined,
): string | null {
  if (topicNameProblem(name) !== null) return 'A mirror is named by letters, digits, ., _ and -.'
  if (bytesPerSecond < 0) return 'The rate cannot be negative.'
  if (known === undefined) {
    return image.mirrors.size < mirrorsMax ? null : `There are ${mirrorsMax} mirrors already.`
  }
  if (known.isFinished) return `Mirror ${name} is promoted: delete it, or choose another name.`
  if (known.sourceClusterId === sourceClusterId) return null
  return `Mirror ${name} is of cluster ${known.sourceClusterId}, not of ${sourceClusterId}.`
}

/** Once markers may have been written, a topic differs from its source, and cannot follow again. */
const nextStates: Readonly<Record<MirrorState, readonly MirrorState[]>> = {
  mirroring: ['stopped', 'paused', 'aborting'],
  stopped: ['aborting'],
  paused: ['mirroring', 'stopped', 'aborting', 'promoted'],
  aborting: ['promoted'],
  promoted: [],
}

export function setMirrorState(
  image: MetadataImage,
  { mirror, topicIds, state, reason }: SetMirrorState,
): Decision<Outcome> {
  return decided(() =>
    [...new Set(topicIds)].flatMap((id): NewRecord[] => {
      const name = image.topicsById.get(id)?.name ?? id
      const topic = image.mirrorTopics.get(name)
      if (topic?.mirror !== mirror) {
        throw new Refusal('INVALID_REQUEST', `Mirror ${mirror} has no topic ${name}.`)
      }
      if (topic.state === state) return []
      if (!nextStates[topic.state].includes(state)) {
        throw new Refusal('INVALID_REQUEST', `Topic ${name} is ${topic.state}.`)
      }
      return [{ type: 'mirrorTopic', ...topic, state, reason }]
    }),
  )
}

export function topicsOfMirror(image: MetadataImage, name: string): MirrorTopic[] {
  return [...image.mirrorTopics.values()].filter(({ mirror }) => mirror === name)
}

/** Deletes no topic. While one is read-only, a deleted mirror stays, without its credentials. */
export function endMirror(image: MetadataImage, { name, deletes }: EndMirror): Decision<Outcome> {
  return decided(() => {
    const known = image.mirrors.get(name)
    if (known === undefined) throw new Refusal('RESOURCE_NOT_FOUND', `There is no mirror ${name}.`)
    const ended = { type: 'mirror', ...known, access: Buffer.alloc(0) } as const
    const topics = topicsOfMirror(image, name)
    const left = topics.find(({ state }) => state !== 'promoted')
    if (left !== undefined) {
      if (deletes) return [{ ...ended, source: '' }]
      throw new Refusal('INVALID_REQUEST', `Topic ${left.name} is not promoted yet.`)
    }
    if (!deletes && known.source !== '') return [{ ...ended, isFinished: true }]
    return [
      ...topics.map((topic) => ({ type: 'mirrorTopic', ...topic, isRemoved: true }) as const),
      { ...ended, isRemoved: true },
    ]
  })
}
