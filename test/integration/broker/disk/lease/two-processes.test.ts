// Two processes share a log directory but cannot see each other's lock: one freezes, the other
// takes over, the first resumes. No record that either acknowledged is lost.

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { withoutLock } from '../../../../support/disk/lease-times.ts'
import { openLog, openManager, readAll } from '../../../../support/disk/log-fixture.ts'

const program = fileURLToPath(new URL('../../../../support/disk/lease-process.ts', import.meta.url))
const waiting = { timeout: 40_000, interval: 20 }
let directory = ''
let started: ChildProcess[] = []

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'samsa-lease-'))
})

afterEach(async () => {
  for (const child of started) child.kill('SIGKILL')
  started = []
  await rm(directory, { recursive: true })
})

class Writer {
  readonly name: string
  readonly #child: ChildProcess
  readonly lines: string[] = []
  readonly ended: Promise<number | null>

  constructor(name: string) {
    this.name = name
    this.#child = spawn(process.execPath, [program, directory, name], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    started.push(this.#child)
    this.ended = new Promise((resolve) => this.#child.once('close', resolve))
    const { stdout } = this.#child
    if (stdout !== null)
      createInterface({ input: stdout }).on('line', (line) => this.lines.push(line))
  }

  get acknowledged(): string[] {
    return this.lines.filter((line) => line.startsWith(`${this.name}-`))
  }

  /** Waits for `count` more acknowledged writes. */
  async writes(count: number): Promise<void> {
    const wanted = this.acknowledged.length + count
    await vi.waitFor(() => expect(this.acknowledged.length).toBeGreaterThanOrEqual(wanted), waiting)
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal)
  }
}

it('loses no acknowledged record when a process freezes for longer than its lease', async () => {
  const first = new Writer('first')
  await first.writes(50)
  first.signal('SIGSTOP')
  const second = new Writer('second')
  await second.writes(50)
  expect(second.lines[0]).toBe('waits')
  first.signal('SIGCONT')
  expect(await first.ended).toBe(1)
  expect(first.lines.at(-1)).toMatch(/^failed: /)
  await second.writes(50)
  second.signal('SIGTERM')
  expect(await second.ended).toBe(0)
  const manager = await openManager(withoutLock(nodeDisk), { logDirs: [directory] })
  const values = (await readAll(await openLog(manager), 1 << 24)).map(([, value]) => value)
  await manager.close()
  expect(values.filter((value) => first.acknowledged.includes(value))).toEqual(first.acknowledged)
  expect(values.filter((value) => value.startsWith('second'))).toEqual(second.acknowledged)
}, 120_000)

it('refuses a second process while the first holds the lease', async () => {
  const first = new Writer('first')
  await first.writes(1)
  const second = new Writer('second')
  expect(await second.ended).toBe(1)
  expect(second.lines.at(-1)).toContain('is in use by another process')
  await first.writes(1)
  // After a clean shutdown the next process need not wait for the lease.
  first.signal('SIGTERM')
  expect(await first.ended).toBe(0)
  const third = new Writer('third')
  await third.writes(1)
  expect(third.lines).not.toContain('waits')
}, 120_000)
