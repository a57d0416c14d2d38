// The SCRAM keys of the metadata's users. Those of a user with an access key are derived from its
// secret key, so that the user has one password for all protocols. Owns the derived keys.

import { pbkdf2 } from 'node:crypto'
import { promisify } from 'node:util'
import { LimitedTasks } from '@samsa/base/limited-tasks'
import { accessKeyIterations, accessKeyOf } from '@samsa/controller/access-keys'
import type { MetadataImage, PasswordHash } from '@samsa/controller/image'
import { scramKey } from '@samsa/controller/security'
import { concurrentDerivationsMax } from '../password/limits.ts'
import { type ScramKeys, type ScramMechanism, scramKeysOf, scramMechanisms } from './scram.ts'

const derive = promisify(pbkdf2)

type Derived = Partial<Record<ScramMechanism, Promise<ScramKeys>>>

export class UserKeys {
  readonly #image: () => MetadataImage
  readonly #derived = new WeakMap<PasswordHash, Derived>()
  readonly #derivations = new LimitedTasks(concurrentDerivationsMax)

  constructor(image: () => MetadataImage) {
    this.#image = image
  }

  of(name: string, mechanism: ScramMechanism): ScramKeys | Promise<ScramKeys> | undefined {
    const image = this.#image()
    const accessKey = accessKeyOf(image, name)
    if (accessKey === undefined) {
      const { number } = scramMechanisms[mechanism]
      return image.scramCredentials.get(scramKey({ name, mechanism: number }))
    }
    const derived = this.#derived.get(accessKey) ?? {}
    this.#derived.set(accessKey, derived)
    derived[mechanism] ??= this.#derivations.run(() => keysOf(accessKey, mechanism))
    return derived[mechanism]
  }
}

async function keysOf({ salt, digest }: PasswordHash, mechanism: ScramMechanism) {
  const [{ hash }, iterations] = [scramMechanisms[mechanism], accessKeyIterations]
  const salted = await derive(digest, salt, iterations, hash === 'sha256' ? 32 : 64, hash)
  return { ...scramKeysOf(mechanism, salted), salt, iterations }
}
