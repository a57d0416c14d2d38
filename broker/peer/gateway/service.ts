// What the gateway offers to the parts of a broker that work across nodes. Types only.

import type { Declaration, TypeOf } from './shapes.ts'

/**
 * Between nodes it travels as JSON (no undefined in arrays, Infinity, bigint, Map or Buffer),
 * except for the field `bytes`. Within a node it is passed as it is, so nobody may change it.
 */
export type Payload = object & { readonly bytes?: readonly Buffer[] | undefined }

/**
 * One end of a service's conversation between two nodes. Both ends may send and call. All arrives
 * in order and once, until the link is lost; a lost link never returns. Neither method throws, or
 * runs a handler before it returns.
 */
export interface Link<Message, Request = never, Response = never> {
  /** The node at the other end; may be this one. */
  readonly nodeId: number
  /** This end comes from `linkTo`. */
  readonly isOutgoing: boolean
  readonly isLost: boolean
  /** While false, send no records, and wait for `onRoom`. A link that overflows is lost. */
  readonly hasRoom: boolean
  /** Does nothing on a lost link. */
  send(message: Message): void
  /**
   * Rejects with a BrokerError: that of the handler (others become UNKNOWN_SERVER_ERROR),
   * NETWORK_EXCEPTION if the link is lost, or REQUEST_TIMED_OUT (by default after 30 s).
   */
  call(request: Request, timeoutMs?: number): Promise<Response>
}

/** Handles both ends of links. If `onMessage` throws, that is logged and the link is lost. */
export interface Service<Message, Request = never, Response = never> {
  /**
   * Before the link's first message: within `linkTo`, and at the other end when that message
   * arrives. The previous link in the same direction has been reported lost by then.
   */
  onOpened?(link: Link<Message, Request, Response>): void
  onMessage?(link: Link<Message, Request, Response>, message: Message): void
  /** Later messages do not wait for the response, and may overtake it. */
  onCall?(link: Link<Message, Request, Response>, request: Request): Response | Promise<Response>
  onRoom?(link: Link<Message, Request, Response>): void
  /** Also if the node was never reached. Not called when this node stops. */
  onLost?(link: Link<Message, Request, Response>): void
}

export interface Links<Message, Request = never, Response = never> {
  /**
   * The same link until it is lost, then a new one. It can be used at once. Attempts to connect are
   * spaced, so `onLost` may call this for as long as the node is needed.
   */
  linkTo(nodeId: number): Link<Message, Request, Response>
}

type Row = Readonly<Record<'message' | 'request' | 'response', unknown>>
export type LinkOf<R extends Row> = Link<
  TypeOf<R['message']>,
  TypeOf<R['request']>,
  TypeOf<R['response']>
>
export type LinksOf<R extends Row> = Links<
  TypeOf<R['message']>,
  TypeOf<R['request']>,
  TypeOf<R['response']>
>

export interface Gateway {
  /**
   * Once for each row. What comes from another node is checked against it: a message that does not
   * fit loses the link, and such a request or answer fails its call.
   */
  serve<Message extends Payload, Request extends Payload, Response extends Payload>(
    declaration: Declaration<Message, Request, Response>,
    service: NoInfer<Service<Message, Request, Response>>,
  ): Links<Message, Request, Response>
}
