// Carries out a client's change of a mirror. Settings are first tried on the source.

import { ControllerError } from '@samsa/controller/errors'
import type { MirrorState } from '@samsa/controller/image'
import type { Outcome } from '@samsa/controller/requests'
import type { MirrorChange, MirrorReport } from '@samsa/proto/kafka/mirrors'
import { BrokerError } from '../../runtime/errors.ts'
import type { MirrorContext } from './context.ts'
import { emptyRound } from './link.ts'
import { type Mirrors, reportOf } from './mirrors.ts'
import { reasonOf, Source } from './source.ts'
import { readTopics } from './source-metadata.ts'
import { readRights, readUpstream, withoutPassword } from './source-rights.ts'

/** Room for all public authorities as trusted ones. */
const accessBytesMax = 512 * 1024
const askedStates: readonly MirrorState[] = ['mirroring', 'paused', 'aborting', 'promoted']

/** Rejects with a BrokerError or a ControllerError. */
export async function changeMirror(
  change: MirrorChange,
  mirrors: Mirrors,
  context: MirrorContext,
): Promise<MirrorReport[]> {
  const { action, name } = change
  if (action === 'plan' || action === 'put') return [await put(change, context)]
  const image = context.metadata()
  const mirror = image.mirrors.get(name)
  if (mirror === undefined) throw new BrokerError('RESOURCE_NOT_FOUND', 'There is no such mirror.')
  if (action === 'sync' || action === 'abort') return [await mirrors[action](mirror)]
  const state = askedStates.find((known) => known === action)
  if (state !== undefined) {
    const topicIds = change.topics.map((topic) => image.topicsByName.get(topic)?.id ?? topic)
    check(await context.controller.setMirrorState({ mirror: name, topicIds, state, reason: '' }))
  } else if (action === 'finish' || action === 'delete') {
    check(await context.controller.endMirror({ name, deletes: action === 'delete' }))
  } else throw new BrokerError('INVALID_REQUEST', 'This broker does not know that action.')
  return []
}

function check({ error, message }: Outcome): void {
  if (error !== 'NONE') throw new ControllerError(error, message ?? error)
}

async function put(change: MirrorChange, context: MirrorContext): Promise<MirrorReport> {
  const { controller } = context
  const { name, source, pattern, bytesPerSecond, followsRights, access } = change
  const { sourceClusterId, topics, users, leftOut, problems } = await tryOut(change, context)
  const validateOnly = change.action === 'plan'
  const settings = { name, source, pattern, bytesPerSecond, followsRights }
  check(await controller.putMirror({ ...settings, access, sourceClusterId, validateOnly }))
  const image = context.metadata()
  const given = new Set(
    withoutPassword(
      change.users.map((user) => user.name),
      image,
    ),
  )
  // The controller takes one change of a user at a time.
  const missing = change.users.filter((user) => given.has(user.name) && !validateOnly)
  for (const upsertions of Map.groupBy(missing, ({ mechanism }) => mechanism).values()) {
    for (const one of await controller.alterScramCredentials({ upsertions, deletions: [] }))
      check(one)
  }
  const usersWithoutPassword = withoutPassword(users, image).filter((user) => !given.has(user))
  return reportOf(
    { ...settings, isFinished: false },
    { ...emptyRound(), leftOut, problems, usersWithoutPassword },
    topics.map((topic) => ({ ...topic, state: 'mirroring', reason: '', partitions: [] })),
  )
}

async function tryOut(change: MirrorChange, context: MirrorContext) {
  let source: Source | undefined
  try {
    if (change.access.length > accessBytesMax) throw new Error('its keys are too large')
    source = new Source(change, null)
    const found = await readTopics(source, change, context)
    const sourceClusterId = source.cluster.clusterId ?? ''
    // Ids alone do not tell: the images of containers give every cluster the same.
    const { clusterId, brokers } = context.metadata()
    const isOwn = source.cluster.brokers.every(({ id, host, port }) =>
      brokers.get(id)?.endpoints.some((own) => own.host === host && own.port === port),
    )
    if (isOwn && sourceClusterId === clusterId) throw new Error('it is this cluster')
    const upstream = change.followsRights ? await readUpstream(source, context.metadata()) : null
    if (upstream?.circle) throw new Error(upstream.circle)
    const rights = change.followsRights ? await readRights(source) : null
    const leftOut = [...(rights?.leftOut ?? []), ...found.leftOut]
    return { ...found, leftOut, sourceClusterId, users: rights?.users ?? [] }
  } catch (error) {
    const message = `The source cannot be used: ${reasonOf(error)}`
    throw new BrokerError('INVALID_CONFIG', message, { cause: error })
  } finally {
    source?.close()
  }
}
