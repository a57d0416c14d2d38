// ListGroups (key 16), versions 0-5: the groups of this coordinator, filtered by state (KIP-518,
// v4) and type (KIP-848, v5). Filters ignore case.
// Differs from Kafka: a group without members and stored data is deleted at once.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler } from './handler.ts'
import { untilOpened } from './shared/until-served.ts'

export const listGroups: Handler<'listGroups'> = async (request, services) => {
  if (await untilOpened(offsetsTopic, services)) return services.groups.listGroups(request)
  return { errorCode: errorCodes.COORDINATOR_LOAD_IN_PROGRESS, groups: [] }
}
