// The files that a built node loads at its start, each of which costs time and memory.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { writeNodeConfig } from '../../support/cli/node-config.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-bundle-'))
let files: URL[] = []

beforeAll(async () => {
  const command = ['cli/from-source.js', 'node', '--config', writeNodeConfig(folder)]
  const node = new SamsaProcess('env', 'NODE_DEBUG=esm', process.execPath, ...command)
  try {
    await node.ready()
  } finally {
    await node.stop()
  }
  const urls = new Set(node.stderr.match(/file:\S+\/builds\/\S+\/[\w.-]+\.js/g))
  files = [...urls].map((url) => new URL(url))
})
afterAll(() => rmSync(folder, { recursive: true }))

it('samsa node starts from a few files', () => {
  const names = files.map((url) => basename(url.pathname))
  expect(names).toEqual(expect.arrayContaining(['node.second.js', 'controller-thread.js']))
  expect(names.length).toBeLessThan(40)
})

it('they have only characters that V8 keeps in one byte', () => {
  const wide = files.filter((url) => /[\u{100}-\u{10ffff}]/u.test(readFileSync(url, 'utf8')))
  expect(wide.map(String)).toEqual([])
})
