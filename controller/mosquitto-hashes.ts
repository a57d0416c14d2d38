// The algorithms of Mosquitto's password files, as a PasswordHash names them: a stored format. Its
// PBKDF2 could become SCRAM keys, but then the file alone would let anyone log in. Pure.

import type { PasswordHash } from './image.ts'

/** Of the password, followed by the salt. */
export const saltLastSha512 = 'sha512-salt-last'
const pbkdf2Sha512 = 'pbkdf2-sha512:'
/** As for SCRAM: anyone can make a node do so many. */
const iterationsMax = 16_384
const digestBytes = 64

/** Null for other algorithms. */
export function iterationsOf(algorithm: string): number | null {
  const [, count] = /^pbkdf2-sha512:([1-9]\d*)$/.exec(algorithm) ?? []
  return Number(count) <= iterationsMax ? Number(count) : null
}

export function isMosquittoHash({ algorithm, digest }: Omit<PasswordHash, 'name'>): boolean {
  const isKnown = algorithm === saltLastSha512 || iterationsOf(algorithm) !== null
  return isKnown && digest.length === digestBytes
}

/** For `$6$SALT$DIGEST` and `$7$ITERATIONS$SALT$DIGEST`; null for anything else. */
export function parseMosquittoHash(text: string): Omit<PasswordHash, 'name'> | null {
  const [, iterations, salt, digest] = /^\$(?:6|7\$(\d+))\$([^$]{1,200})\$([^$]+)$/.exec(text) ?? []
  if (salt === undefined || digest === undefined) return null
  const hash = {
    algorithm: iterations === undefined ? saltLastSha512 : pbkdf2Sha512 + iterations,
    salt: Buffer.from(salt, 'base64'),
    digest: Buffer.from(digest, 'base64'),
  }
  return isMosquittoHash(hash) ? hash : null
}
