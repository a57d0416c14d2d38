// A controller fault fails the node's start-up, which would otherwise wait for a quorum.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { startTestNode } from '../../support/node.ts'

let dir = ''

async function run(): Promise<void> {
  await (await startTestNode([`log.dirs=${dir}`])).close()
}

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-failed-start-'))
  await run()
})

afterEach(() => rmSync(dir, { recursive: true }))

it('fails with the reason if the only voter has a damaged metadata log', async () => {
  const file = join(dir, '__cluster_metadata-0', '0000000000000001.log')
  const bytes = readFileSync(file)
  bytes.writeUInt8(bytes.readUInt8(100) ^ 4, 100)
  writeFileSync(file, bytes)
  await expect(run()).rejects.toThrow('the only voter')
})

it('fails if the metadata log is of another cluster, and releases its directory', async () => {
  const file = join(dir, 'meta.properties')
  const text = readFileSync(file, 'utf8')
  writeFileSync(file, text.replace(/^cluster\.id=.*$/m, 'cluster.id=MkU3OEVBNTcwNTJENDM2Qg'))
  await expect(run()).rejects.toThrow('MkU3OEVBNTcwNTJENDM2Qg')
  writeFileSync(file, text)
  await run()
})
