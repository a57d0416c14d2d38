// What a consumer does with a message that it has received: acknowledges it, hides it for another
// time, or gives it up. Each is answered once it is stored.

import {
  AckMessageRequest,
  AckMessageResponse,
  ChangeInvisibleDurationRequest,
  ChangeInvisibleDurationResponse,
  DeadLetterRequest,
  StatusResponse,
} from '@samsa/proto/grpc/gen/rocketmq'
import type { LockChanges } from '../calls.ts'
import { grpcItemsMax, invisibleMsMax } from '../limits.ts'
import { retryPrefix } from '../messages/names.ts'
import { settingsOf } from '../share-groups/settings.ts'
import type { Call } from './call.ts'
import { deliveryCountOf, Handles } from './handles.ts'
import { msOf } from './messages.ts'
import { ok, refuse, statusOf } from './status.ts'

type Named = Pick<DeadLetterRequest, 'group' | 'topic'>
type Change = Pick<LockChanges, 'change'> & { readonly durationMs?: number }

/** Push consumers repeat a request after any other error, without end. */
const lost = statusOf('INVALID_RECEIPT_HANDLE', 'the message has gone to another consumer')

/** For each handle: whether its lock was held. */
async function apply(
  call: Call,
  named: Named,
  texts: readonly string[],
  { change, durationMs }: Change,
) {
  const { topics, locks } = call.rocketMq
  const groupId = call.group('READ', call.nameOf(named.group))
  const topic = topics.find(call.topicName('READ', call.nameOf(named.topic)))
  const wasHeld = texts.map(() => false)
  // A retry that a pulling consumer has left goes by the name of its original's topic.
  for (const one of new Set([topic, topics.find(retryPrefix + groupId)])) {
    if (one === undefined) continue
    const queue = { topicId: one.id, groupId }
    const handles = new Handles(queue)
    const own = texts.flatMap((text, at) => {
      const lock = handles.read(text)
      return lock === null ? [] : { ...lock, at }
    })
    const ended = await locks.change(queue, own, change, durationMs)
    for (const lock of own) wasHeld[lock.at] = !ended.has(lock)
  }
  // Only now: the client repeats a request that has failed.
  const wasLeased = texts.map((text) => call.connection.leases.remove(text))
  if (change === 'hide' && wasLeased[0]) call.rocketMq.totals.messages.retried++
  return wasHeld
}

/**
 * Node's push consumer cannot read a list of delays, and so has no retry policy: it asks for each
 * retry at once, and in a FIFO group allows one attempt. So the node applies the group's policy.
 */
function retryOf(call: Call, request: Pick<DeadLetterRequest, 'group' | 'receiptHandle'>) {
  const { delaysMs, attemptsMax } = settingsOf(call.rocketMq, call.nameOf(request.group))
  const count = deliveryCountOf(request.receiptHandle)
  if (count >= attemptsMax) return null
  return { change: 'hide', durationMs: delaysMs[count - 1] ?? delaysMs.at(-1) ?? 0 } as const
}

export async function acknowledge(call: Call): Promise<void> {
  const request = await call.request(AckMessageRequest)
  const texts = request.entries.map(({ receiptHandle }) => receiptHandle)
  if (texts.length === 0 || texts.length > grpcItemsMax) {
    refuse('BAD_REQUEST', `a request must have 1 to ${grpcItemsMax} entries`)
  }
  const wasHeld = await apply(call, request, texts, { change: 'accept' })
  const entries = request.entries.map((one, at) => ({ ...one, status: wasHeld[at] ? ok : lost }))
  const isMixed = wasHeld.includes(true) && wasHeld.includes(false)
  const status = isMixed ? statusOf('MULTIPLE_RESULTS') : wasHeld[0] ? ok : lost
  call.send(AckMessageResponse, { status, entries })
}

/** A simple consumer asks for more time by this, and a push consumer for a retry. */
export async function changeInvisibleDuration(call: Call): Promise<void> {
  const request = await call.request(ChangeInvisibleDurationRequest)
  const { receiptHandle, invisibleDuration, suspend } = request
  if (suspend) refuse('UNSUPPORTED', 'Samsa does not support lite topics')
  const durationMs = msOf(invisibleDuration)
  // A step of the group's own retries may be longer.
  const { retryDelaysMs } = call.rocketMq.services.sharePartitions.settingsOf(
    call.nameOf(request.group),
  )
  const maxMs = Math.max(invisibleMsMax, ...(retryDelaysMs ?? []))
  if (durationMs < 0 || durationMs > maxMs) {
    refuse('ILLEGAL_INVISIBLE_TIME', `the invisible time must be 0 to ${maxMs} ms`)
  }
  const hasNoPolicy = durationMs === 0 && call.connection.leases.has(receiptHandle)
  const retry = hasNoPolicy ? retryOf(call, request) : null
  const change = retry ?? ({ change: 'hide', durationMs } as const)
  const [wasHeld] = await apply(call, request, [receiptHandle], change)
  call.send(ChangeInvisibleDurationResponse, { status: wasHeld ? ok : lost, receiptHandle })
}

/** Succeeds also if another consumer has the message by now, or this one would never go on. */
export async function forwardToDeadLetters(call: Call): Promise<void> {
  const request = await call.request(DeadLetterRequest)
  const retry = request.maxDeliveryAttempts === 1 ? retryOf(call, request) : null
  const change = retry ?? ({ change: 'reject' } as const)
  const [wasHeld] = await apply(call, request, [request.receiptHandle], change)
  if (wasHeld && retry === null) call.rocketMq.totals.messages.dead_lettered++
  call.send(StatusResponse, { status: ok })
}
