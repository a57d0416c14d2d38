// A job of the compaction thread must not end while its swap is undecided: the next job would get
// the answer, and could overwrite the files that are being swapped in.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CleanJob } from '@samsa/broker/log/cleaner/clean-job'
import { CleanerThread } from '@samsa/broker/log/cleaner-thread/cleaner-thread'
import { expect, it, onTestFinished } from 'vitest'
import { keyed } from '../../../../support/disk/compacted-log.ts'
import { FakeTime, managerConfig } from '../../../../support/disk/log-fixture.ts'

/** One segment, with a record to remove. */
function jobIn(directory: string): CleanJob {
  const path = join(directory, '00000000000000000000.log')
  const batch = keyed([
    ['a', '1'],
    ['a', '2'],
  ])
  writeFileSync(path, batch)
  const sizes = { sizeBytes: batch.length, offsetEntries: 0, timeEntries: 0 }
  return {
    directory,
    segments: [{ baseOffset: 0, endOffset: 2, path, ...sizes }],
    firstDirtyOffset: 0,
    aborted: [],
    producers: [],
    nowMs: 0,
    deleteRetentionMs: 0,
    compression: 'producer',
    compressionLevel: null,
    decompressedBytesLimit: 1000,
    segmentBytes: 1000,
    segmentIndexBytes: 1000,
    indexIntervalBytes: 100,
    limits: managerConfig.cleaner.limits,
  }
}

it('a job waits for the answer to its swap even if an abort arrives first', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-aborted-'))
  const time = new FakeTime()
  const thread = new CleanerThread(time, { keys: null, isOn: false })
  onTestFinished(async () => {
    await thread.close()
    rmSync(directory, { recursive: true, force: true })
  })
  const host = {
    aborted: false,
    swap: async () => {
      host.aborted = true
      time.advance(1000)
      // The abort and the answer reach the thread in this order.
      return true
    },
    pause: async () => undefined,
    monotonicMs: () => 0,
    random: () => 0.5,
  }
  expect(await thread.run(jobIn(directory), host)).toMatchObject({ endOffset: 2, recordsKept: 1 })
})
