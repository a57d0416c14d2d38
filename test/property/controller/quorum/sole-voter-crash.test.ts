// The metadata log of a sole voter, crashed at every disk operation with unsynced data torn at
// random: after each restart, every acknowledged entry is present once and in order, and every
// entry was requested.

import { setImmediate as turn } from 'node:timers/promises'
import { NotLeaderError } from '@samsa/controller/metadata-log'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../simulation/shared/random.ts'
import { soleVoterLog } from '../../../support/controller/controllers.ts'
import { Recorder } from '../../../support/controller/quorum-cluster.ts'
import { MemoryDirectory } from '../../../unit/raft/driver/memory-directory.ts'

const appendsPerLife = 8

class Life {
  readonly directory = new MemoryDirectory()
  readonly #random: Random
  /** Texts whose append resolved or that were replayed at start-up: they must survive. */
  readonly acknowledged = new Set<string>()
  readonly #asked: string[] = []
  readonly #refused: string[] = []

  constructor(seed: number) {
    this.#random = new Random(seed)
  }

  /** Starts the log, appends single and several records, and takes snapshots, unless it crashes. */
  async live(name: string): Promise<void> {
    const recorder = new Recorder()
    const log = soleVoterLog(this.directory)
    const append = async (...texts: string[]) => {
      this.#asked.push(...texts)
      try {
        const records = texts.map((text) => Buffer.from(text))
        await log.append(recorder.leader.epoch, records)
        for (const text of texts) this.acknowledged.add(text)
      } catch (error) {
        if (error instanceof NotLeaderError) this.#refused.push(...texts)
      }
    }
    try {
      await log.start(recorder)
      for (let index = 0; index < appendsPerLife && recorder.faults.length === 0; index++) {
        const text = `${name}-${index}`
        if (index % 3 === 0) {
          await Promise.all([
            append(`${text}a`),
            append(`${text}b`),
            append(`${text}c`, `${text}d`),
          ])
        } else await append(`${text}x`)
        if (index % 4 === 3) {
          const snapshot = log.writeSnapshot(recorder.snapshot()).catch(() => undefined)
          await Promise.all([snapshot, append(`${text}s`)])
        }
      }
    } catch {
      // The power failed during start-up.
    }
    await log.close().catch(() => undefined)
    for (const { name: fault } of recorder.faults) expect(fault).toBe('PowerFailure')
  }

  powerFails(): void {
    if (this.#random.chance(0.3)) this.directory.kill()
    else this.directory.crash({ upTo: (max) => this.#random.integer(0, max) })
  }

  /** Reads the log back and compares it with the acknowledged and the requested texts. */
  async check(): Promise<void> {
    const recorder = new Recorder()
    const log = soleVoterLog(this.directory)
    await log.start(recorder)
    await log.close()
    const { texts } = recorder
    const present = new Set(texts)
    expect(present.size, 'nothing twice').toBe(texts.length)
    expect(
      [...this.acknowledged].filter((text) => !present.has(text)),
      'lost',
    ).toEqual([])
    expect(
      this.#refused.filter((text) => present.has(text)),
      'refused',
    ).toEqual([])
    const expected = this.#asked.filter((text) => present.has(text))
    expect(texts, 'in the order of the appends').toEqual(expected)
    for (const text of texts) this.acknowledged.add(text)
  }
}

async function operationsOfOneLife(): Promise<number> {
  const life = new Life(1)
  await life.live('x')
  await turn()
  return life.directory.operations
}

const operations = await operationsOfOneLife()

describe('the metadata log of a sole voter', () => {
  it(`survives a crash at each of the ${operations} disk operations of a run`, async () => {
    expect(operations).toBeGreaterThan(50)
    for (let seed = 0; seed <= 6 * operations; seed++) {
      const crashAt = seed % (operations + 1)
      const life = new Life(seed)
      life.directory.operationsLeft = crashAt
      await life.live('life1')
      life.powerFails()
      await life.check()
      // A second run on the first one's files, crashed at a different point.
      life.directory.operationsLeft = (seed * 7) % operations
      await life.live('life2')
      life.powerFails()
      await life.check()
    }
  })

  const firstSegment = '0000000000000001.log'

  /** A new log: a no-op entry, then the voter set. */
  async function founded() {
    const directory = new MemoryDirectory()
    const log = soleVoterLog(directory)
    await log.start(new Recorder())
    await log.close()
    return { directory, quorumAt: (await directory.read(firstSegment)).indexOf('{"voters"') }
  }

  it('bootstraps again if its first write was torn before the voter set', async () => {
    const { directory, quorumAt } = await founded()
    directory.erase('log-end')
    directory.truncate(firstSegment, quorumAt)
    const recorder = new Recorder()
    const log = soleVoterLog(directory)
    await log.start(recorder)
    await log.close()
    expect(recorder.leader.leaderId).toBe(1)
  })

  it('does not start if the entry with the voter set is corrupt', async () => {
    const { directory, quorumAt } = await founded()
    directory.flipBit(firstSegment, quorumAt)
    const log = soleVoterLog(directory)
    await expect(log.start(new Recorder())).rejects.toThrow('the only voter cannot heal by itself')
    await log.close()
  })

  it('keeps one snapshot, one segment and no temporary file after many restarts', async () => {
    const life = new Life(1)
    for (let round = 0; round < 10; round++) await life.live(`round-${round}`)
    await life.check()
    const { names } = life.directory
    expect(names.filter((name) => name.endsWith('.snapshot'))).toHaveLength(1)
    expect(names.filter((name) => name.endsWith('.log'))).toHaveLength(1)
    expect(names.filter((name) => name.endsWith('.tmp'))).toEqual([])
  })

  it('stops when a sync fails, and loses nothing that was acknowledged', async () => {
    const life = new Life(1)
    await life.live('before')
    const recorder = new Recorder()
    const log = soleVoterLog(life.directory)
    await log.start(recorder)
    life.directory.failsSync = true
    const append = log.append(recorder.leader.epoch, [Buffer.from('uncertain')])
    await expect(append).rejects.toMatchObject({ name: 'LostLeadershipError' })
    expect(recorder.faults.map(({ message }) => message)).toEqual(['EIO'])
    await log.close()
    life.directory.crash({ upTo: () => 0 })
    await life.check()
  })
})
