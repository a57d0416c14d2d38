// Checks the names in new ACLs, users, quotas and subjects. Clusters accept any name, but an entry
// for a name that no client has does nothing, and an ineffective denial leaves its user in.

import { InputError } from '../client-error.ts'

/** What a paste brings along. Other odd names may be real, and must stay open to a denial. */
const unseen = /^\s|\s$|[\u00ad\u200b\u200e\u200f\u2060\ufeff]/u

export function unseenProblem(what: string, name: string): string | null {
  const found = unseen.exec(name)?.[0]
  if (found === undefined) return null
  const code = (found.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')
  const kind = /\s/.test(found) ? 'a space at an end' : 'an invisible character'
  const shown = name.replaceAll(/[\p{Cc}\p{Cf}]/gu, '')
  return `the ${what} '${shown}' has ${kind} (U+${code}): type the name again`
}

export function refuseUnseen(what: string, name: string): void {
  const problem = unseenProblem(what, name)
  if (problem !== null) throw new InputError(problem)
}
