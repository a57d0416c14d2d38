// Carries out what a connection asks of its stored session. Every request may come again after a
// lost response.

import type { Message } from '@samsa/proto/mqtt/message'
import { sharedOf } from '@samsa/proto/mqtt/names'
import { isFailure, MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { crc32c } from '@samsa/proto/record/crc32c'
import { assert, assertNever } from '../../../runtime/assert.ts'
import type { Positions } from '../feed/types.ts'
import type { Request } from '../session/protocol.ts'
import type { Router } from '../session/router.ts'
import type { Requested } from '../session/subscriptions.ts'
import type { OnResponse } from '../session/types.ts'
import type { Member } from './entry.ts'
import type { Outbox } from './outbox.ts'

export interface RequestHost {
  readonly router: Router
  readonly outbox: Outbox
  readonly positions: Positions
  checkpoint(): void
}

export interface RequestContext {
  readonly host: RequestHost
  readonly member: Member
  readonly respond: OnResponse
}

export function executeRequest(
  requested: RequestContext,
  request: Exclude<Request, { type: 'close' }>,
  message: Message | undefined,
): void {
  const { member, respond } = requested
  switch (request.type) {
    case 'subscribe': {
      const { subscriptions } = request
      const [share] = subscriptions
      if (member.state.share !== null && share !== undefined) return join(requested, share)
      const filters = subscriptions.map(({ filter }) => filter)
      return change(requested, filters, (positions) =>
        member.entry.subscribe(subscriptions, positions),
      )
    }
    case 'unsubscribe':
      return change(requested, request.filters, () => member.entry.unsubscribe(request.filters))
    case 'publish':
      assert(message !== undefined, 'a publish has a message')
      return publish(requested, request.packetId, message)
    case 'release': {
      const wasKnown = member.inFlight?.freeReceived(request.packetId)
      return respond([wasKnown ? reasons.success : reasons.packetIdentifierNotFound])
    }
    default:
      assertNever(request)
  }
}

function change(
  { host, member, respond }: RequestContext,
  filters: readonly string[],
  apply: (positions: Positions) => number[],
): void {
  const { route } = member
  host.router.catchUp(filters, (reached) => {
    if (member.route !== route) return
    if (reached instanceof MqttError) return route?.end(reached.reason, reached.message)
    // Without a stored position, the next leader would read the source from where its rule began.
    if (Object.keys(reached).some((source) => !(source in host.positions))) host.checkpoint()
    respond(apply(reached))
    member.inFlight?.pump()
  })
}

/** The shared session takes messages as they were published; each member has its own options. */
function join(request: RequestContext, share: Requested): void {
  const { member, respond } = request
  const filter = sharedOf(share.filter)?.filter ?? share.filter
  member.update({ share })
  if (member.entry.session?.subscriptions.get(filter)) return respond([share.qos])
  const options = { noLocal: false, retainAsPublished: true, identifier: 0 }
  change(request, [filter], (positions) => {
    const all = { ...options, filter, qos: 2, retainHandling: 2 } as const
    const granted = member.entry.subscribe([all], positions)
    if (granted.some(isFailure)) {
      member.route?.end(reasons.quotaExceeded, 'The memory for sessions is full: end unused ones.')
    }
    return granted
  })
}

function publish(
  { host, member, respond }: RequestContext,
  packetId: number,
  message: Message,
): void {
  const { entry, inFlight, state, route } = member
  const { clientId } = state.actor
  assert(inFlight !== null, 'only a stored session takes publishes')
  const { name, payload } = message
  const checksum = crc32c(payload, 0, payload.length, crc32c(Buffer.from(name)))
  if (inFlight.hasReceived(packetId, checksum)) {
    const items = [...(host.outbox.itemsOf(clientId) ?? [])]
    const item = items.findLast((one) => one.packetId === packetId)
    if (item === undefined) respond([reasons.success])
    else item.waiting.push(respond)
    return
  }
  if (route?.isDeferred) return respond([])
  const item = host.outbox.post(message, { clientId, packetId }, entry)
  if (item instanceof MqttError) {
    if (item.reason === reasons.serverBusy && route !== null) {
      route.isDeferred = true
      route.end(item.reason, item.message)
    }
    return respond([item.reason], item.message)
  }
  item.waiting.push(respond)
  inFlight.holdReceived(packetId, checksum)
}
