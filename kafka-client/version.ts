// The program's version, from its package.json.

import { readFileSync } from 'node:fs'

export function version(): string {
  // The relative path is the same from source (kafka-client/) and compiled (dist/kafka-client/):
  // the build writes dist/package.json.
  const text = readFileSync(new URL('../package.json', import.meta.url), 'utf8')
  const { version: read } = JSON.parse(text) as { version: string }
  return read
}
