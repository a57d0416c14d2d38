// Every scenario must produce the trace stored in its file. After an intended change, rewrite the
// traces with `npx vitest run --project unit test/scenario -u` and review the diff.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { replay } from './script.ts'

const directory = import.meta.dirname
const files = readdirSync(directory).filter((name) => name.endsWith('.txt'))

describe('raft scenarios', () => {
  it.each(files)('%s', async (name) => {
    const path = join(directory, name)
    await expect(replay(readFileSync(path, 'utf8'))).toMatchFileSnapshot(path)
  })

  it('finds scenarios', () => {
    expect(files.length).toBeGreaterThan(0)
  })
})
