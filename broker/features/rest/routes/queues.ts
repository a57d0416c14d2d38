// Works a queue as in SQS: receive messages, and settle each by its receipt. `/queues/NAME` is the
// topic NAME with the share group NAME.queue, as for AMQP, unless the request names another group.

import {
  anyObject,
  integers,
  listOf,
  objectOf,
  orNull,
  type Shape,
  text,
  type ValuesOf,
} from '@samsa/base/json-shape'
import { jobGroupOf, progressBytesMax, resultBytesMax } from '@samsa/proto/record/jobs'
import { servesShareGroups } from '../../../protocols/shared/group-features.ts'
import { isQueue } from '../../../protocols/shared/rules/queues.ts'
import { refuseInternal } from '../../../protocols/shared/rules/topics.ts'
import { releaseDelayLimit } from '../../../protocols/shared/share-requests.ts'
import { requestedMsMax } from '../../../queues/share-partition/limits.ts'
import { countJobs } from '../../jobs/counts.ts'
import { checkExisting } from '../../jobs/declare.ts'
import { codes, RestError, refuse, topicGone } from '../errors.ts'
import type { Call } from '../http/call.ts'
import { type Parameter } from '../http/parameters.ts'
import { type Route } from '../http/route.ts'
import { anyJson, fieldsIn } from '../json/fields.ts'
import { groupCharsMax, lockMsMin, recordsPerPageMax } from '../limits.ts'
import { Receipts } from '../queues/receipt.ts'
import { listReply, queueOrNew } from './produce.ts'
import { bytesOf, format, max, showAll, waitMs } from './read.ts'
import { int32Max, integer, json, named, request } from './shapes.ts'

const group: Parameter = {
  name: 'group',
  in: 'query',
  description: "The share group. The default is the queue's name with .queue.",
  schema: { type: 'string', pattern: '.', maxLength: groupCharsMax },
}
const lockMs: Parameter = {
  name: 'lockMs',
  in: 'query',
  description: "How long the locks last. The default is the group's share.record.lock.duration.ms.",
  schema: integers(lockMsMin, requestedMsMax),
}
const delayMs: Parameter = {
  name: 'delayMs',
  in: 'query',
  description: "The pause before the next delivery, instead of the group's.",
  schema: integers(0, int32Max),
}

/** What a worker may tell beside its receipts. */
const fieldOf = {
  acknowledge: 'result',
  release: 'error',
  reject: 'error',
  renew: 'progress',
} as const

const reports = { result: anyJson, error: text, progress: anyJson }
const receiptList = { receipts: listOf(text, 1, recordsPerPageMax) }
type Settlement = ValuesOf<typeof receiptList> & Partial<ValuesOf<typeof reports>>

function settling(outcome: keyof typeof fieldOf, summary: string, ...more: Parameter[]): Route {
  const body: Shape<Settlement> = request(receiptList, {
    [fieldOf[outcome]]: reports[fieldOf[outcome]],
  })
  return {
    name: outcome,
    method: 'POST',
    path: `/queues/{queue}/${outcome}`,
    summary,
    parameters: [group, ...more],
    takes: json(body),
    returns: json(objectOf({ results: listOf(anyObject) })),
    handle: (call) => settle(call, outcome, body),
  }
}

export const queueRoutes: readonly Route[] = [
  {
    name: 'count',
    method: 'GET',
    path: '/queues/{queue}',
    summary: 'Counts the messages of a queue by their state.',
    parameters: [group],
    returns: json(
      objectOf({ ready: integer, running: integer, delayed: integer, dead: orNull(integer) }),
    ),
    handle: count,
  },
  {
    name: 'receive',
    method: 'POST',
    path: '/queues/{queue}/receive',
    summary: 'Locks the next messages, and returns each with a receipt.',
    parameters: [group, max(1), waitMs, lockMs, format],
    returns: json(objectOf({ messages: listOf(named('Message')), lockMs: integer })),
    handle: receive,
  },
  settling('acknowledge', 'Finishes messages.'),
  settling('release', 'Has messages delivered again.', delayMs),
  settling('reject', 'Gives messages up, which makes them dead letters.'),
  settling('renew', 'Starts the locks of messages again.', lockMs),
]

/** Checks the rights, and returns the names of the topic and the group. */
function admit(call: Call) {
  const name = call.topicName('READ')
  const groupId = call.parameters.text('group') ?? jobGroupOf(name)
  call.caller.require('READ', 'GROUP', groupId)
  refuseInternal(call.rest.services, name)
  if (!servesShareGroups(call.rest.services)) {
    refuse('conflict', 'queues need the feature level share.version=1: finalize the upgrade')
  }
  return { name, groupId }
}

async function count(call: Call) {
  const { services } = call.rest
  const topic = call.topic('DESCRIBE')
  const groupId = call.parameters.text('group') ?? jobGroupOf(topic.name)
  call.caller.require('DESCRIBE', 'GROUP', groupId)
  // Counting would create the group.
  if (!isQueue(services, { name: topic.name, groupId })) {
    refuse('noTopic', `${topic.name} is not a queue of the group ${groupId}`)
  }
  const { ready, locked, held, dying, dead } = await countJobs(services, topic, groupId)
  // As in @samsa/client, a job runs until its dead letter is written.
  return { json: { ready, running: locked + dying, delayed: held, dead } }
}

async function receive(call: Call) {
  const { rest, parameters, caller, exchange, signal } = call
  const { name, groupId } = admit(call)
  const lockMs = lockMsOf(call, groupId)
  if (!/^\s*(\{\s*\}\s*)?$/.test((await call.body()).toString())) {
    refuse('malformed', 'a receive has no body: give its parameters in the URL')
  }
  await call.throttle('fetchBytes')
  const queue = { topicId: (await queueOrNew(call, name, groupId)).id, groupId }
  const size = { recordsMax: parameters.number('max') ?? 1, bytesMax: call.pageBytes }
  const take = { ...queue, ...size, lockMs, memberId: `http@${caller.identity.host}` }
  const messages = await rest.receiver.receive(take, parameters.number('waitMs') ?? 0, signal)
  if (messages === null) throw topicGone()
  try {
    if (messages.length > 0) exchange.checkResponseRoom(bytesOf(messages))
    const receipts = new Receipts(queue)
    const opening = '{"messages":['
    const output = await showAll(call, name, messages, {
      before: (one, at) =>
        `${at === 0 ? opening : ','}{"receipt":"${receipts.of(one)}","deliveryCount":${one.deliveryCount},`,
    })
    if (signal.aborted && messages.length > 0) refuse('unavailable', 'the request has been ended')
    output.addText(`${messages.length === 0 ? opening : ''}],"lockMs":${lockMs}}`)
    return { json: output.bytes }
  } catch (error) {
    // If this fails, too, the locks expire.
    await rest.outcomes.settle(queue, messages, 'return')
    throw error
  }
}

async function settle(call: Call, outcome: keyof typeof fieldOf, body: Shape<Settlement>) {
  const { name, groupId } = admit(call)
  const { services, outcomes } = call.rest
  const durationMs = outcome === 'renew' ? renewalMsOf(call, groupId) : delayMsOf(call, groupId)
  const field = fieldOf[outcome]
  const fields = fieldsIn(body, await call.body())
  const error = fields.get('error')
  const reported = fields.get('result') ?? fields.get('progress')
  const texts = [...fields.get('receipts')]
  const topic = services.metadata().topicsByName.get(name)
  if (topic === undefined) refuse('noTopic', `the topic ${name} does not exist`)
  if (reported !== undefined) {
    const bytesMax = field === 'result' ? resultBytesMax : progressBytesMax
    if (reported.length > bytesMax) refuse('tooLarge', `${field} can have ${bytesMax} bytes`)
    if (texts.length > 1 || groupId !== jobGroupOf(name)) {
      refuse('invalid', `a ${field} needs a single receipt, of the group ${jobGroupOf(name)}`)
    }
    checkExisting(services, name)
  }
  const queue = { topicId: topic.id, groupId }
  const receipts = new Receipts(queue)
  const read = texts.map((one) => receipts.read(one))
  const deliveries = read.filter((one) => one !== null)
  const results = (
    await outcomes.settle(queue, deliveries, outcome, {
      durationMs,
      error,
      reported: reported?.toString(),
    })
  ).values()
  const foreign = new RestError(
    codes.invalid,
    `this is no receipt of ${name} in the group ${groupId}`,
  )
  const all = read.map((one) => (one === null ? foreign : (results.next().value ?? null)))
  return listReply(all, () => ({}))
}

function lockMsOf({ rest, parameters }: Call, groupId: string): number {
  const { recordLockDurationMs: ownMs, mayRenew } =
    rest.services.sharePartitions.settingsOf(groupId)
  const givenMs = parameters.number('lockMs') ?? ownMs
  if (mayRenew || givenMs <= ownMs) return givenMs
  return refuse('conflict', `lockMs may be up to ${ownMs} (share.record.lock.duration.ms)`)
}

function renewalMsOf(call: Call, groupId: string): number {
  if (call.rest.services.sharePartitions.settingsOf(groupId).mayRenew)
    return lockMsOf(call, groupId)
  return refuse('conflict', `the group ${groupId} has share.renew.acknowledge.enable=false`)
}

function delayMsOf({ rest, parameters }: Call, groupId: string): number {
  const maxMs = Math.max(requestedMsMax, releaseDelayLimit(rest.services, groupId).maxMs)
  const givenMs = parameters.number('delayMs') ?? 0
  if (givenMs <= maxMs) return givenMs
  return refuse('conflict', `delayMs may be up to ${maxMs}: for more, set share.retry.delays`)
}
