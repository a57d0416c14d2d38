// Patterns and "did you mean" for queues, subjects, groups and MQTT clients. Unlike a topic's name,
// theirs may contain * and ?, so an argument that is an existing name is never a pattern.

import { printable } from '@samsa/base/text'
import { ClientError, hintKeyOf } from '@samsa/kafka-client/client-error'
import { isPattern, matchesPattern } from '@samsa/kafka-client/topics/topic-names'
import { CommandError, MistypedNameError } from '../errors.ts'
import { nearest } from './nearest.ts'

export interface NameSource {
  /** Such as 'queue'. */
  readonly kind: string
  list(): Promise<readonly string[]>
}

export interface Selection {
  readonly names: readonly string[]
  /** Whether one name was given, and no pattern. Its JSON is then an object, not an array. */
  readonly isSingle: boolean
}

/** The names as given, and in place of each pattern its matches. Throws if one has no match. */
export async function selectNames(source: NameSource, args: readonly string[]): Promise<Selection> {
  const all = args.some(isPattern) ? await source.list() : []
  const isName = (arg: string) => !isPattern(arg) || all.includes(arg)
  const names = args.flatMap((arg) => {
    if (isName(arg)) return [arg]
    const matches = all.filter((name) => matchesPattern(name, arg)).sort()
    if (matches.length > 0) return matches
    throw new CommandError(`no ${source.kind} matches '${arg}'`)
  })
  return { names: [...new Set(names)], isSingle: args.length === 1 && args.every(isName) }
}

/** For lists: without patterns, everything matches. */
export function matchesAny(name: string, patterns: readonly string[]): boolean {
  return patterns.length === 0 || patterns.some((pattern) => matchesPattern(name, pattern))
}

/** Runs an action for each name in turn. If a name does not exist, the error suggests another. */
export async function forEachName<T>(
  source: NameSource,
  names: readonly string[],
  action: (name: string) => Promise<T>,
): Promise<T[]> {
  const results: T[] = []
  for (const name of names) results.push(await withNameSuggestion(source, name, () => action(name)))
  return results
}

export async function withNameSuggestion<T>(
  source: NameSource,
  name: string,
  action: () => Promise<T>,
): Promise<T> {
  try {
    return await action()
  } catch (error) {
    if (!isNotFound(error)) throw error
    const near = await nearestName(source, name)
    throw near === undefined ? error : new MistypedNameError(error.message, near, error)
  }
}

/** Undefined also for a name that exists, and if the names cannot be listed. */
export async function nearestName(source: NameSource, name: string): Promise<string | undefined> {
  try {
    const all = await source.list()
    const near = all.includes(name) ? undefined : nearest(name, all)
    return near && printable(near)
  } catch (error) {
    if (error instanceof ClientError) return undefined
    throw error
  }
}

function isNotFound(error: unknown): error is ClientError {
  if (!(error instanceof ClientError)) return false
  return ('status' in error && error.status === 404) || hintKeyOf(error) === 'unknown-mqtt-client'
}
