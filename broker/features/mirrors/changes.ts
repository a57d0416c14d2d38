// Carries out a client's change of a mirror. Settings are first tried on the source.

import { ControllerError } from '@samsa/controller/errors'
import type { MirrorImage, MirrorState } from '@samsa/controller/image'
import type { Outcome } from '@samsa/controller/requests'
import { mqttRetainedTopic } from '@samsa/controller/topic-names'
import type { MirrorChange, MirrorReport } from '@samsa/proto/kafka/mirrors'
import { BrokerError } from '../../runtime/errors.ts'
import type { MirrorContext } from './context.ts'
import { definitionChanges } from './definition-changes.ts'
import {
  cutTopics,
  type FailBack,
  hold,
  onlyHere,
  rejoiningTopics,
  rewindGroups,
  takeOverDefinitions,
} from './fail-back.ts'
import { comparisonOf } from './followed-definitions.ts'
import { groupsUnlisted } from './group-offsets.ts'
import { emptyRound, type Round } from './link.ts'
import { type Mirrors, reportOf } from './mirrors.ts'
import { reasonOf, Source } from './source.ts'
import { readGroupConfigs } from './source-configs.ts'
import { type Extras, type ExtrasRead, SourceExtras } from './source-extras.ts'
import { readTopics, type SourceTopics } from './source-metadata.ts'
import { readRights, readUpstream } from './source-rights.ts'
import { marksOf, passwordsIn, usersLeftOut, withoutPassword } from './source-users.ts'
import { tailsOf } from './tails.ts'

/** Room for all public authorities as trusted ones. */
const accessBytesMax = 512 * 1024
const requestedStates: readonly MirrorState[] = ['mirroring', 'paused', 'aborting', 'promoted']

/** Rejects with a BrokerError or a ControllerError. */
export async function changeMirror(
  change: MirrorChange,
  mirrors: Mirrors,
  context: MirrorContext,
): Promise<MirrorReport[]> {
  const { action, name } = change
  if (['plan', 'plan-back', 'put'].includes(action)) return [await put(change, context)]
  if (action === 'compare') {
    const tails = await withSource(change, context, ({ source, extras }) =>
      tailsOf(change.topics, { source, isStored: extras !== null, context }),
    )
    return [reportOf({ ...change, isFinished: false }, { ...emptyRound(), tails }, [])]
  }
  const image = context.metadata()
  const mirror = image.mirrors.get(name)
  if (mirror === undefined) throw new BrokerError('RESOURCE_NOT_FOUND', 'There is no such mirror.')
  if (action === 'sync' || action === 'abort') return [await mirrors[action](mirror)]
  const state = requestedStates.find((known) => known === action)
  if (state !== undefined) {
    const topicIds = change.topics.map((topic) => image.topicsByName.get(topic)?.id ?? topic)
    check(await context.controller.setMirrorState({ mirror: name, topicIds, state, reason: '' }))
    if (state === 'promoted' && change.topics.includes(mqttRetainedTopic)) {
      // So that commands show the retained messages. If it fails, the first client does it.
      const warn = (error: unknown) => context.logger.warn({ error }, 'MQTT has not started')
      await context.startMqtt().catch(warn)
    }
  } else if (action === 'finish' || action === 'delete') {
    check(await context.controller.endMirror({ name, deletes: action === 'delete' }))
  } else
    return [
      reportOf(mirror, { ...emptyRound(), ...(await failBackStep(change, mirror, context)) }, []),
    ]
  return []
}

async function failBackStep(
  change: MirrorChange,
  mirror: MirrorImage,
  context: MirrorContext,
): Promise<Partial<Round>> {
  switch (change.action) {
    case 'hold':
      for (const one of await withSource(mirror, context, (at) => hold(at, change.topics)))
        check(one)
      return {}
    case 'take-definitions':
      return { problems: await takeOverDefinitions(change, context) }
    case 'rewind':
      return rewindGroups(change.tails, context).then(
        (groupPartitions) => ({ groupPartitions }),
        (error: unknown) => ({ problems: [reasonOf(error)] }),
      )
    case 'cut':
      for (const one of await cutTopics(change, context)) check(one)
      return {}
    case 'take-settings':
      check(await context.controller.takeOverSettings(mirror.name))
      return {}
    default:
      throw new BrokerError('INVALID_REQUEST', 'This broker does not know that action.')
  }
}

function check({ error, message }: Outcome): void {
  if (error !== 'NONE') throw new ControllerError(error, message ?? error)
}

async function put(change: MirrorChange, context: MirrorContext): Promise<MirrorReport> {
  const { controller } = context
  const { name, source, pattern, bytesPerSecond, followsRights, access } = change
  const { sourceClusterId, topics, users, ...remarks } = await withSource(change, context, (at) =>
    dryRun(change, at),
  )
  const validateOnly = change.action !== 'put'
  const settings = { name, source, pattern, bytesPerSecond, followsRights }
  const image = context.metadata()
  const provided = new Set(
    withoutPassword(
      [...change.users, ...change.hashes].map((user) => user.name),
      image,
    ),
  )
  const brought = [...change.users, ...change.hashes].filter((user) => provided.has(user.name))
  const userMarks = [...(await marksOf(brought)).values()]
  check(
    await controller.putMirror({ ...settings, access, sourceClusterId, userMarks, validateOnly }),
  )
  // The controller takes one change of a user at a time.
  const missing = change.users.filter((user) => provided.has(user.name) && !validateOnly)
  for (const upsertions of Map.groupBy(missing, ({ mechanism }) => mechanism).values()) {
    for (const one of await controller.alterScramCredentials({ upsertions, deletions: [] }))
      check(one)
  }
  for (const { name: user, ...hash } of validateOnly ? [] : change.hashes) {
    if (provided.has(user)) check(await controller.setPasswordHash({ name: user, hash }))
  }
  const usersWithoutPassword = withoutPassword(users.names ?? [], image).filter(
    (user) => !provided.has(user),
  )
  const here = await marksOf([...passwordsIn(image), ...brought])
  const leftOut = [...usersLeftOut(users, here), ...remarks.leftOut]
  return reportOf(
    { ...settings, isFinished: false },
    { ...emptyRound(), ...remarks, leftOut, usersWithoutPassword },
    topics.map((topic) => ({ ...topic, reason: '', partitions: [] })),
  )
}

/** With a connection of its own, because the mirror may not exist yet. */
async function withSource<T>(
  settings: Pick<MirrorImage, 'name' | 'pattern' | 'source' | 'access'>,
  context: MirrorContext,
  use: (at: FailBack & ExtrasRead) => Promise<T>,
): Promise<T> {
  let source: Source | undefined
  try {
    if (settings.access.length > accessBytesMax) throw new Error('its keys are too large')
    source = new Source(settings, null)
    await source.topics([])
    // Ids alone do not tell: the images of containers give every cluster the same.
    const { clusterId, brokers } = context.metadata()
    const isOwn = source.cluster.brokers.every(({ id, host, port }) =>
      brokers.get(id)?.endpoints.some((own) => own.host === host && own.port === port),
    )
    if (isOwn && source.cluster.clusterId === clusterId) throw new Error('it is this cluster')
    const read = await new SourceExtras(source, context).read()
    return await use({ source, settings, context, ...read })
  } catch (error) {
    const message = `The source cannot be used: ${reasonOf(error)}`
    throw new BrokerError('INVALID_CONFIG', message, { cause: error })
  } finally {
    source?.close()
  }
}

async function dryRun(change: MirrorChange, at: FailBack & ExtrasRead) {
  const { source, context, extras } = at
  const failsBack = change.action === 'plan-back'
  const rejoining = new Set((failsBack ? await rejoiningTopics(at) : []).map(({ name }) => name))
  const found = await readTopics(source, { ...change, extras, rejoining }, context)
  const upstream = change.followsRights ? await readUpstream(source, context.metadata()) : null
  if (upstream?.circle) throw new Error(upstream.circle)
  const scope = { mirror: change, coming: found.topics.map(({ name }) => name) }
  const rights = change.followsRights ? await readRights(source, context, scope) : null
  const skipped = extras?.followedGroups ?? []
  const configs = await readGroupConfigs(source, skipped, context.config())
  const leftOut = [
    ...(rights?.leftOut ?? []),
    ...((await source.cluster.serves('listGroups')) ? [] : [groupsUnlisted]),
    ...at.leftOut,
    ...found.leftOut,
    ...(extras && !failsBack ? definitionsLeftOut(extras, found, at) : []),
    ...(configs?.leftOut ?? []),
  ]
  return {
    sourceClusterId: source.cluster.clusterId ?? '',
    topics: found.topics.map((one) => ({
      ...one,
      state: rejoining.has(one.name) ? 'stopped' : 'mirroring',
    })),
    users: { names: rights?.users ?? null, marks: extras?.passwordMarks ?? null },
    leftOut,
    problems: found.problems,
    onlyHere: failsBack ? await onlyHere(at, rejoining, rights) : [],
  }
}

/** As if the topics were here already. */
function definitionsLeftOut(
  extras: Extras,
  { topics }: SourceTopics,
  { settings, context }: FailBack,
) {
  const present = comparisonOf(extras, context.metadata(), settings.name)
  const coming = new Map(topics.map((one) => [one.name, { id: '', sourceId: one.sourceTopicId }]))
  const topicOf = (name: string) => present.topicOf(name) ?? coming.get(name) ?? null
  return definitionChanges({ ...present, topicOf }).leftOut
}
