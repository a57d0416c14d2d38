// `samsa log`: inspecting encrypted segment files.

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runSamsa } from '../../../support/cli/run-cli.ts'
import { encrypted, keyFile } from '../../../support/disk/encryption.ts'

const dir = mkdtempSync(join(tmpdir(), 'samsa-log-'))
const segment = join(dir, 'events-0/00000000000000000000.log')
const plainSegment = join(dir, 'events-1/00000000000000000000.log')
const keys = join(dir, 'keys')
/** Larger than one read. */
const content = Buffer.alloc(1_500_000, 'records ')

beforeAll(async () => {
  mkdirSync(join(dir, 'events-0'))
  mkdirSync(join(dir, 'events-1'))
  const file = await (await encrypted(nodeDisk, '2026-12')).open(segment, 'create')
  await file.write([content], 0)
  await file.close()
  writeFileSync(plainSegment, content)
  writeFileSync(keys, keyFile('2027-06', '2026-12'))
})
afterAll(() => rmSync(dir, { recursive: true }))

describe('samsa log', () => {
  it.each([segment, plainSegment])('decrypt writes the plain bytes (%s)', async (from) => {
    const out = join(dir, 'plain.log')
    const args = ['log', 'decrypt', from, '--keys', keys, '--out', out]
    expect(await runSamsa(args)).toMatchObject({ code: 0 })
    expect(readFileSync(out).equals(content)).toBe(true)
    expect(statSync(out).mode & 0o777).toBe(0o600)
    const again = await runSamsa(args)
    expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining('EEXIST') })
    rmSync(out)
  })

  it('decrypt names the key that is missing', async () => {
    const other = join(dir, 'other-keys')
    writeFileSync(other, keyFile('2027-06'))
    const out = join(dir, 'none.log')
    const { code, stderr } = await runSamsa([
      'log',
      'decrypt',
      segment,
      '--keys',
      other,
      '--out',
      out,
    ])
    expect(code).toBe(1)
    expect(stderr).toContain('encrypted by the key "2026-12"')
    expect(existsSync(out)).toBe(false)
  })

  it('keys lists the keys that are needed, and by how many segments', async () => {
    const { stdout } = await runSamsa(['log', 'keys', dir, '--json'])
    expect(new Set(JSON.parse(stdout))).toEqual(
      new Set([
        { key: '2026-12', segments: 1 },
        { key: null, segments: 1 },
      ]),
    )
  })
})
