// An encrypted file compared with plain bytes, under any mix of writes (also torn ones),
// truncations, reads and reopens.

import { randomBytes } from 'node:crypto'
import type { DiskFile } from '@samsa/broker/disk/disk'
import type { EncryptedDisk } from '@samsa/broker/disk/encryption/encrypted-disk'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { encrypted } from '../../../../support/disk/encryption.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const path = '/0.log'

type Step =
  | { readonly kind: 'write'; readonly sizes: readonly number[] }
  | { readonly kind: 'read'; readonly at: number; readonly length: number }
  | { readonly kind: 'truncate' | 'tornWrite'; readonly at: number }
  | { readonly kind: 'reopen' }

const part = fc.double({ min: 0, max: 1, noNaN: true })
// A block holds 64 KiB: sizes on both sides of it, and small ones that fill it one by one.
const size = fc.oneof(
  fc.integer({ min: 1, max: 300 }),
  fc.integer({ min: 60_000, max: 70_000 }),
  fc.integer({ min: 1, max: 200_000 }),
)
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('write' as const),
      sizes: fc.array(size, { minLength: 1, maxLength: 5 }),
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('read' as const), at: part, length: size }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('truncate', 'tornWrite'), at: part }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('reopen' as const) }) },
)

/** The pattern's length matches no frame or block size. */
const pattern = randomBytes(1009)

/** Bytes that depend on their position and on the write that produced them. */
function bytesOf(length: number, seed: number): Buffer {
  return Buffer.alloc(length, pattern.subarray(seed % 500))
}

class Subject {
  readonly #below: MemoryDisk
  readonly #disk: EncryptedDisk
  #file: DiskFile
  #model = Buffer.alloc(0)
  #writes = 0

  private constructor(below: MemoryDisk, disk: EncryptedDisk, file: DiskFile) {
    this.#below = below
    this.#disk = disk
    this.#file = file
  }

  static async open(): Promise<Subject> {
    const below = new MemoryDisk()
    const disk = await encrypted(below)
    return new Subject(below, disk, await disk.open(path, 'create'))
  }

  async write(sizes: readonly number[]): Promise<void> {
    const buffers = sizes.map((length) => bytesOf(length, this.#writes++))
    this.#below.writesNow = this.#writes % 3 > 0
    // Some immediate writes fail after writing part of their bytes.
    this.#below.onOperation = () =>
      this.#writes % 3 > 1 && this.#below.writesNow
        ? { kind: 'error', code: 'ENOSPC', writtenBytes: this.#writes }
        : undefined
    const isWritten = this.#file.writeNow(buffers, this.#model.length)
    this.#below.onOperation = () => undefined
    if (!isWritten) await this.#file.write(buffers, this.#model.length)
    this.#model = Buffer.concat([this.#model, ...buffers])
  }

  async read(at: number, length: number): Promise<void> {
    const position = Math.floor(at * this.#model.length)
    const buffer = Buffer.alloc(length + 2, 7)
    const count = await this.#file.read(buffer, 1, length, position)
    const expected = this.#model.subarray(position, position + length)
    expect(count).toBe(expected.length)
    expect(buffer.subarray(1, 1 + count).equals(expected)).toBe(true)
    expect([buffer[0], buffer[count + 1]]).toEqual([7, 7])
  }

  async truncate(at: number): Promise<void> {
    const length = Math.round(at * this.#model.length)
    await this.#file.truncate(length)
    this.#model = Buffer.from(this.#model.subarray(0, length))
  }

  /** A write torn by a full disk; the writer then truncates the file, as the log does. */
  async tornWrite(at: number): Promise<void> {
    const bytes = bytesOf(150_000, this.#writes++)
    this.#below.onOperation = ({ kind }) =>
      kind === 'write'
        ? { kind: 'error', code: 'ENOSPC', writtenBytes: Math.floor(at * 150_000) }
        : undefined
    await expect(this.#file.write([bytes], this.#model.length)).rejects.toThrow('ENOSPC')
    this.#below.onOperation = () => undefined
    if (at < 0.5) return this.#file.truncate(this.#model.length)
    // Otherwise the process dies here: the fully written part may survive.
    await this.#file.close()
    this.#file = await this.#disk.open(path, 'update')
    const found = (await this.#disk.status(path))?.sizeBytes ?? 0
    expect(found).toBeGreaterThanOrEqual(this.#model.length)
    this.#model = Buffer.concat([this.#model, bytes.subarray(0, found - this.#model.length)])
  }

  async reopen(): Promise<void> {
    await this.#file.close()
    expect((await this.#disk.status(path))?.sizeBytes).toBe(this.#model.length)
    this.#file = await this.#disk.open(path, 'update')
  }

  async run(one: Step): Promise<void> {
    if (one.kind === 'write') await this.write(one.sizes)
    else if (one.kind === 'read') await this.read(one.at, one.length)
    else if (one.kind === 'reopen') await this.reopen()
    else await this[one.kind](one.at)
    await this.read(0, this.#model.length)
  }
}

it('reads the same bytes as an unencrypted file after any writes and truncations', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25, size: 'max' }), async (steps) => {
      const subject = await Subject.open()
      for (const one of steps) await subject.run(one)
    }),
    { numRuns: 60 },
  )
}, 60_000)
