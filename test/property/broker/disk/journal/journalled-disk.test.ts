// Random histories of several logs that share a journal, with crashes in any step and in the starts
// after them. SAMSA_CRASH_HISTORIES sets their number.

import { journalAgeMaxMs } from '@samsa/broker/disk/journal/journal'
import * as fc from 'fast-check'
import { it } from 'vitest'
import { JournalledLogs } from '../../../../support/disk/journalled-logs.ts'
import { turns } from '../../../../support/turns.ts'

const count = 8
const numRuns = Number(process.env['SAMSA_CRASH_HISTORIES'] ?? 8)

const actions = {
  append: (logs, number) => logs.append({ bytes: 100 * number }),
  appendToSome: (logs, number) => logs.append({ count: number % count }),
  truncate: (logs, number) => logs.truncate(number % count, 1 + (number % 3)),
  replace: (logs, number) => logs.replace(number % count),
  move: (logs, number) => logs.move(number % count),
  flush: async (logs, number) => (await logs.log(number % count)).flush(),
  age: async (logs) => logs.time.advance(journalAgeMaxMs),
  closeFiles: async (logs, number) => logs.manager.openFiles.limitTo(4 + number),
} satisfies Record<string, (logs: JournalledLogs, number: number) => Promise<void>>

const crash = fc.record({
  kind: fc.constantFrom('process', 'power', 'unordered power'),
  after: fc.nat(70),
  seed: fc.nat(999),
})
const step = fc.record({
  action: fc.constantFrom(...(Object.keys(actions) as (keyof typeof actions)[])),
  number: fc.nat(23),
  crashes: fc.oneof(fc.constant([]), fc.array(crash, { maxLength: 3 })),
})
const histories = fc.record({
  segmentBytes: fc.constantFrom(1_000_000, 3000),
  writesNow: fc.boolean(),
  steps: fc.array(step, { minLength: 1, maxLength: 15, size: 'max' }),
})

it.each([false, true])('keeps what was acknowledged (encrypted: %s)', async (isEncrypted) => {
  const property = fc.property(histories, async ({ segmentBytes, writesNow, steps }) => {
    const logs = new JournalledLogs({ count, isEncrypted, config: { segmentBytes } })
    logs.disk.writesNow = writesNow
    await logs.open()
    for (const { action, number, crashes } of steps) {
      await logs.append()
      await logs.append()
      let work = async () => {
        await actions[action](logs, number)
        await turns(number)
        await logs.append()
      }
      for (const one of crashes) {
        await logs.crashDuring(work, one)
        work = () => logs.open()
      }
      await work()
    }
    logs.losePower()
    await logs.open()
  })
  await fc.assert(property, { numRuns, endOnFailure: true })
})
