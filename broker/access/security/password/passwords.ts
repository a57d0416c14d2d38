// Checks plain passwords against the users of the metadata. Deriving a SCRAM key is slow, so equal
// attempts share one derivation, addresses take turns, and a right password is remembered by a
// digest for as long as the user's key is unchanged.

import { createHash, pbkdf2, randomBytes, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { FairTasks } from '@samsa/base/limited-tasks'
import { isSecretKey } from '@samsa/controller/access-keys'
import type { MetadataImage, PasswordHash, ScramCredential } from '@samsa/controller/image'
import { iterationsOf, saltLastSha512 } from '@samsa/controller/mosquitto-hashes'
import { scramKey } from '@samsa/controller/security'
import { isLoopback } from '../../../config/checks.ts'
import { digest } from '../digest.ts'
import { scramKeysOf, scramMechanismOf, scramMechanisms } from '../sasl/scram.ts'
import {
  concurrentDerivationsMax,
  credentialCharsMax,
  waitingMax,
  waitingPerHostMax,
} from './limits.ts'

const derive = promisify(pbkdf2)

export interface PasswordAttempt {
  readonly user: string
  readonly password: string
  readonly host: string
}

/** `busy`: too many others wait, so it was not checked. */
export type Verdict = 'right' | 'wrong' | 'busy'

/** What is slow to check. */
type Derived = ScramCredential | PasswordHash

export class Passwords {
  readonly #image: () => MetadataImage
  /** Salts the digests, so that the time of comparing them tells nothing. */
  readonly #secret = randomBytes(16).toString('base64')
  readonly #remembered = new WeakMap<Derived, string>()
  /** By digest of the attempt. */
  readonly #waiting = new Map<string, Promise<Verdict>>()
  readonly #derivations = new FairTasks(concurrentDerivationsMax)
  /** Used for unknown users, so that refusing them takes as long. */
  readonly #dummyCredential: ScramCredential = {
    name: '',
    mechanism: scramMechanisms['SCRAM-SHA-512'].number,
    iterations: scramMechanisms['SCRAM-SHA-512'].iterationsMin,
    salt: randomBytes(20),
    storedKey: randomBytes(64),
    serverKey: randomBytes(64),
  }

  constructor(image: () => MetadataImage) {
    this.#image = image
  }

  check(attempt: PasswordAttempt): Verdict | Promise<Verdict> {
    const { user, password, host } = attempt
    if (password === '' || user.length + password.length > credentialCharsMax) return 'wrong'
    const imported = this.#image().passwordHashes.get(user)
    if (imported !== undefined && matchesHash(imported, password)) {
      // RabbitMQ's exports have this user, which must not open the HTTP port to other machines.
      return user === 'guest' && password === 'guest' && !isLoopback(host) ? 'wrong' : 'right'
    }
    const credential = this.#credentialOf(user)
    const shown = digest(JSON.stringify([this.#secret, user, password])).toString('base64')
    if (credential !== undefined && this.#remembered.get(credential) === shown) return 'right'
    const same = this.#waiting.get(shown)
    if (same !== undefined) return same
    const fromHost = this.#derivations.waitingOf(host)
    if (this.#waiting.size >= waitingMax || fromHost >= waitingPerHostMax) return 'busy'
    const verdict = this.#derivations
      .run(host, () => this.#derive(attempt, shown))
      .finally(() => this.#waiting.delete(shown))
    this.#waiting.set(shown, verdict)
    return verdict
  }

  async #derive(attempt: PasswordAttempt, shown: string): Promise<Verdict> {
    const credential = this.#credentialOf(attempt.user)
    const matches = await matchesKey(credential ?? this.#dummyCredential, attempt.password)
    if (credential !== this.#credentialOf(attempt.user)) return this.#derive(attempt, shown)
    if (credential === undefined || !matches) return 'wrong'
    this.#remembered.set(credential, shown)
    return 'right'
  }

  #credentialOf(name: string): Derived | undefined {
    const { scramCredentials, passwordHashes } = this.#image()
    const imported = passwordHashes.get(name)
    if (imported !== undefined && iterationsOf(imported.algorithm) !== null) return imported
    const ofMechanism = ({ number: mechanism }: { readonly number: number }) =>
      scramCredentials.get(scramKey({ name, mechanism }))
    return (
      ofMechanism(scramMechanisms['SCRAM-SHA-512']) ?? ofMechanism(scramMechanisms['SCRAM-SHA-256'])
    )
  }
}

function matchesHash(hash: PasswordHash, password: string): boolean {
  const { algorithm, salt, digest: stored } = hash
  if (isSecretKey(hash)) return timingSafeEqual(digest(password), digest(stored.toString()))
  if (iterationsOf(algorithm) !== null) return false
  const created =
    algorithm === saltLastSha512
      ? createHash('sha512').update(password).update(salt).digest()
      : createHash(algorithm).update(salt).update(password).digest()
  return created.length === stored.length && timingSafeEqual(created, stored)
}

async function matchesKey(credential: Derived, password: string): Promise<boolean> {
  if ('digest' in credential) {
    const { algorithm, salt, digest: stored } = credential
    const iterations = iterationsOf(algorithm) ?? 1
    return timingSafeEqual(
      await derive(password, salt, iterations, stored.length, 'sha512'),
      stored,
    )
  }
  const { salt, iterations, storedKey } = credential
  const mechanism = scramMechanismOf(credential.mechanism)
  if (mechanism === undefined) return false
  const { hash } = scramMechanisms[mechanism]
  const salted = await derive(password, salt, iterations, storedKey.length, hash)
  return timingSafeEqual(scramKeysOf(mechanism, salted).storedKey, storedKey)
}
