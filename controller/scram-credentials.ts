// Decides AlterUserScramCredentials (KIP-554). Each user has one result, and its changes are made
// all or none. Receives derived keys, not passwords.
// A user has either such keys, an imported hash or an access key, so that only one password is
// valid. Its delegation tokens go with its last password, or it could go on logging in by them.

import { accessKeyProblem, isSecretKey } from './access-keys.ts'
import { type Decision, decided, noError, outcomeOf, Refusal } from './decision.ts'
import type { MetadataImage } from './image.ts'
import { isMosquittoHash } from './mosquitto-hashes.ts'
import type { NewRecord } from './records/record.ts'
import type {
  AlterScramCredentials,
  AlterScramCredentialsResult,
  Outcome,
  ScramDeletion,
  ScramUpsertion,
} from './requests.ts'
import { Room } from './room.ts'
import { scramCredentialRecord, scramKey } from './security.ts'
import type { SetPasswordHash } from './topology/methods.ts'

const mechanisms: readonly number[] = [1, 2]
export const scramIterationsMin = 4096
export const scramIterationsMax = 16_384

export function alterScramCredentials(
  image: MetadataImage,
  { deletions, upsertions }: AlterScramCredentials,
): Decision<AlterScramCredentialsResult[]> {
  const changes = [...deletions, ...upsertions]
  const errors = new Map<string, Outcome>()
  const seen = new Set<string>()
  const room = new Room(image)
  for (const change of changes) {
    const outcome = outcomeOf(() => {
      check(image, change)
      const key = scramKey(change)
      if (seen.has(key)) {
        throw new Refusal(
          'DUPLICATE_RESOURCE',
          'A user credential cannot be altered twice in the same request',
        )
      }
      if (!hasPassword(image, change.name)) room.takeForSetting(change)
      seen.add(key)
    })
    if (outcome.error !== 'NONE' && !errors.has(change.name)) errors.set(change.name, outcome)
  }
  const users = [...new Set(changes.map(({ name }) => name))]
  const records = changes.filter(({ name }) => !errors.has(name)).map((one) => recordOf(image, one))
  const response = users.map((user) => ({ user, ...(errors.get(user) ?? noError) }))
  const staying = new Set([...errors.keys(), ...upsertions.map(({ name }) => name)])
  const isLeftWithout = (name: string) =>
    scramMechanismsOf(image, name).every((mechanism) => seen.has(scramKey({ name, mechanism })))
  const removed = users.filter((name) => !staying.has(name) && isLeftWithout(name))
  return { records: [...records, ...tokenRemovals(image, removed)], response }
}

function tokenRemovals({ delegationTokens }: MetadataImage, users: readonly string[]): NewRecord[] {
  if (users.length === 0) return []
  const owners = new Set(users.map((name) => `User:${name}`))
  return [...delegationTokens.values()]
    .filter(({ owner }) => owners.has(owner))
    .map(({ tokenId }) => ({ type: 'removeDelegationToken', tokenId }))
}

function check(image: MetadataImage, change: ScramDeletion | ScramUpsertion): void {
  const unacceptable = (why: string) => new Refusal('UNACCEPTABLE_CREDENTIAL', why)
  if (change.name === '') throw unacceptable('Username must not be empty')
  if (!mechanisms.includes(change.mechanism)) {
    throw new Refusal('UNSUPPORTED_SASL_MECHANISM', 'Unknown SCRAM mechanism')
  }
  if ('iterations' in change) {
    if (change.iterations < scramIterationsMin) throw unacceptable('Too few iterations')
    if (change.iterations > scramIterationsMax) throw unacceptable('Too many iterations')
    if (change.salt.length === 0) throw unacceptable('The salt must not be empty')
  } else if (
    !image.scramCredentials.has(scramKey(change)) &&
    !image.passwordHashes.has(change.name)
  ) {
    throw new Refusal(
      'RESOURCE_NOT_FOUND',
      'Attempt to delete a user credential that does not exist',
    )
  }
}

function recordOf(image: MetadataImage, change: ScramDeletion | ScramUpsertion): NewRecord {
  if ('iterations' in change) return scramCredentialRecord(change)
  const { name, mechanism } = change
  const hash = image.passwordHashes.get(name)
  if (hash !== undefined) return { type: 'passwordHash', ...hash, isRemoved: true }
  return { type: 'removeUserScramCredential', name, mechanism }
}

export function scramMechanismsOf({ scramCredentials }: MetadataImage, name: string): number[] {
  return mechanisms.filter((mechanism) => scramCredentials.has(scramKey({ name, mechanism })))
}

export function hasPassword(image: MetadataImage, name: string): boolean {
  return image.passwordHashes.has(name) || scramMechanismsOf(image, name).length > 0
}

const digestBytes = new Map([
  ['sha256', 32],
  ['sha512', 64],
])

function hashProblem(name: string, hash: NonNullable<SetPasswordHash['hash']>): string | null {
  const isKnown = isMosquittoHash(hash) || digestBytes.get(hash.algorithm) === hash.digest.length
  return name !== '' && isKnown ? null : 'A user needs a name, and a hash by SHA-256 or SHA-512'
}

export function setPasswordHash(
  image: MetadataImage,
  { name, hash }: SetPasswordHash,
): Decision<Outcome> {
  return decided(() => {
    const known = image.passwordHashes.get(name)
    if (hash === null) {
      if (known === undefined) return []
      return [{ type: 'passwordHash', ...known, isRemoved: true }, ...tokenRemovals(image, [name])]
    }
    const problem = isSecretKey(hash) ? accessKeyProblem(name, hash) : hashProblem(name, hash)
    if (problem !== null) throw new Refusal('UNACCEPTABLE_CREDENTIAL', problem)
    if (!hasPassword(image, name)) new Room(image).takeForSetting({ name, ...hash })
    return [
      ...scramMechanismsOf(image, name).map((mechanism) => recordOf(image, { name, mechanism })),
      { type: 'passwordHash', ...hash, name },
    ]
  })
}
