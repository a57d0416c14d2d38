// Refusals with RabbitMQ's reply codes and texts, by which its clients tell failures apart.

export const replyCodes = {
  CONTENT_TOO_LARGE: 311,
  NO_ROUTE: 312,
  CONNECTION_FORCED: 320,
  ACCESS_REFUSED: 403,
  NOT_FOUND: 404,
  RESOURCE_LOCKED: 405,
  PRECONDITION_FAILED: 406,
  FRAME_ERROR: 501,
  SYNTAX_ERROR: 502,
  COMMAND_INVALID: 503,
  CHANNEL_ERROR: 504,
  UNEXPECTED_FRAME: 505,
  RESOURCE_ERROR: 506,
  NOT_ALLOWED: 530,
  NOT_IMPLEMENTED: 540,
  INTERNAL_ERROR: 541,
} as const

export type Reply = keyof typeof replyCodes

export class MessagingError extends Error {
  override readonly name = 'MessagingError'
  readonly reply: Reply
  readonly code: number
  /** The message without the reply's name. */
  readonly reason: string

  constructor(reply: Reply, reason: string, options?: ErrorOptions) {
    super(`${reply} - ${reason}`, options)
    this.reply = reply
    this.code = replyCodes[reply]
    this.reason = reason
  }

  /** Otherwise it closes only a channel. */
  get closesConnection(): boolean {
    return this.code >= 500 || this.reply === 'CONNECTION_FORCED'
  }
}

export interface Named {
  readonly kind: 'queue' | 'exchange'
  readonly vhost: string
  readonly name: string
}

export function described({ kind, vhost, name }: Named): string {
  return `${kind} '${name}' in vhost '${vhost}'`
}

export function notFound(what: Named): MessagingError {
  return new MessagingError('NOT_FOUND', `no ${described(what)}`)
}

export function preconditionFailed(reason: string): MessagingError {
  return new MessagingError('PRECONDITION_FAILED', reason)
}
