// Tests where the chaos fault flips a bit: only after the recovery point, where a start looks.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { describe, expect, it, onTestFinished } from 'vitest'
import { flipBit } from '../../../support/chaos/bit-flip.ts'
import { SeededRandom } from '../../../support/conformance/random.ts'

function batchAt(offset: number): Buffer {
  const batch = encodeBatch([{ key: null, value: Buffer.alloc(100), headers: [] }])
  batch.writeBigInt64BE(BigInt(offset))
  return batch
}

/** The offsets of the batches that 50 seeds damage, in three segments with two batches each. */
function damagedOffsets(recoveryPoint: number): number[] {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-bit-flip-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  mkdirSync(join(dir, 't-0'))
  writeFileSync(join(dir, 'recovery-point-offset-checkpoint'), `0\n1\nt 0 ${recoveryPoint}\n`)
  const offsets = new Set<number>()
  for (let seed = 1; seed <= 50; seed++) {
    for (const base of [10, 12, 14]) {
      const path = join(dir, 't-0', `${String(base).padStart(20, '0')}.log`)
      writeFileSync(path, Buffer.concat([batchAt(base), batchAt(base + 1)]))
    }
    const place = /byte (\d+) .*\/(\d+)\.log/.exec(flipBit(dir, 't', new SeededRandom(seed)))
    if (place === null) continue
    offsets.add(Number(place[2]) + Math.floor(Number(place[1]) / batchAt(0).length))
  }
  return [...offsets].sort((a, b) => a - b)
}

describe('flipBit', () => {
  it.each([
    [0, [10, 11, 12, 13, 14, 15]],
    [12, [12, 13, 14, 15]],
    [13, [13, 14, 15]],
    [16, []],
  ])('with the recovery point %i damages the offsets %j', (recoveryPoint, offsets) => {
    expect(damagedOffsets(recoveryPoint)).toEqual(offsets)
  })
})
