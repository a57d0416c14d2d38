// SASL PLAIN (RFC 4616): user and password in one token, checked in constant time. Pure.

import { timingSafeEqual } from 'node:crypto'
import { digest } from '../digest.ts'
import { invalidCredentials, SaslError, type SaslExchange, type SaslStep } from './mechanism.ts'

export class PlainExchange implements SaslExchange {
  readonly #passwordOf: (user: string) => string | undefined

  constructor(passwordOf: (user: string) => string | undefined) {
    this.#passwordOf = passwordOf
  }

  step(token: Buffer): SaslStep {
    const parts = token.toString('utf8').split('\0')
    const [authorizationId, user, password] = parts
    if (parts.length !== 3) {
      throw new SaslError(`Invalid SASL/PLAIN response: expected 3 tokens, got ${parts.length}`)
    }
    if (user === undefined || user === '') {
      throw new SaslError('Authentication failed: username not specified')
    }
    if (password === undefined || password === '') {
      throw new SaslError('Authentication failed: password not specified', user)
    }
    const expected = this.#passwordOf(user)
    const matches = timingSafeEqual(digest(password), digest(expected ?? ''))
    if (expected === undefined || !matches) {
      throw new SaslError('Authentication failed: Invalid username or password', user)
    }
    // Acting as another user is never allowed (CVE-2017-12610).
    if (authorizationId !== '' && authorizationId !== user) {
      throw invalidCredentials('PLAIN', user)
    }
    return { type: 'done', reply: Buffer.alloc(0), user, lifetimeMs: null }
  }
}
