// Sizes as people write them.

const bytesPerUnit: ReadonlyMap<string, number> = new Map([
  ['b', 1],
  ...['k', 'm', 'g', 't'].flatMap((prefix, index): [string, number][] => [
    [`${prefix}b`, 1000 ** (index + 1)],
    [`${prefix}ib`, 1024 ** (index + 1)],
  ]),
])

/** Parses '500kB', '1.5 GB', '64MiB' or a number of bytes; undefined for other text. */
export function sizeBytesOf(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?)\s*([a-z]+)?$/i.exec(text)
  const factor = bytesPerUnit.get(match?.[2]?.toLowerCase() ?? 'b')
  if (match === null || factor === undefined) return undefined
  return Math.min(Number.MAX_SAFE_INTEGER, Math.round(Number(match[1]) * factor))
}
