// Checks the passwords of SCRAM users for HTTP Basic authentication. Deriving a key takes time on a
// thread that disks need, too, so it is done one at a time, and successful log-ins are remembered
// by a digest while the user's key is unchanged.

import { pbkdf2, randomBytes, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import type { MetadataImage, ScramCredential } from '@samsa/controller/image'
import { scramKey } from '@samsa/controller/security'
import { digest } from '../digest.ts'
import { scramKeysOf, scramMechanismOf, scramMechanisms } from '../sasl/scram.ts'

const derive = promisify(pbkdf2)
/** Most cached log-ins, enough for metrics scrapers; a full cache is cleared for a new one. */
const rememberedMax = 16

export class Passwords {
  readonly #image: () => MetadataImage
  readonly #remembered = new Map<string, ScramCredential>()
  /** Used for unknown users, so that refusing them takes as long. */
  readonly #madeUp: ScramCredential = {
    name: '',
    mechanism: scramMechanisms['SCRAM-SHA-512'].number,
    iterations: scramMechanisms['SCRAM-SHA-512'].iterationsMin,
    salt: randomBytes(20),
    storedKey: randomBytes(64),
    serverKey: randomBytes(64),
  }
  #last: Promise<boolean> = Promise.resolve(false)

  constructor(image: () => MetadataImage) {
    this.#image = image
  }

  isRight(user: string, password: string): Promise<boolean> {
    const credential = this.#credentialOf(user)
    const shown = digest(`${user}\0${password}`).toString('base64')
    if (credential !== undefined && this.#remembered.get(shown) === credential) {
      return Promise.resolve(true)
    }
    this.#last = this.#last.then(async () => {
      const matches = await matchesKey(credential ?? this.#madeUp, password)
      if (credential === undefined || !matches) return false
      if (this.#remembered.size >= rememberedMax) this.#remembered.clear()
      this.#remembered.set(shown, credential)
      return true
    })
    return this.#last
  }

  #credentialOf(name: string): ScramCredential | undefined {
    const { scramCredentials } = this.#image()
    const ofMechanism = ({ number: mechanism }: { readonly number: number }) =>
      scramCredentials.get(scramKey({ name, mechanism }))
    return (
      ofMechanism(scramMechanisms['SCRAM-SHA-512']) ?? ofMechanism(scramMechanisms['SCRAM-SHA-256'])
    )
  }
}

async function matchesKey(credential: ScramCredential, password: string): Promise<boolean> {
  const { salt, iterations, storedKey } = credential
  const mechanism = scramMechanismOf(credential.mechanism)
  if (mechanism === undefined) return false
  const { hash } = scramMechanisms[mechanism]
  const salted = await derive(password, salt, iterations, storedKey.length, hash)
  return timingSafeEqual(scramKeysOf(mechanism, salted).storedKey, storedKey)
}
