// The HMACs of delegation tokens (KIP-48), which are not stored but derived from the token's id and
// `delegation.token.secret.key`, shared by all brokers. The HMAC identifies a token when it is
// renewed, and is its password for SCRAM. Does not check rights.

import { createHmac, pbkdf2, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { DelegationToken, MetadataImage } from '@samsa/controller/image'
import { type ScramMechanism, scramKeysOf, scramMechanisms, type TokenCredential } from './scram.ts'

const derive = promisify(pbkdf2)
/** Otherwise a burst of log-ins would take all cores, and the threads that disks need. */
const concurrentDerivationsMax = 2
const saltBytes = 20

export interface DelegationTokensOptions {
  /** Null: delegation tokens are disabled. */
  readonly secretKey: string | null
  readonly image: () => MetadataImage
  readonly nowMs: () => number
}

export class DelegationTokens {
  readonly #options: DelegationTokensOptions
  readonly #derivations = new LimitedTasks(concurrentDerivationsMax)
  #indexed: MetadataImage['delegationTokens'] | null = null
  /** For the tokens of #indexed: id to HMAC, and HMAC to id, in base64. */
  #hmacs = new Map<string, string>()
  #ids = new Map<string, string>()

  constructor(options: DelegationTokensOptions) {
    this.#options = options
  }

  get areEnabled(): boolean {
    return this.#options.secretKey !== null
  }

  all(): Iterable<DelegationToken> {
    return this.#options.image().delegationTokens.values()
  }

  hmacOf(tokenId: string): Buffer {
    return createHmac('sha512', this.#options.secretKey ?? '')
      .update(tokenId)
      .digest()
  }

  /** The id of the token with this HMAC; undefined if there is none. */
  idOf(hmac: Uint8Array): string | undefined {
    if (!this.areEnabled) return undefined
    this.#index()
    return this.#ids.get(Buffer.from(hmac).toString('base64'))
  }

  /** The SCRAM credential of a token; undefined if the token is not valid. */
  async credentialOf(
    tokenId: string,
    mechanism: ScramMechanism,
  ): Promise<TokenCredential | undefined> {
    const token = this.#options.image().delegationTokens.get(tokenId)
    if (token === undefined || !this.areEnabled) return undefined
    const expiresAtMs = Math.min(token.expiryTimestampMs, token.maxTimestampMs)
    if (expiresAtMs <= this.#options.nowMs()) return undefined
    const { hash, iterationsMin: iterations } = scramMechanisms[mechanism]
    const salt = randomBytes(saltBytes)
    const password = this.hmacOf(tokenId).toString('base64')
    const salted = await this.#derivations.run(() =>
      derive(password, salt, iterations, hash === 'sha256' ? 32 : 64, hash),
    )
    const keys = { ...scramKeysOf(mechanism, salted), salt, iterations }
    return { keys, user: token.owner.slice(token.owner.indexOf(':') + 1), expiresAtMs }
  }

  /** Derives the HMAC of each token once. */
  #index(): void {
    const tokens = this.#options.image().delegationTokens
    if (tokens === this.#indexed) return
    const hmacs = new Map<string, string>()
    for (const id of tokens.keys()) {
      hmacs.set(id, this.#hmacs.get(id) ?? this.hmacOf(id).toString('base64'))
    }
    this.#indexed = tokens
    this.#hmacs = hmacs
    this.#ids = new Map([...hmacs].map(([id, hmac]) => [hmac, id]))
  }
}
