// The SCRAM credentials of the users that a new cluster starts with (config/first-users.ts).
// Computed synchronously: it happens once, before anything is served.

import { pbkdf2Sync, randomBytes } from 'node:crypto'
import type { ScramCredential } from '@samsa/controller/image'
import { scramKeysOf, scramMechanisms } from '../access/security/sasl/scram.ts'
import type { FirstUser } from '../config/first-users.ts'

const saltBytes = 24
const hashBytes = { sha256: 32, sha512: 64 } as const

export function firstCredentials(users: readonly FirstUser[]): ScramCredential[] {
  return users.map(({ mechanism, name, password, iterations }) => {
    const { number, hash } = scramMechanisms[mechanism]
    const salt = randomBytes(saltBytes)
    const salted = pbkdf2Sync(password, salt, iterations, hashBytes[hash], hash)
    return { name, mechanism: number, salt, iterations, ...scramKeysOf(mechanism, salted) }
  })
}
