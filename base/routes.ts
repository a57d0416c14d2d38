// Matches the path of a request against a route's pattern, in which `:name` is a variable. Pure.

export function fitsPath(pattern: readonly string[], parts: readonly string[]): boolean {
  const fits = (name: string, at: number) =>
    name[0] === ':' ? parts[at] !== '' : parts[at] === name
  return pattern.length === parts.length && pattern.every(fits)
}

export function variablesOf(
  pattern: readonly string[],
  parts: readonly string[],
): Map<string, string> {
  return new Map(
    pattern.flatMap((name, at) => (name[0] === ':' ? [[name.slice(1), parts[at] ?? '']] : [])),
  )
}
