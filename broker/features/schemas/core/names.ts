// The parts of subjects' names, and which names are valid. Pure.

import { prefixOf, qualified } from '@samsa/proto/schema/subjects'
import { refuse } from '../errors.ts'
import { subjectCharsMax } from '../limits.ts'

/** Has no subjects; its config and mode are the defaults of all contexts. */
export const globalPrefix = ':.__GLOBAL:'
export const anyPrefix = ':*:'

export function contextOf(subject: string): string {
  return prefixOf(subject).slice(1, -1) || '.'
}

/** Empty for a context itself. */
export function bareName(subject: string): string {
  return subject.slice(prefixOf(subject).length)
}

/** For a subject or context that is about to be stored. */
export function checkName(name: string): void {
  const isReserved =
    name.startsWith(anyPrefix) || (name !== globalPrefix && prefixOf(name) === globalPrefix)
  if (isReserved || name !== qualified(name) || !/^[\w.-]+$/.test(contextOf(name))) {
    refuse('invalidSubject', `The context of '${name}' is invalid: write :.context:subject.`)
  }
  if (name.length > subjectCharsMax || /\p{Control}/u.test(name)) {
    const rule = `at most ${subjectCharsMax} characters, and no control characters`
    refuse('invalidSubject', `The name of a subject has ${rule}.`)
  }
}
