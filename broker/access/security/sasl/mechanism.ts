// The interface of SASL mechanisms on the server's side: an exchange is a sequence of tokens. Pure;
// each exchange is a new object.

/** A failed log-in. The message is Kafka's and gives no hint for guessing. */
export class SaslError extends Error {
  override readonly name = 'SaslError'
  /** The user name that the client claimed, for the log; null if unknown. */
  readonly user: string | null

  constructor(message: string, user: string | null = null) {
    super(message)
    this.user = user
  }
}

/** The exchange has succeeded. */
export interface SaslSuccess {
  readonly type: 'done'
  readonly reply: Buffer
  readonly user: string
  /** How long the credential remains valid; null: without limit. */
  readonly lifetimeMs: number | null
  /** Set if the client used a delegation token; it may not request another. */
  readonly tokenId?: string
}

export type SaslStep =
  | { readonly type: 'continues'; readonly reply: Buffer }
  /** The client has failed and gets a final message of the mechanism before the exchange ends. */
  | { readonly type: 'refused'; readonly reply: Buffer; readonly reason: string }
  | SaslSuccess

export interface SaslExchange {
  /** Throws a SaslError, which ends the exchange. */
  step(token: Buffer): SaslStep | Promise<SaslStep>
}

export function invalidCredentials(mechanism: string, user: string): SaslError {
  return new SaslError(
    `Authentication failed during authentication due to invalid credentials with SASL ` +
      `mechanism ${mechanism}`,
    user,
  )
}
