// UpdateFeatures (key 57), versions 0-2: changes the finalized levels of features, all or none.
// KIP-584, KIP-778 upgrade types and validate-only (v1), KIP-1022 a single error (v2).
// Differs from Kafka: nothing known.

import type { Outcome, UpdateFeature } from '@samsa/controller/requests'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController, errorFields } from '../../shared/call-controller.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'

type Update = RequestOf<'updateFeatures'>['featureUpdates'][number]

/** By the protocol's codes. */
const upgradeTypes: Readonly<Record<number, UpdateFeature['upgradeType']>> = {
  1: 'upgrade',
  2: 'safe-downgrade',
  3: 'unsafe-downgrade',
}

export const updateFeatures: Handler<'updateFeatures'> = async (request, services, context) => {
  const updates: UpdateFeature[] = []
  for (const update of request.featureUpdates) {
    const upgradeType = upgradeTypeOf(update, context.apiVersion)
    if (upgradeType === undefined) return refused(ofAll(unknownUpgradeType(update)))
    updates.push({ name: update.feature, maxVersionLevel: update.maxVersionLevel, upgradeType })
  }
  const result = await callController(services, request.timeoutMs, () =>
    services.controller.updateFeatures({ updates, validateOnly: request.validateOnly }),
  )
  if (result.type === 'refused') return refused(result.outcome)
  const failed = result.response.find(({ error }) => error !== 'NONE')
  if (failed !== undefined) return refused(ofAll(failed))
  const results = request.featureUpdates.map(({ feature }) => ({
    feature,
    errorCode: errorCodes.NONE,
    errorMessage: null,
  }))
  return { errorCode: errorCodes.NONE, errorMessage: null, results }
}

function upgradeTypeOf(
  { upgradeType, allowDowngrade }: Update,
  apiVersion: number,
): UpdateFeature['upgradeType'] | undefined {
  if (apiVersion > 0) return upgradeTypes[upgradeType]
  return allowDowngrade ? 'safe-downgrade' : 'upgrade'
}

function unknownUpgradeType({ feature, maxVersionLevel }: Update): Outcome {
  return {
    error: 'INVALID_UPDATE_VERSION',
    message:
      `Invalid update version ${maxVersionLevel} for feature ${feature}. ` +
      'The controller does not support the given upgrade type.',
  }
}

/** One invalid update fails all updates, with this text before the reason, as in Kafka. */
function ofAll({ error, message }: Outcome): Outcome {
  const why = 'The update failed for all features since the following feature had an error'
  return { error, message: `${why}: ${message ?? error}` }
}

function refused(outcome: Outcome): ResponseOf<'updateFeatures'> {
  return { ...errorFields(outcome), results: [] }
}
