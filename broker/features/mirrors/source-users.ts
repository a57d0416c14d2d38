// Compares the users of a mirror's source with those here. Passwords do not follow, because no
// request tells their keys, so this names the users for whom that matters. Owns the marks.

import { hash } from 'node:crypto'
import type { MetadataImage } from '@samsa/controller/image'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import { named } from './source.ts'

type Users = Pick<MetadataImage, 'scramCredentials' | 'passwordHashes'>
/** By user. */
type Marks = ReadonlyMap<string, string>

interface Password {
  readonly name: string
  readonly salt: Buffer
}

export function passwordsIn({ scramCredentials, passwordHashes }: Users): Password[] {
  return [...scramCredentials.values(), ...passwordHashes.values()]
}

/**
 * A mark is equal in two clusters if one has a copy of the other's password. It is made of the
 * salts, which are new for each password, so that it is of no use for guessing one.
 */
export async function marksOf(passwords: readonly Password[]): Promise<Marks> {
  const users = [...Map.groupBy(passwords, ({ name }) => name)]
  const entries = await mapInTimeSlices(users, ([name, own]) => {
    const salts = own.map(({ salt }) => salt.toString('hex')).sort()
    return [name, hash('sha256', `${salts.join()} ${name}`, 'base64').slice(0, 16)] as const
  })
  return new Map(entries)
}

/** Each round needs the marks, and they rarely change. */
export class PasswordMarks {
  #last: (Users & { readonly marks: Promise<Marks> }) | null = null

  of({ scramCredentials, passwordHashes }: Users): Promise<Marks> {
    const [last, users] = [this.#last, { scramCredentials, passwordHashes }]
    if (last?.scramCredentials === scramCredentials && last.passwordHashes === passwordHashes) {
      return last.marks
    }
    this.#last = { ...users, marks: marksOf(passwordsIn(users)) }
    return this.#last.marks
  }
}

export interface SourceUsers {
  /** Null if the source is not asked for them, or has no API. */
  readonly names: readonly string[] | null
  /** Null unless it is a Samsa that tells them. */
  readonly marks: readonly string[] | null
}

/** The users without a password here are reported apart. */
export function usersLeftOut({ names, marks }: SourceUsers, here: Marks): string[] {
  if (here.size === 0) return []
  if (names === null) return ['any new users, changed passwords and removals of users']
  const [known, current] = [new Set(names), new Set(marks)]
  const users = [...here.keys()].sort()
  const doubtful = users.filter((name) => known.has(name) && !current.has(here.get(name) ?? ''))
  const onlyHere = users.filter((name) => !known.has(name))
  return [
    doubtful.length > 0 &&
      (marks === null
        ? `any later changes of the passwords of ${named(doubtful)}, which the source does not tell`
        : `the source's passwords of ${named(doubtful)}: those here are older, or were set here`),
    onlyHere.length > 0 &&
      `any removals of users: the source does not have ${named(onlyHere)}, who can log in here`,
  ].filter((line) => line !== false)
}

export function withoutPassword(users: readonly string[], image: Users): string[] {
  const known = new Set([...image.scramCredentials.values()].map(({ name }) => name))
  return users.filter((name) => !known.has(name) && !image.passwordHashes.has(name)).toSorted()
}
