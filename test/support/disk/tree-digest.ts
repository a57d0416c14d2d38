// A digest of a directory, to show that nothing in it has changed.

import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

export function treeDigest(directory: string): string {
  const hash = createHash('sha1')
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).toSorted()) {
    const status = statSync(join(directory, name))
    hash.update(`${name} ${status.size} ${status.mtimeMs}\n`)
    // Kafka's open indexes are 10 MB of zeros each.
    if (status.isFile() && !name.endsWith('index')) hash.update(readFileSync(join(directory, name)))
  }
  return hash.digest('hex')
}
