// Tests what a history remembers, and the check of a recorded one by `npm run chaos -- --from`.

import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it, onTestFinished } from 'vitest'
import { type Happening, History } from '../../../support/chaos/history.ts'
import { FileHistory } from '../../../support/chaos/history-file.ts'

const script = fileURLToPath(new URL('../../../../scripts/chaos.ts', import.meta.url))
const batch = { producer: 'p', partition: 0, first: 0, count: 2 }
const acked = (partition: number, offset: number): Happening => ({
  ...batch,
  type: 'acked',
  partition,
  offset,
})

describe('a history', () => {
  it('knows the acknowledged end of each partition, in whatever order the answers come', () => {
    const history = new History()
    history.add(acked(0, 10))
    history.add(acked(0, 4))
    expect([0, 1].map((partition) => history.acknowledgedEnd(partition))).toEqual([12, 0])
  })

  it('reports progress when every partition has acknowledged again', () => {
    const history = new History()
    history.add(acked(1, 0))
    const hasProgressed = history.watchProgress([0, 1])
    history.add(acked(0, 0))
    expect(hasProgressed()).toBe(false)
    history.add(acked(1, 2))
    expect(hasProgressed()).toBe(true)
  })
})

describe('npm run chaos -- --from', () => {
  const written: Happening[] = [{ ...batch, type: 'sent' }, acked(0, 0)]
  const finished: Happening = { type: 'finished', partitions: [0] }
  const final = (...values: string[]): Happening => ({
    type: 'final',
    copy: 'the leader',
    partition: 0,
    startOffset: 0,
    records: values.map((value, offset) => [offset, value]),
  })

  async function check(happenings: Happening[]) {
    const dir = mkdtempSync(join(tmpdir(), 'samsa-history-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    const history = new FileHistory(join(dir, 'history.jsonl'))
    for (const happening of happenings) history.add(happening)
    await history.close()
    return spawnSync(process.execPath, [script, '--from', dir], { encoding: 'utf8' })
  }

  it('passes a history without anomalies', async () => {
    const { status, stdout } = await check([...written, final('p:0', 'p:1'), finished])
    expect(stdout).toContain('2 records acknowledged, 0 transactions committed, 0 anomalies')
    expect(status).toBe(0)
  })

  it('fails if a record is lost', async () => {
    const { status, stdout } = await check([...written, final('p:0'), finished])
    expect(stdout).toMatch(/FOUND .*lost/)
    expect(status).toBe(1)
  })

  it('fails if the run did not finish', async () => {
    const { status, stderr } = await check(written)
    expect(stderr).toContain('did not finish')
    expect(status).toBe(1)
  })
})
