// Brings as much of any permission's pattern as ACLs can say: its alternatives that are names or
// prefixes, and each name of the imported file that it matches. Never more than it matches. Pure.

import type { TimeSlices } from '../../../runtime/time-slices.ts'
import { matcherOf, patternProblem } from '../topology/policies.ts'
import { ApiError } from './errors.ts'
import { covers, type ParsedPattern, readingOf, type Scope, simpleScopesOf } from './patterns.ts'

export async function importedReading(
  pattern: string,
  names: ReadonlySet<string>,
  slices: Pick<TimeSlices, 'isOver' | 'next'>,
): Promise<ParsedPattern> {
  const whole = readingOf(pattern)
  if (whole?.isExact) return whole
  const problem = patternProblem(pattern)
  if (problem !== null) {
    if (whole !== null) return whole
    throw new ApiError(400, `'${pattern}' ${problem}: rewrite it in the file, or use samsa acl add`)
  }
  const matches = matcherOf(pattern)
  const simple = whole?.scopes ?? simpleScopesOf(pattern)
  const listed: Scope[] = []
  for (const name of names) {
    if (slices.isOver) await slices.next()
    if (simple.some((scope) => covers(scope, name)) || !matches(name)) continue
    listed.push({ name, isPrefix: false })
  }
  return { scopes: simple, listed, isExact: false }
}
