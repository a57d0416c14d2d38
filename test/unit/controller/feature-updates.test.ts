// UpdateFeatures: which levels may be finalized, and Kafka's messages for the others.

import { updateFeatures } from '@samsa/controller/feature-updates'
import {
  bootstrapRecords,
  checkBrokerFeatures,
  featureRecord,
  isUpgradeFinalized,
  kafkaPlacementRecord,
  missingLevels,
  requireFinalized,
  restorableRecords,
} from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import type { UpdateFeature } from '@samsa/controller/requests'
import { describe, expect, it } from 'vitest'
import { applied, brokerRecordOf, decideContext } from '../../support/controller/controllers.ts'
import { featuresUpTo, unfinalized } from '../../support/controller/releases.ts'

const context = decideContext()
const founded = applied(emptyImage, [
  ...bootstrapRecords('cluster', { minInsyncReplicas: 1 }),
  brokerRecordOf({ id: 1 }),
])

function update(image: MetadataImage, updates: readonly UpdateFeature[], validateOnly = false) {
  return updateFeatures(image, { updates, validateOnly }, context)
}

function to(
  name: string,
  maxVersionLevel: number,
  upgradeType: UpdateFeature['upgradeType'] = 'upgrade',
): UpdateFeature {
  return { name, maxVersionLevel, upgradeType }
}

const elr = 'eligible.leader.replicas.version'
const at = (name: string, featureLevel: number) =>
  applied(founded, [{ type: 'featureLevel', name, featureLevel }])

describe('a feature level', () => {
  it('is raised to a level that all nodes support', () => {
    const image = at('metadata.version', 25)
    const { records, response } = update(image, [to('metadata.version', 30)])
    expect(response).toEqual([{ name: 'metadata.version', error: 'NONE', message: null }])
    expect(applied(image, records).features.get('metadata.version')).toBe(30)
  })

  it('that is already finalized writes no record', () => {
    expect(update(founded, [to(elr, 1)])).toMatchObject({
      records: [],
      response: [{ error: 'NONE' }],
    })
  })

  it('is not changed by a validate-only request', () => {
    const { records, response } = update(
      at('metadata.version', 25),
      [to('metadata.version', 30)],
      true,
    )
    expect([records, response[0]?.error]).toEqual([[], 'NONE'])
  })

  it('is lowered if no version in between changed the metadata format', () => {
    const image = at('metadata.version', 29)
    const { records } = update(image, [to('metadata.version', 25, 'safe-downgrade')])
    expect(applied(image, records).features.get('metadata.version')).toBe(25)
  })
})

describe('a feature update is refused', () => {
  const image = founded
  it.each<[string, UpdateFeature, string]>([
    ['for a negative level', to(elr, -1), 'A feature version cannot be less than 0.'],
    [
      'for an unknown feature',
      to('no.such', 1),
      'Local controller -1 does not support this feature.',
    ],
    ['for a too high level', to(elr, 2), 'Local controller -1 only supports versions 0-1'],
    [
      'for a lower level without a downgrade type',
      to(elr, 0),
      "Can't downgrade the version of this feature without setting the upgrade type to either " +
        'safe or unsafe downgrade.',
    ],
    [
      'for a safe downgrade that would lose metadata',
      to('metadata.version', 29, 'safe-downgrade'),
      'Refusing to perform the requested downgrade because it might delete metadata information.',
    ],
    [
      'for an unsafe downgrade that would lose metadata',
      to('metadata.version', 29, 'unsafe-downgrade'),
      'Unsafe metadata downgrade is not supported in this version.',
    ],
  ])('%s', (_, asked, why) => {
    const { records, response } = update(image, [asked])
    expect(records).toEqual([])
    expect(response[0]).toEqual({
      name: asked.name,
      error: 'INVALID_UPDATE_VERSION',
      message: `Invalid update version ${asked.maxVersionLevel} for feature ${asked.name}. ${why}`,
    })
  })

  it('for a downgrade to a higher level', () => {
    const { response } = update(at(elr, 0), [to(elr, 1, 'safe-downgrade')])
    expect(response[0]?.message).toContain("Can't downgrade to a newer version.")
  })

  it('for a level that a registered broker does not support', () => {
    const old = applied(at(elr, 0), [brokerRecordOf({ id: 2, features: [] })])
    const { response } = update(old, [to(elr, 1)])
    expect(response[0]?.message).toContain('Broker 2 does not support this feature.')
  })

  it('for a level that needs a higher metadata.version', () => {
    const image22 = at('metadata.version', 22)
    expect(update(image22, [to(elr, 1)]).response[0]?.message).toContain(
      'could not be set to 1 because it depends on metadata.version level 23',
    )
    expect(update(image22, [to(elr, 0, 'safe-downgrade')]).response[0]?.error).toBe('NONE')
  })

  it('as a whole if one of its features is invalid or repeated', () => {
    const { records, response } = update(at(elr, 0), [to(elr, 1), to('no.such', 1)])
    expect(records).toEqual([])
    expect(response.map(({ name, error }) => [name, error])).toEqual([
      [elr, 'INVALID_UPDATE_VERSION'],
      ['no.such', 'INVALID_UPDATE_VERSION'],
    ])
    expect(response[0]?.message).toContain('feature no.such')
    expect(update(founded, [to(elr, 1), to(elr, 1)]).response[0]?.error).toBe('INVALID_REQUEST')
  })
})

describe('an upgrade', () => {
  const own = 'samsa.metadata.version'
  const upgraded = unfinalized(founded)
  const previous = featuresUpTo(2)
  const caughtUp = (image: MetadataImage) =>
    applied(
      image,
      missingLevels(image).map(([name, level]) => featureRecord(name, level)),
    )
  const finalize = (image: MetadataImage, controllers: [number, number | null][] = []) =>
    updateFeatures(
      image,
      { updates: [to(own, 3)], validateOnly: false },
      context,
      new Map(controllers),
    )

  it('leaves one level of Samsa beside that of the data, and then keeps the previous release out', () => {
    const before = caughtUp(applied(upgraded, [kafkaPlacementRecord()]))
    expect(() => checkBrokerFeatures(before, previous)).not.toThrow()
    const after = applied(before, finalize(before, [[2, 3]]).records)
    expect(
      [...after.features]
        .filter(([name]) => name.startsWith('samsa.'))
        .sort(([a], [b]) => a.localeCompare(b)),
    ).toEqual([
      [own, 3],
      ['samsa.placement.version', 1],
    ])
    expect([isUpgradeFinalized(after), missingLevels(after)]).toEqual([true, []])
    expect(() => checkBrokerFeatures(after, previous)).toThrow('finalized version 3')
  })

  it('is not finalized while any node may run the previous release, and names each', () => {
    const mixed = applied(upgraded, [
      brokerRecordOf({ id: 2, features: previous }),
      brokerRecordOf({ id: 3, features: previous, fenced: true }),
    ])
    const { records, response } = finalize(mixed, [
      [4, 2],
      [5, null],
      [6, 3],
    ])
    expect(records).toEqual([])
    expect(response[0]?.message).toMatch(
      /broker 2 runs .*; broker 3 is down .*unregister 3.*; controller 4 runs .*; controller 5 does not answer\.$/,
    )
  })

  it('refuses a new feature, and a backup that may have one, with the command', () => {
    const backup = [
      featureRecord(own, 3),
      featureRecord('samsa.held.version', 1),
      kafkaPlacementRecord(),
    ]
    expect(() => requireFinalized(upgraded, 'This')).toThrow("run 'samsa cluster finalize'")
    expect(() => restorableRecords(upgraded, backup)).toThrow("run 'samsa cluster finalize'")
    expect(restorableRecords(founded, backup)).toEqual([kafkaPlacementRecord()])
  })

  it('tells the previous release of a bucket only if there is one', () => {
    const claimed = applied(upgraded, [{ type: 'backup', ...upgraded.backup, token: 'claim' }])
    const levels = [upgraded, claimed].map((one) =>
      caughtUp(one).features.get('samsa.bucket.version'),
    )
    expect(levels).toEqual([undefined, 2])
  })

  it('raises no level that would end a broker which is too old', () => {
    const old = applied(upgraded, [brokerRecordOf({ id: 2, features: featuresUpTo(1) })])
    expect(missingLevels(old)).toEqual([])
  })

  it("lets the previous release raise a feature's level until it is finalized", () => {
    const errors = [upgraded, founded].map(
      (one) => update(one, [to('samsa.mqtt.version', 1)]).response[0]?.error,
    )
    expect(errors).toEqual(['NONE', 'INVALID_UPDATE_VERSION'])
    expect(update(upgraded, [to('samsa.placement.version', 1)]).records).toEqual([])
  })

  it('admits a further broker of the previous release at the first level', () => {
    const further = previous.map((one) => (one.name === own ? { ...one, minVersion: 2 } : one))
    expect(() => checkBrokerFeatures(upgraded, further)).not.toThrow()
  })
})
