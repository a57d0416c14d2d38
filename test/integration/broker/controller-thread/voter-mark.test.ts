// A controller whose metadata log was deleted does not start as the same voter.

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { startTestNode } from '../../../support/node.ts'

let dir = ''
let folder = ''

async function run(): Promise<void> {
  await (await startTestNode([`log.dirs=${dir}`])).close()
}

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-voter-mark-'))
  folder = join(dir, '__cluster_metadata-0')
  await run()
})

afterEach(() => rmSync(dir, { recursive: true }))

it('refuses to start without its metadata log, until its directory.id and its copy are removed', async () => {
  rmSync(folder, { recursive: true })
  await expect(run()).rejects.toThrow('the metadata log is gone')
  await expect(run()).rejects.toThrow('the metadata log is gone')
  const file = join(dir, 'meta.properties')
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^directory\.id=.*$/m, ''))
  await expect(run()).rejects.toThrow(/node 1 remembers one.*quorum recover.*metadata.copy/)
  await expect(run()).rejects.toThrow('remembers one')
  rmSync(join(dir, 'metadata.copy'))
  await run()
})

it('starts with a restored metadata log that lacks the voter.* marker file', async () => {
  const marks = readdirSync(folder).filter((name) => name.startsWith('voter.'))
  for (const name of marks) rmSync(join(folder, name))
  await run()
  expect(readdirSync(folder).filter((name) => name.startsWith('voter.'))).toHaveLength(1)
})
