// Makes a sequence that differs as short as it can be: first by steps, then by their options.
// fast-check's shrinking tries hundreds of candidates, and each one that differs takes seconds.

import type { Step } from './steps.ts'

type Differs = (steps: readonly Step[]) => Promise<boolean>

const optionalParts = ['by', 'options', 'arguments', 'headers', 'isMultiple', 'isGlobal']
const tables = ['options', 'arguments', 'headers', 'definition', 'properties']

export async function shrink(given: readonly Step[], differs: Differs): Promise<readonly Step[]> {
  let steps = given
  const attempt = async (candidate: readonly Step[]) => {
    const isKept = await differs(candidate)
    if (isKept) steps = candidate
    return isKept
  }
  for (const size of [4, 1]) {
    for (let at = steps.length - size; at >= 0; at -= size) await attempt(steps.toSpliced(at, size))
  }
  for (let at = 0; at < steps.length; at++) {
    for (const path of pathsIn(steps[at])) {
      const simpler = without(steps[at], path) as Step
      if (JSON.stringify(simpler) !== JSON.stringify(steps[at])) {
        await attempt(steps.with(at, simpler))
      }
    }
  }
  return steps
}

/** Those that can be left out, the outer ones first. */
function pathsIn(value: unknown, parent = ''): string[][] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, inner]) => [
    ...(optionalParts.includes(key) || tables.includes(parent) ? [[key]] : []),
    ...pathsIn(inner, key).map((path) => [key, ...path]),
  ])
}

function without(value: unknown, [key = '', ...rest]: readonly string[]): unknown {
  if (typeof value !== 'object' || value === null || !(key in value)) return value
  const { [key]: inner, ...others } = value as Record<string, unknown>
  return rest.length === 0 ? others : { ...value, [key]: without(inner, rest) }
}
