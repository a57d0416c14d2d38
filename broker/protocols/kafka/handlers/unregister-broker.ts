// UnregisterBroker (key 64), version 0: removes the registration of a broker that will not return
// (KIP-631). It remains a replica of its partitions until they are reassigned.
// Differs from Kafka: nothing known.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { errorFields, refusable } from '../../shared/call-controller.ts'
import type { Handler } from './handler.ts'

export const unregisterBroker: Handler<'unregisterBroker'> = async ({ brokerId }, services) => {
  const result = await refusable(services.controller.unregisterBroker(brokerId))
  if (result.type === 'refused') return errorFields(result.outcome)
  return { errorCode: errorCodes.NONE, errorMessage: null }
}
