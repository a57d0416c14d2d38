// Clusters on one bucket never harm what another can restore. Runs fixed and fresh seeds, and
// verifies that planted bugs are found.

import { Manifests } from '@samsa/broker/features/tiering/log/manifests'
import { Relatives } from '@samsa/broker/features/tiering/relatives'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { freshSeed } from '../../support/fresh-seed.ts'
import { Metadata } from '../../support/tiering/model-metadata.ts'
import { SharedBucket } from './simulation.ts'

const seeds = Number(process.env['SAMSA_BUCKET_HISTORIES'] ?? 5)
const { clientOf } = Object.getOwnPropertyDescriptors(Metadata.prototype)

const mistakes: readonly [name: string, plant: () => unknown][] = [
  ['heirs keep no objects', () => vi.spyOn(Manifests.prototype, 'has').mockResolvedValue(false)],
  ['nobody is retired', () => vi.spyOn(Relatives.prototype, 'removeRetired').mockResolvedValue()],
  [
    'every cluster writes under its id',
    () =>
      vi.spyOn(Metadata.prototype, 'clientOf').mockImplementation(function (this: Metadata, asker) {
        const client = clientOf.value?.call(this, asker) as ReturnType<Metadata['clientOf']>
        const nameCluster: typeof client.nameCluster = ({ token, name }) =>
          client.nameCluster({ token, name: name && this.image.clusterId })
        return { ...client, nameCluster }
      }),
  ],
]

afterEach(() => {
  vi.restoreAllMocks()
})

describe('clusters on one bucket', { timeout: seeds * 60_000 }, () => {
  it.each([1, freshSeed])('harm no backup, with the seeds from %i', async (first) => {
    const reports: SharedBucket['report'][] = []
    for (let seed = first; seed < first + seeds; seed++) {
      const report = await new SharedBucket(seed).run().catch((cause: unknown) => {
        throw new Error(`SAMSA_TEST_SEED=${seed} repeats this`, { cause })
      })
      reports.push(report)
    }
    if (first !== 1) return
    for (const field of ['restores', 'namesakes', 'refusals', 'retirements'] as const) {
      expect(
        reports.reduce((sum, report) => sum + report[field], 0),
        field,
      ).toBeGreaterThan(2)
    }
  })

  it.each(mistakes)('fail the checks if %s', async (_, plant) => {
    plant()
    for (let seed = 1; seed <= 20; seed++) {
      const outcome = await new SharedBucket(seed).run().catch((error: Error) => error)
      if (outcome instanceof Error && outcome.name === 'Violation') return
    }
    expect.unreachable('20 seeds did not show it')
  })
})
