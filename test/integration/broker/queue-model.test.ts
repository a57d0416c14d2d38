// The features of queues in combination, on a real node, against a model of what
// guides/work-queues.md and guides/delayed-messages.md promise. SAMSA_QUEUE_HISTORIES sets how many
// random histories run; SAMSA_QUEUE_SEED repeats one.

import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import { KeyReader } from '@samsa/broker/queues/share-partition/select/keys'
import { QueueReads } from '@samsa/broker/queues/share-partition/select/queue-reads'
import { RecordSelector } from '@samsa/broker/queues/share-partition/select/record-selector'
import { RedriveNotes } from '@samsa/kafka-client/queues/redrive-notes'
import * as fc from 'fast-check'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { runHistory } from '../../support/queue-model/history.ts'
import { shareNodeSettings } from '../../support/share-worker.ts'

const count = Number(process.env['SAMSA_QUEUE_HISTORIES'] ?? 4)
const given = process.env['SAMSA_QUEUE_SEED']
const seeds =
  given === undefined ? await fc.sample(fc.noBias(fc.nat()), { numRuns: count }) : [Number(given)]
const timeoutMs = 180_000

let node: TestNode
let histories = 0

beforeAll(async () => {
  node = await startTestNode([
    ...shareNodeSettings,
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'transaction.state.log.num.partitions=1',
  ])
})
afterAll(() => node?.close())
afterEach(() => void vi.restoreAllMocks())

const run = (seed: number) => runHistory(node, `queue-${++histories}`, seed)

it.each(seeds)('keeps its promises in the history of seed %i', run, timeoutMs)

const acknowledge = Reflect.get(Deliveries.prototype, 'acknowledge')

const mistakes: [string, () => void, RegExp][] = [
  [
    'ignores the backoff',
    () => {
      const spy = vi.spyOn(Deliveries.prototype, 'acknowledge')
      spy.mockImplementation(function (this: Deliveries, owner, batches, nowMs, settings) {
        return acknowledge.call(this, owner, batches, nowMs, { ...settings, releaseBackoff: null })
      })
    },
    /before the end of its backoff/,
  ],
  [
    'hands out whole batches without looking into them',
    () => {
      vi.spyOn(RecordSelector.prototype, 'isKnown').mockImplementation(function (
        this: RecordSelector,
        batch,
      ) {
        return this.ranges.push(batch) > 0
      })
    },
    /has no record|though it is done/,
  ],
  [
    'overlooks urgent records',
    () => vi.spyOn(QueueReads.prototype, 'readUrgent').mockResolvedValue(null),
    /overtaken/,
  ],
  [
    'overlooks keys',
    () => vi.spyOn(KeyReader.prototype, 'isKnown').mockReturnValue(true),
    /of its key was finished/,
  ],
  [
    'takes no notes of a redrive',
    () => vi.spyOn(RedriveNotes.prototype, 'write').mockResolvedValue(),
    /had come before/,
  ],
]

it.each(mistakes)(
  'detects a queue that %s',
  async (_, plant, finding) => {
    plant()
    const runSome = async () => {
      for (let seed = 1; seed <= 20; seed++) await run(seed)
    }
    await expect(runSome()).rejects.toThrow(finding)
  },
  timeoutMs,
)
