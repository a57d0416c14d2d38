// Reads a response of the console's server, or of a proxy in front of it. Uses no browser-only
// APIs.

import type { Failure } from '../model.ts'

export class ServerError extends Error {
  override readonly name = 'ServerError'
  readonly status: number

  constructor(status: number, message: string, options?: ErrorOptions) {
    super(message, options)
    this.status = status
  }
}

export async function responseIn<T>(response: Response): Promise<T> {
  const { ok, status } = response
  const unreadable =
    `The answer (HTTP ${status}) cannot be read: load the page again, and check ` +
    'that samsa console runs and that any proxy before it reaches it'
  const reply: unknown = await response.json().catch((cause: unknown) => {
    throw new ServerError(status, unreadable, { cause })
  })
  if (ok) return reply as T
  const reason = (reply as Partial<Failure> | null)?.error
  throw new ServerError(status, typeof reason === 'string' ? reason : unreadable)
}
