// The types of the messages between the leader of a queue's partition and the nodes of its
// consumers. They follow from peer/gateway/push-messages.ts.

import type * as wire from '../../peer/gateway/push-messages.ts'
import type { LinkOf, LinksOf } from '../../peer/gateway/service.ts'
import type { ObjectOf, TypeOf, VariantsOf } from '../../peer/gateway/shapes.ts'
import type { Outcome } from './types.ts'

export type Message = TypeOf<typeof wire.push.message>
export type Call = TypeOf<typeof wire.push.request>
export type Response = TypeOf<typeof wire.push.response>
export type PushLink = LinkOf<typeof wire.push>
export type PushLinks = LinksOf<typeof wire.push>

export type Address = ObjectOf<typeof wire.address>
export type ToLeader = VariantsOf<typeof wire.toLeader>
export type FromLeader = VariantsOf<typeof wire.fromLeader>
export type Request = TypeOf<typeof wire.request>
export type Reply = ObjectOf<typeof wire.reply>

type WithoutSession<Event> = Event extends unknown ? Omit<Event, 'session'> : never
export type SessionEvent = WithoutSession<Exclude<FromLeader, { type: 'ask' }>>

export type Update = Extract<ToLeader, { type: 'update' }>
export type ConsumerInfo = Update['added'][number]
export type Progress = Update['cancelled'][number]
export type Grant = Update['grants'][number]

/** `unseen`: no client got the message, so its delivery does not count. */
export type Settlement = Outcome | 'unseen'

/** The lists of an update, while a node gathers them. */
export interface Changes {
  readonly added: ConsumerInfo[]
  readonly cancelled: Progress[]
  readonly settled: Record<Settlement, number[]>
  readonly grants: Grant[]
  readonly requests: Update['requests'][number][]
}
