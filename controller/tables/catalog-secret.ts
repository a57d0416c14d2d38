// The secret with which all brokers sign the tokens of the tables' catalog. Pure.

import { type DecideContext, type Decision, decided } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import type { Outcome } from '../requests.ts'

/** The first one counts, as several brokers may ask at once. */
export function createCatalogSecret(
  image: MetadataImage,
  context: Pick<DecideContext, 'newUuid' | 'topicDefaults'>,
): Decision<Outcome> {
  return decided(() => {
    if (image.catalogSecret !== '') return []
    const secret = context.newUuid()
    return [{ type: 'catalogSecret', secret }]
  })
}
